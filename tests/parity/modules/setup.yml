prepare:
  - file: {path: "{{ d }}/facts.d", state: directory, mode: "0755"}
  - copy: {dest: "{{ d }}/facts.d/{{ item.0 }}.fact", content: "{{ item.1 }}", mode: "{{ item.2 }}"}
    loop:
      - [ini, "[one]\na=1\nB = two words\n", "0644"]
      - [json, '{"a": [1, null]}', "0644"]
      - [broken, "{", "0644"]
      - [program, "#!/bin/sh\necho '{\"ran\": true}'\n", "0755"]
      - [fails, "#!/bin/sh\nexit 3\n", "0755"]
      - [text, "plain text", "0644"]
present:
  - setup: {gather_subset: [min], filter: [ansible_distribution*, os_family, ansible_user_*]}
  - setup: {gather_subset: "!all,!min,env,local", fact_path: "{{ d }}/facts.d"}
errors:
  - setup: {gather_subset: ["!all", "!min"]}
    ignore_errors: true
  - setup: {gather_subset: ["!all", network], filter: ["ansible_lo", "ansible_default_ipv4", no_such_fact]}
    ignore_errors: true
  - setup: {gather_subset: ["hardware", "!hardware"], filter: "ansible_p*"}
    ignore_errors: true
  - setup: {gather_subset: ["!all", "!min", no_such_subset]}
  - setup: {gather_timeout: few}
ignored:
  - LINES  # of a shell's own environment
  - COLUMNS
  - ANSIBLE_SSH_CONTROL_PATH_DIR
  - PYTHONPATH  # `cheaper` sets it for ansible-core
words: [broken, fails, text]  # what is wrong with local facts
