# The targets that `make test-collections` runs, each with its outcome under pyplay: `passes`, or why it fails
# (`wording`, `internals`, `differs`, `both fail`). The reasons are model-labelled.
#
# Left out are the targets that are marked unsupported, disabled or privileged, that are not for Debian, that set
# parameters of the shared kernel, or that need the network, a server, or a package or collection that the lab lacks.
# Read a target before you add it.
ansible.posix:
  acl: passes
  authorized_key: "differs: on purpose, it does not copy a file that the user cannot read through a link"
  synchronize: passes
ansible.utils:
  utils_cli_parse: passes
  utils_consolidate: passes
  utils_fact_diff: passes
  utils_from_xml: passes
  utils_get_path: passes
  utils_index_of: passes
  utils_ipaddr_filter: passes
  utils_keep_keys: passes
  utils_param_list_compare: passes
  utils_remove_keys: passes
  utils_replace_keys: passes
  utils_to_paths: passes
  utils_to_xml: passes
  utils_update_fact: passes
  utils_usable_range: passes
  utils_validate: passes
community.general:
  alternatives: passes
  callback_counter_enabled: passes
  callback_default_without_diff: passes
  callback_diy: passes
  callback_log_plays: "wording: it greps for the text of the warning about a callback that failed"
  callback_oneline: passes
  callback_print_task: passes
  callback_tasks_only: passes
  callback_timestamp: passes
  cmd_runner: passes
  connection_chroot: passes
  decompress: passes
  deploy_helper: passes
  dpkg_divert: passes
  file_remove: passes
  filesize: passes
  filter_accumulate: passes
  filter_counter: passes
  filter_dict: passes
  filter_dict_kv: passes
  filter_from_csv: passes
  filter_from_ini: passes
  filter_from_toml: passes
  filter_groupby_as_dict: passes
  filter_keep_keys: passes
  filter_lists: passes
  filter_lists_mergeby: passes
  filter_path_join_shim: passes
  filter_random_mac: passes
  filter_remove_keys: passes
  filter_replace_keys: passes
  filter_reveal_ansible_type: "internals: it expects the name of ansible-core's own class of strings"
  filter_time: passes
  filter_to_ini: passes
  filter_to_yaml: passes
  filter_unicode_normalize: passes
  filter_version_sort: passes
  git_config: passes
  git_config_info: passes
  ini_file: passes
  interfaces_file: passes
  kdeconfig: passes
  kernel_blacklist: passes
  lookup_binary_file: passes
  lookup_cartesian: passes
  lookup_collection_version: passes
  lookup_dependent: passes
  lookup_filetree: passes
  lookup_flattened: passes
  lookup_merge_variables: passes
  lookup_random_string: passes
  module_helper: passes
  pam_limits: passes
  pamd: passes
  read_csv: passes
  sudoers: passes
  systemd_creds_decrypt: passes
  systemd_creds_encrypt: passes
  systemd_info: passes
  test_a_module: passes
  test_ansible_type: "internals: it expects the name of ansible-core's own class of strings"
  write_binary_file: passes
community.crypto:
  certificate_complete_chain: passes
  crypto_info: passes
  filter_acme_dns_persist_record: passes
  filter_acme_dns_persist_record_parse: passes
  filter_gpg_fingerprint: passes
  filter_openssl_privatekey_info: passes
  filter_openssl_publickey_info: passes
  filter_parse_serial: passes
  filter_split_pem: passes
  filter_to_serial: passes
  lookup_gpg_fingerprint: passes
  openssh_cert: passes
  openssl_csr: passes
  openssl_csr_pipe: passes
  openssl_pkcs12: passes
  openssl_pkcs12_extract: passes
  openssl_pkcs12_info: passes
  openssl_privatekey_info: passes
  openssl_privatekey_pipe: passes
  openssl_publickey: passes
  openssl_publickey_info: passes
  openssl_signature: passes
  x509_certificate: passes
  x509_certificate_pipe: passes
