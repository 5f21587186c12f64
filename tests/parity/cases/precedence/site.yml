- hosts: h1
  gather_facts: false
  vars: {v10: play, v11: play, vall: play}
  vars_prompt:
  - {name: v11, default: prompt, private: false}
  - {name: v12, default: prompt, private: false}
  - {name: vall, default: prompt, private: false}
  vars_files: [vf.yml]
  roles:
  - {role: r, v18: rparam, v19: rparam, vall: rparam}
