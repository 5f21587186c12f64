where: local
prepare:
  - copy: {content: "net.parity.three = 1  2\nnet.parity.four=yes\n", dest: "{{ d }}/sysctl.conf"}
present:
  - sysctl: {name: net.parity.one, value: "1", sysctl_file: "{{ d }}/sysctl.conf", reload: false}
  - sysctl: {name: net.parity.two, value: " a   b\tc ", sysctl_file: "{{ d }}/sysctl.conf", reload: false}
  - sysctl: {name: net.parity.one, value: "yes", sysctl_file: "{{ d }}/sysctl.conf", reload: false}
  - sysctl: {name: net.parity.three, value: "1 2", sysctl_file: "{{ d }}/sysctl.conf", reload: false}
  - sysctl: {name: net.parity.four, value: "1", sysctl_file: "{{ d }}/sysctl.conf", reload: false}
absent:
  - sysctl: {name: net.parity.one, state: absent, sysctl_file: "{{ d }}/sysctl.conf", reload: false}
  - sysctl: {name: net.parity.none, state: absent, sysctl_file: "{{ d }}/sysctl.conf", reload: false}
errors:
  - sysctl: {name: net.parity.one, value: "{{ omit }}", sysctl_file: "{{ d }}/sysctl.conf"}
  - sysctl: {name: "", value: "1", sysctl_file: "{{ d }}/sysctl.conf", reload: false}
ignored:
  - diff  # ansible-core has none: docs/reference/differences.md
