switches:
  hosts:
    sw1: {ansible_port: 2201, access_port: printer}
    sw2: {ansible_port: 2202, access_port: camera}
    sw3: {ansible_port: 2203, access_port: reception}
  vars:
    ansible_connection: ansible.netcommon.network_cli
    ansible_network_os: cisco.ios.ios
    ansible_user: admin
    ansible_password: example-login
    ansible_become: true
    ansible_become_method: enable
    ansible_become_password: example-enable
    # Only for the stand-ins, which get a new host key at each start.
    ansible_host: 127.0.0.1
    ansible_ssh_common_args: -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null
