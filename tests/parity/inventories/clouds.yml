# Configurations of the published inventory plugins. Together, those of a plugin set every option that it documents.
# The first of each also gets `common`, with ROLE and STAGE replaced. HOME is the directory of the certificate.
# `files` are written there.

common:
  cache: true
  cache_plugin: jsonfile
  cache_connection: cache
  cache_prefix: ours_
  cache_timeout: 600
  strict: false
  use_extra_vars: true
  leading_separator: false
  compose: {ansible_user: "'admin'", ansible_port: 2200 + 22, stage_of: STAGE | upper, team_of: team, lacking: nothing.here}
  groups: {protected: STAGE == 'live', late-comers: "'protected' in group_names", never: nothing.here}
  keyed_groups:
    - {key: ROLE, prefix: role, default_value: none, parent_group: roles}
    - {key: STAGE, separator: "-"}
    - {key: group_names | first, prefix: first}

files:
  .aws/config: |
    [profile shop]
    aws_access_key_id = from-profile
    aws_secret_access_key = dummy
  .azure/credentials: |
    [shop]
    subscription_id = from-profile
    client_id = client
    secret = dummy
    tenant = tenant
  token: dummy-assertion
  clouds.yaml: |
    clouds:
      one: {region_name: north, auth: {auth_url: "https://openstack.test/identity/v3", username: u1, password: dummy, project_id: p, user_domain_id: d}}
      two: {region_name: north, auth: {auth_url: "https://openstack.test/identity/v3", username: u2, password: dummy, project_id: p, user_domain_id: d}}

plugins:
  amazon.aws.aws_ec2:
    file: aws_ec2.yml
    ROLE: ec2_tags.role
    STAGE: ec2_tags.stage
    configurations:
      - access_key: dummy-key
        secret_key: dummy-secret
        session_token: dummy-token
        endpoint_url: https://other.aws.test
        region: eu-north-1
        regions: [eu-north-1]
        filters: {instance-state-name: [running, stopped]}
        exclude_filters: [{"tag:Name": spare}]
        hostnames: [{name: "tag:Name", prefix: "tag:stage", separator: "-"}]
        strict_permissions: false
        use_contrib_script_compatible_sanitization: true
      - profile: shop
        assume_role_arn: arn:aws:iam::123456789012:role/reader
        region: eu-north-1
        regions: [eu-north-1]
        include_filters: [{"tag:stage": live}, {"tag:Name": [spare]}]
        hostnames: ["tag:Name | upper", private-ip-address]
        allow_duplicated_hosts: true
        hostvars_prefix: aws_
        hostvars_suffix: _x
        use_contrib_script_compatible_ec2_tag_keys: true
        use_ssm_inventory: true
        compose: {year: aws_launch_time_x.year}
      - aws_access_key: dummy-key
        aws_secret_key: dummy-secret
        regions: eu-north-1
        route53_enabled: true
        route53_excluded_zones: [other.test]
        route53_hostnames: [1.shop.test]

  amazon.aws.aws_rds:
    file: aws_rds.yml
    ROLE: rds_tags.role
    STAGE: rds_tags.stage
    configurations:
      - access_key: dummy-key
        secret_key: dummy-secret
        session_token: dummy-token
        endpoint_url: https://other.aws.test
        region: eu-north-1
        regions: [eu-north-1]
        statuses: [available, stopped]
        strict_permissions: false
        include_clusters: true
      - profile: shop
        assume_role_arn: arn:aws:iam::123456789012:role/reader
        region: eu-north-1
        regions: [eu-north-1]
        filters: {db-instance-id: [web1, db1]}
        hostvars_prefix: db_
        hostvars_suffix: _x

  netbox.netbox.nb_inventory:
    file: netbox.yml
    ROLE: custom_fields.alias
    STAGE: custom_fields.stage
    configurations:
      - api_endpoint: https://netbox.test
        token: dummy-token
        headers: {X-Team: shop}
        timeout: 30
        follow_redirects: safe
        config_context: true
        group_by: [sites, region, tags, device_roles, status, is_virtual, time_zone]
        device_query_filters: [{status: active}]
        vm_query_filters: [{name: spare}]
        rename_variables: [{pattern: ^serial$, repl: serial_number}]
      - api_endpoint: https://netbox.test
        token: {type: bearer, value: dummy-token}
        validate_certs: true
        ca_path: HOME/cert.pem
        cert: HOME/cert.pem
        key: HOME/key.pem
        query_filters: [{name: web1}, {name: spare}]
        config_context: true
        flatten_config_context: true
        flatten_custom_fields: true
        flatten_local_context_data: true
        plurals: false
        group_names_raw: true
        group_by: [site, role, location]
        interfaces: true
        dns_name: true
        ansible_host_dns_name: true
        fetch_all: false
        max_uri_length: 80
        virtual_disks: true
      - api_endpoint: https://netbox.test
        racks: false
        services: false
        site_data: true
        prefixes: true
        oob_ip_as_primary_ip: true
        virtual_chassis_name: true
        hostname_field: alias

  community.proxmox.proxmox:
    file: proxmox.yml
    ROLE: proxmox_vmtype
    STAGE: proxmox_tags_parsed[0]
    configurations:
      - url: https://proxmox.test
        user: reader@pve
        password: dummy-password
        validate_certs: true
        want_facts: true
        qemu_extended_statuses: true
        want_proxmox_nodes_ansible_host: true
        filters: ["proxmox_name != 'spare'"]
      - url: https://proxmox.test
        user: reader@pve
        token_id: inventory
        token_secret: dummy-secret
        exclude_nodes: true
        facts_prefix: pve_
        group_prefix: in_
        want_post_filter_facts: true
        filters: ["pve_status == 'running'", "'live' in pve_tags"]

  hetzner.hcloud.hcloud:
    file: hcloud.yml
    ROLE: hcloud_labels.role
    STAGE: hcloud_labels.stage
    configurations:
      - api_endpoint: https://hetzner.test/v1
        api_token: dummy-token
        group: cloud
        label_selector: stage
        status: [running, "off"]
        hostname: "{{ team }}-{{ hcloud_name }}"
      - api_endpoint: https://hetzner.test/v1
        token: dummy-token
        network: inner
        connect_with: private_ipv4
        locations: [fsn-a, fsn-b]
        types: [cx0, cx1]
        images: [debian]
        hostvars_prefix: h_
        hostvars_suffix: _x

  openstack.cloud.openstack:
    file: openstack.yml
    ROLE: openstack.metadata.role
    STAGE: openstack.metadata.stage
    configurations:
      - clouds_yaml_path: [HOME/clouds.yaml]
        only_clouds: [two]
        expand_hostvars: true
        fail_on_errors: true
        server_filters: {status: ACTIVE}
        compose: {ansible_user: "'admin'", team_of: team}  # this plugin is always strict about them
      - clouds_yaml_path: [HOME/clouds.yaml]
        only_clouds: [one]
        all_projects: true
        inventory_hostname: uuid
        legacy_groups: false
        only_ipv4: true
        private: true
        show_all: true
        use_names: false

  google.cloud.gcp_compute:
    file: gcp.yml
    ROLE: labels.role
    STAGE: labels.stage
    configurations:
      - auth_kind: accesstoken
        access_token: dummy-token
        projects: [shop]
        filters: [status = RUNNING, labels.stage = live]
        hostnames: [name]
        name_suffix: .internal
        use_contrib_script_compatible_sanitization: true
      - auth_kind: serviceaccount
        service_account_file: HOME/account.json
        scopes: [https://www.googleapis.com/auth/compute.readonly]
        projects: [shop]
        folders: ["12"]
        zones: [north-a]
        vars_prefix: gcp_
        retrieve_image_info: true
      - auth_kind: serviceaccount
        service_account_contents: ACCOUNT
        projects: [shop]
      - fails: true  # it is only for `machineaccount`, which asks the metadata service
        auth_kind: accesstoken
        service_account_email: reader@shop.test

  azure.azcollection.azure_rm:
    file: azure_rm.yml
    ROLE: tags.role
    STAGE: tags.stage
    configurations:
      - subscription_id: one
        tenant: tenant
        client_id: client
        secret: dummy-secret
        auth_source: auto
        fail_on_template_errors: false
        include_vm_resource_groups: [Shop]
        exclude_host_filters: ["name == 'spare'"]
        conditional_groups: {protected: "tags.stage == 'live'"}
        use_contrib_script_compatible_sanitization: true
        batch_fetch_interval: 1
        batch_fetch_timeout: 2
      - profile: shop
        batch_fetch: false
        plain_host_names: true
        default_host_filters: ["provisioning_state != 'succeeded'"]
        include_host_filters: ["location != 'north-b'"]
        include_arc_resource_groups: ["*"]
        include_hcivm_resource_groups: [Shop]
        include_vmss_resource_groups: [Shop]
        hostnames: [tags.alias | default(''), default]
        hostvar_expressions: {ansible_host: name ~ '.test'}
        api_profile: latest
        log_mode: stderr
        log_path: azure.log
      - subscription_id: one
        tenant: tenant
        client_id: client
        ad_user: reader@shop.test
        password: dummy-password
        cloud_environment: AzureUSGovernment
        adfs_authority_url: https://login.microsoftonline.us
        cert_validation_mode: validate
        disable_instance_discovery: true
        oidc_token: dummy-assertion
        oidc_token_file_path: HOME/token
        thumbprint: "00"
        x509_certificate_path: HOME/cert.pem
