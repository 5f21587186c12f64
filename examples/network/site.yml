- name: Configure the access switches
  hosts: switches
  tasks:
    - name: Set the time server
      cisco.ios.ios_config:
        lines: [ntp server 192.0.2.123]

    - name: Bring up the access port
      cisco.ios.ios_interfaces:
        config:
          - {name: GigabitEthernet2, description: "{{ access_port }}", enabled: true}
        state: merged

    - name: Show the version
      ansible.builtin.debug:
        msg: "{{ ansible_facts.net_hostname }} runs IOS {{ ansible_facts.net_version }}"
