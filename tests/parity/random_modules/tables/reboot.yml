where: lab
reset: |  # a stand-in for shutdown and reboot changes the file `boot`; `modules/reboot.yml` has a real reboot
  boots() {
    echo 1 > boot; aside /usr/sbin/shutdown /usr/sbin/reboot
    for name in shutdown reboot; do program $name "echo $name \"\$@\" | tr -d + >> $D/calls; ${1-echo 2 > $D/boot}"; done
  }
plain:
  - [boots, &quick {boot_time_command: cat $D/boot, msg: soon, reboot_timeout: 5}]
once:
  - [boots, {<<: *quick, pre_reboot_delay: -1, post_reboot_delay: 1, connect_timeout: 9, search_paths: /usr/local/sbin}, {runs: [check, first]}]
  - ["boots; system alpine; rm /usr/local/sbin/shutdown", *quick]
  - ["boots; mv /usr/local/sbin/reboot mine", {<<: *quick, reboot_command: mine now, search_paths: [$D]}]
  - [boots, {<<: *quick, reboot_command: /usr/local/sbin/reboot}]
  - [boots, {<<: *quick, reboot_command: [a]}]
  - [boots, {<<: *quick, boot_time_command: [a]}]
  - [boots, {<<: *quick, boot_time_command: "false"}]
  - [boots, {<<: *quick, search_paths: [/missing]}]
  - [boots, {<<: *quick, test_command: "false", reboot_timeout: 1}]
  - [boots true, {<<: *quick, reboot_timeout: 1}]
  - [boots false, *quick]
  - [boots, *quick, {runs: [check], vars: {ansible_connection: local}}]
left_out:
  dead: [action 204-205, action 288, action 433, action 440]
documented:
  - {row: 'an empty `reboot_timeout`', case: '^reboot: .*"(reboot_timeout|post_reboot_delay)": ""', unchanged: true}
