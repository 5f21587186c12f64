where: lab
plain:
  - ["", &few {gather_subset: ["!all", "!min", user], filter: ansible_user_id}]
once:
  - ["", {<<: *few, gather_timeout: 20, parallel: false}, &two {vars: {ansible_facts_modules: [setup, ping]}}]
  - ["", {<<: *few, gather_timeout: 20}, *two]
  - ["", *few, {vars: {ansible_facts_modules: [setup, slurp]}}]
  - ["", {}, {runs: [check], vars: {ansible_facts_modules: [tempfile]}}]
  - ["", *few, {vars: {ansible_network_os: unknown}}]
documented:
  - {row: '`failed_modules` of', case: '^gather_facts: .*slurp', lines: '\.(ansible_job_id|finished): not there'}
  - {row: 'options that ansible-core refuses', case: '^gather_facts: .*"parallel": ""', lines: 'status: ok for failed'}
  - {row: '`gather_facts` for an', case: '^gather_facts: .*No fact modules', lines: 'status: ok for failed'}
