where: lab
reset: dpkg --purge hello >/dev/null 2>&1
observe: dpkg --get-selections hello
ignored: [cache_update_time, stdout, stdout_lines, stderr, stderr_lines, diff]  # see apt
plain:
  - ["", &hello {name: hello, state: present}]
once:
  - ["", {<<: *hello, use: nosuch}]
  - ["", *hello, {vars: {ansible_package_use: apt}}]
  - ["", *hello, {vars: {ansible_facts: {pkg_mgr: apt}}}]
  - ["", *hello, {vars: {ansible_python_interpreter: /bin/false}}]
documented:
  - {row: 'a module fails before it runs a program, or runs another one', case: '^package: .*/bin/false', lines: '\.(module_std...|rc): not there'}
