- hosts: all
  gather_facts: false
  strategy: pyplay_requests
  tasks:
    - meta: noop
