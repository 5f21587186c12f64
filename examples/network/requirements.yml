collections:
  - ansible.netcommon
  - cisco.ios
