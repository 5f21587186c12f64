# What much-used modules of collections manage. docs/internals/resources.md explains the keys.
# Options that may hold a secret are never listed as attributes. An entry whose module removes a resource by its name
# lists the `harmless` options; one item of that list may have several names, so that entries can share it.
pyplay_resources:
  amazon.aws.ec2_instance:
    kind: aws_instance
    absent: {state: [absent, terminated]}
    actions: {state: [restarted, rebooted]}
    undo: {remove: {state: absent, wait: true}}
    by_id:
      <<: &aws
        scope: amazon.aws
        purge: purge_tags
        ignore: "aws:|Name$"
        connection: [
          access_key, aws_access_key_id, aws_access_key, secret_key, aws_secret_access_key, aws_secret_key,
          session_token, aws_session_token, profile, aws_profile, endpoint_url, aws_endpoint_url, region, aws_region,
          validate_certs, aws_ca_bundle, aws_config,
        ]
        place: {amazon.aws.aws_caller_info: account, amazon.aws.aws_az_info: availability_zones.region_name}
      name: name|tags.Name|resource_tags.Name
      result: instance_ids|terminate_success
      count: exact_count
      removed: terminated_ids
      untracked: [count]  # it launches more instances in every run
      selectors: [instance_ids, filters]
      select: &live_instances
        filters: {instance-id: "{ids}", instance-state-name: [pending, running, stopping, stopped]}
      read: amazon.aws.ec2_instance_info
      read_args: *live_instances
      found: instances
      id: instance_id
      fixed: {vpc_subnet_id|subnet_id: subnet_id, image_id|image.id: image_id}
      fields: {name|tags.Name|resource_tags.Name: tags.Name, tags|resource_tags: tags, instance_type: instance_type}
      needs: {aws_subnet: subnet_id, aws_security_group: security_groups.group_id}
  amazon.aws.ec2_security_group:
    kind: aws_security_group
    undo: {remove: {state: absent}}
    by_id:
      <<: *aws
      ignore: "aws:"
      result: group_id
      selectors: [group_id]
      select: {group_id: "{id}"}
      read: amazon.aws.ec2_security_group_info
      read_args: {filters: {group-id: "{ids}"}}
      found: security_groups
      id: group_id
      fixed: {name: group_name, vpc_id: vpc_id}
      fields: {name: group_name, tags|resource_tags: tags}
      needs: {aws_vpc: vpc_id, aws_security_group: ip_permissions.user_id_group_pairs.group_id}
  amazon.aws.ec2_vpc_net:
    kind: aws_vpc
    actions: {multi_ok: [true]}  # it creates another VPC in every run
    undo: {remove: {state: absent}}
    by_id:
      <<: *aws
      result: vpc.id
      selectors: [vpc_id]
      select: {vpc_id: "{id}"}
      read: amazon.aws.ec2_vpc_net_info
      read_args: {filters: {vpc-id: "{ids}"}}
      found: vpcs
      id: id
      fixed: {cidr_block: cidr_block}
      fields: {name: tags.Name, tags|resource_tags: tags}
  amazon.aws.ec2_vpc_subnet:
    kind: aws_subnet
    undo: {remove: {state: absent, wait: true}}
    by_id:  # no `select`: a VPC has only one subnet with a given block
      <<: *aws
      ignore: "aws:"
      name: cidr
      result: subnet.id
      read: amazon.aws.ec2_vpc_subnet_info
      read_args: {filters: {subnet-id: "{ids}"}}
      found: subnets
      id: id
      fixed: {cidr: cidr_block, vpc_id: vpc_id}
      fields: {cidr: cidr_block, tags|resource_tags: tags}
      needs: {aws_vpc: vpc_id}
  amazon.aws.s3_bucket:
    kind: aws_bucket
    endpoint: [endpoint_url|aws_endpoint_url]
    undo: {remove: {state: absent, force: true}, data: true}
    by_id:
      <<: *aws
      ignore: "aws:"
      place: {amazon.aws.aws_caller_info: account}  # an account lists the buckets of all regions
      read: amazon.aws.s3_bucket_info
      read_args: {name: "{id}", bucket_facts: {bucket_tagging: true, bucket_versioning: true}}
      found: buckets
      id: name
      fields: {tags|resource_tags: bucket_tagging, versioning: bucket_versioning.Status=Enabled}
      inert: [state, force, validate_bucket_name]

  ansible.posix.firewalld:
    kind: firewalld_rule
    identity:
      - zone=default
      - service|port|port_forward|protocol|rich_rule|source|interface|icmp_block|target
      - masquerade
      - forward
      - icmp_block_inversion
    attributes: [permanent, immediate]
    absent: {state: [absent, disabled]}
  ansible.posix.rhel_rpm_ostree: {kind: ostree_package, each: name|pkg, absent: {state: [absent, removed]}}

  community.general.alternatives:
    kind: alternative
    identity: [name, path]
    attributes: [priority, state=selected]
    harmless: [link, family, subcommands|slaves]
    undo: {remove: {state: absent}, options: [name, path], unless: {path: [""]}}
  community.general.apache2_module:
    kind: apache2_module
    identity: [name]
    harmless: [identifier, force, ignore_configcheck, warn_mpm_absent]
    created: {changed: "true"}
    undo: {remove: {state: absent}}
  community.general.apk: {kind: apk_package, each: name, absent: {state: [absent, removed]}}
  community.general.deploy_helper:
    kind: path
    link: [path|dest, current_path=current]
    actions: {state=present: [present, query, clean, absent]}
  community.general.filesystem: {kind: filesystem, identity: [dev|device], attributes: [fstype|type]}
  community.general.gem: {kind: gem, identity: [install_dir, name], attributes: [version]}
  community.general.git_config:
    kind: git_setting
    identity: [scope=system, repo|file, name]
    harmless: [value, add_mode, list_all]
    undo:
      remove: {state: absent}
      if_unchanged: true
      # Removal unsets all values, not only an added one. Global settings of different users have the same identity.
      unless: {add_mode: [add], scope: [global]}
  community.general.homebrew:
    kind: homebrew_package
    each: name|formula|package|pkg
    absent: {state: [absent, removed, uninstalled]}
  community.general.htpasswd:
    kind: htpasswd_user
    file: path|dest|destfile
    identity: [name|username]
    harmless:
      - &file_options mode|owner|group|seuser|serole|setype|selevel|attributes|attr|unsafe_writes
      - password|hash_scheme|crypt_scheme|create
    undo: {remove: {state: absent}, options: [path, dest, destfile, name, username], if_unchanged: true}
  community.general.ini_file:
    kind: ini_option
    file: path|dest
    identity: [section, option]
    place: [section_has_values]  # chooses among the sections of one name
    harmless: [
      *file_options, value, backup, exclusive, no_extra_spaces, ignore_spaces, create, allow_no_value,
      modify_inactive_option, follow,
    ]
    created: {msg: option added}
    undo:
      remove: {state: absent}
      options: [path, dest, section, section_has_values, option, follow]
      if_unchanged: true
      # Without `option`, the whole section would be removed. In the other cases, some values may not be pyplay's.
      unless: {option: [""], value: [""], exclusive: [false], allow_no_value: [true]}
  community.general.locale_gen:
    kind: locale
    each: name
    harmless: []
    created: {changed: "true"}
    undo: {remove: {state: absent}}
  community.general.lvg: {kind: volume_group, identity: [vg], attributes: [pvs]}
  community.general.lvol: {kind: logical_volume, identity: [vg, lv|thinpool, snapshot], attributes: [size]}
  community.general.modprobe: {kind: kernel_module, identity: [name], attributes: [params, persistent]}
  community.general.nmcli:
    kind: network_connection
    identity: [conn_name]
    attributes: [type, ifname, ip4, gw4]
    actions: {state: [up, down]}
  community.general.npm: {kind: npm_package, identity: [path=global, name], attributes: [version]}
  community.general.pacman: {kind: pacman_package, each: name|package|pkg, absent: {state: [absent, removed]}}
  community.general.pam_limits:
    kind: pam_limit
    file: dest=/etc/security/limits.conf
    identity: [domain, limit_type, limit_item]
    attributes: [value]
  community.general.sefcontext: {kind: selinux_file_context, identity: [target|path, ftype=a], attributes: [setype]}
  community.general.seport: {kind: selinux_port, identity: [proto], each: ports, attributes: [setype]}
  community.general.snap: {kind: snap, each: name, attributes: [channel]}
  community.general.sudoers:
    kind: sudoers_rule
    identity: [sudoers_path=/etc/sudoers.d, name]
    attributes: [user, group, commands]
    whole_file: [sudoers_path=/etc/sudoers.d, name]
    harmless: [host, runas, nopassword, noexec, setenv, defaults, validation]
    undo: {remove: {state: absent}, if_unchanged: true}
  community.general.timezone: {kind: timezone, attributes: [name, hwclock|rtc]}
  community.general.ufw:
    kind: ufw_rule
    identity:
      - rule
      - to_port|port
      - proto|protocol
      - name|app
      - from_ip|from|src=any
      - from_port
      - to_ip|dest|to=any
      - direction
      - interface|if
      - interface_in|if_in
      - interface_out|if_out
      - route
    absent: {delete: [true]}
    actions: {rule: [""]}
    synonyms: {direction: ["", in], proto|protocol: ["", any], route: ["", false], to_port|port: [22, ssh]}
    harmless: [log, comment, insert, insert_relative_to, state, default|policy, logging]
    undo:
      remove: {delete: true}
      options: [
        rule, to_port, port, proto, protocol, name, app, from_ip, from, src, from_port, to_ip, dest, to, direction,
        interface, if, interface_in, if_in, interface_out, if_out, route, log, comment,
      ]
  community.general.zypper:
    kind: zypper_package
    each: name|pkg
    absent: {state: [absent, removed]}
    actions: {name|pkg: ["*"]}

  community.crypto.openssh_keypair: {kind: ssh_key_pair, identity: [path], attributes: [type, size]}
  community.crypto.openssl_csr: {kind: path, file: path}
  community.crypto.openssl_dhparam: {kind: path, file: path}
  community.crypto.openssl_privatekey: {kind: path, file: path, undo: {data: true}}
  community.crypto.x509_certificate: {kind: path, file: path}

  community.docker.docker_compose_v2:
    kind: docker_project
    identity: [project_name|project_src]
    endpoint: &docker [docker_host|docker_url]
    actions: {state: [restarted]}
  community.docker.docker_container:
    kind: docker_container
    identity: [name]
    endpoint: *docker
    attributes: [image, state=started]
  community.docker.docker_image: {kind: docker_image, identity: [name, tag], endpoint: *docker}
  community.docker.docker_network:
    kind: docker_network
    identity: [name|network_name]
    endpoint: *docker
    attributes: [driver]
  community.docker.docker_volume:
    kind: docker_volume
    identity: [volume_name|name]
    endpoint: *docker
    attributes: [driver]

  community.postgresql.postgresql_db:
    kind: postgresql_database
    identity: [name|db]
    endpoint: &postgresql [login_host|host, login_port|port=5432]
    replicated: true
    place: &postgresql_place [login_host|host, login_unix_socket|unix_socket, connect_params, PGHOST, PGSERVICE]
    harmless:
      - &postgresql_login login_user|login|login_password|session_role|trust_input
      - &postgresql_tls ssl_mode|ca_cert|ssl_rootcert|ssl_cert|ssl_key
      - template|lc_collate|lc_ctype|icu_locale|locale_provider|conn_limit|tablespace|comment
      - maintenance_db|force|target|target_opts|dump_extra_args
    attributes: [owner, encoding]
    needs: {postgresql_role: owner}
    actions: {state: [dump, rename, restore]}
    created: {executed_commands: '^\["CREATE DATABASE'}
    undo: {remove: {state: absent}, data: true}
  community.postgresql.postgresql_ext:
    kind: postgresql_extension
    identity: [login_db|db, name|ext]
    endpoint: *postgresql
    replicated: true
    place: *postgresql_place
    harmless: [*postgresql_login, *postgresql_tls, schema, cascade, comment]
    attributes: [version]
    created: {queries: '^\["CREATE EXTENSION'}
    undo: {remove: {state: absent, cascade: false}, data: true}
  community.postgresql.postgresql_membership:
    kind: postgresql_membership
    identity: &membership [groups|group|source_role|source_roles, target_roles|target_role|user|users]
    lists: *membership
    needs: {postgresql_role: *membership}
    endpoint: *postgresql
    replicated: true
    place: *postgresql_place
    harmless: [*postgresql_login, *postgresql_tls, login_db|db, fail_on_role]
    actions: {state: [exact]}  # it also revokes the memberships that it does not name
    created: {queries: 'GRANT \\"{groups}\\" TO \\"{target_roles}\\"'}
    undo: {remove: {state: absent, fail_on_role: false}, only_with: postgresql_role}
  community.postgresql.postgresql_pg_hba:
    kind: postgresql_access_rule
    file: dest
    identity: [contype, databases=all, users=all, address|source|src=samehost, netmask]
    lists: [databases=all, users=all]
    harmless: [
      *file_options, options, comment, backup, backup_file, create, overwrite, keep_comments_at_rules, sort_rules,
      rules_behavior,
    ]
    attributes: [method]
    actions: {contype: [""]}
    created: {msgs: '"Adding rule \w+\\t{databases}\\t{users}\\t'}
    undo: {remove: {state: absent, backup: false}, if_unchanged: true, unless: {overwrite: [true]}}
  community.postgresql.postgresql_privs:
    kind: postgresql_grant
    identity: [session_role, target_roles, login_db|db|database, type=table, schema, objs|obj, privs|priv]
    lists: [target_roles, objs|obj]  # one that no longer exists would fail the revocation of all
    each: roles|role
    needs: {postgresql_role: [roles|role, target_roles]}
    endpoint: *postgresql
    replicated: true
    place: *postgresql_place
    harmless: [*postgresql_login, *postgresql_tls, grant_option|admin_option, fail_on_role]
    actions: {type: [group]}  # it grants a membership, which may be an orphan of postgresql_membership
    # Grants overlap, so revoking one could take a privilege that another task grants to a role which stays.
    undo: {remove: {state: absent, fail_on_role: false}, only_with: postgresql_role}
  community.postgresql.postgresql_schema:
    kind: postgresql_schema
    identity: [login_db|db|database=postgres, name|schema]
    endpoint: *postgresql
    replicated: true
    place: *postgresql_place
    harmless: [*postgresql_login, *postgresql_tls, cascade_drop, comment]
    attributes: [owner]
    needs: {postgresql_role: owner, postgresql_database: login_db|db|database}
    created: {queries: '^\["CREATE SCHEMA'}
    undo: {remove: {state: absent, cascade_drop: false}, data: true}
  community.postgresql.postgresql_user:
    kind: postgresql_role
    identity: [name|user]
    endpoint: *postgresql
    replicated: true
    place: *postgresql_place
    harmless: [
      *postgresql_login, *postgresql_tls, login_db|db, password, encrypted, expires, no_password_changes, conn_limit,
      comment, priv, fail_on_user|fail_on_role, configuration, reset_unspecified_configuration,
      quote_configuration_values,
    ]
    attributes: [role_attr_flags]
    created: {queries: '^\["CREATE USER'}
    undo: {remove: {state: absent}}

  community.mysql.mysql_db: &mysql_db
    kind: mysql_database
    each: name|db
    endpoint: &mysql [login_host, login_port=3306]
    replicated: true
    place: &mysql_place [
      login_host=localhost, login_unix_socket, config_file=~/.my.cnf, config_overrides_defaults=false,
    ]
    harmless:
      - &mysql_login login_user|login_password|connect_timeout|check_implicit_admin|sql_log_bin
      - &mysql_tls ca_cert|ssl_ca|client_cert|ssl_cert|client_key|ssl_key|check_hostname
      # These apply only to a dump or an import.
      - target|single_transaction|quick|ignore_tables|hex_blob|force|master_data|skip_lock_tables|dump_extra_args
      - use_shell|unsafe_login_password|restrict_config_file|chdir|pipefail
    attributes: [encoding, collation]
    actions: {state: [dump, import]}
    created: {changed: "true"}
    undo: {remove: {state: absent}, data: true}
  community.mysql.mysql_user: &mysql_user
    kind: mysql_user
    identity: [name|user, host=localhost]
    endpoint: *mysql
    replicated: true
    place: *mysql_place
    harmless: [
      *mysql_login, *mysql_tls, password, encrypted, update_password, plugin, plugin_hash_string, plugin_auth_string,
      salt, password_expire, password_expire_interval, priv, append_privs, subtract_privs, column_case_sensitive,
      tls_requires, resource_limits, attributes, locked, force_context, session_vars, host_all,
    ]
    created: {msg: User added}
    undo: {remove: {state: absent, host_all: false}}
  community.mysql.mysql_variables: &mysql_variables
    kind: mysql_variable
    identity: [variable]
    endpoint: *mysql
    actions: {value: [""]}
  ansible.mysql.mysql_db: *mysql_db
  ansible.mysql.mysql_user: *mysql_user
  ansible.mysql.mysql_variables: *mysql_variables
  # These have the kinds of the MySQL modules, so that a task can change its collection and keep its resources.
  ansible.mariadb.mariadb_db: *mysql_db
  ansible.mariadb.mariadb_user: *mysql_user
  ansible.mariadb.mariadb_variables: *mysql_variables
  ansible.mariadb.mariadb_role: {kind: mysql_role, identity: [name], endpoint: *mysql, replicated: true}
