where: lab
reset: echo 7200 > /proc/sys/net/ipv4/tcp_keepalive_time; echo 32768 60999 > /proc/sys/net/ipv4/ip_local_port_range; echo 1 > /proc/sys/net/ipv4/tcp_sack
states:
  - ["", ": > t", "printf '# c\\n\\nnet.ipv4.tcp_keepalive_time=600\\n; d\\nnet.ipv4.tcp_sack=1' > t", "printf 'net.ipv4.tcp_keepalive_time=1\\nnet.ipv4.tcp_keepalive_time=7200\\n' > t; chmod 600 t"]
always: {sysctl_file: [$D/t]}
forms:
  - always: {name: [net.ipv4.tcp_keepalive_time], value: [600, "600", " 7200 ", bad]}
  - always: {name: [net.ipv4.tcp_sack], value: [0, true, "no", "on"]}
  - always: {name: [net.ipv4.ip_local_port_range], value: ["32768 60999", "30000   60000"]}
  - always: {name: [net.ipv4.unknown], value: [1]}
observe: cd /proc/sys/net/ipv4; grep '' tcp_keepalive_time tcp_sack ip_local_port_range; cd $D
plain:
  - ["", &time {name: net.ipv4.tcp_keepalive_time, value: 600, sysctl_file: $D/t}]
cases:
  - ["echo 'net.ipv4.tcp_keepalive_time = 600' > t", *time]
  - ["echo 'net.ipv4.tcp_sack = 1' > t", *time]
  - ["echo net.ipv4.tcp_keepalive_time=600 > t", *time]
  - ["echo net.ipv4.tcp_keepalive_time=600 > t", {<<: *time, state: absent}]
  - ["echo net.ipv4.tcp_keepalive_time= > t", {<<: *time, state: absent}, &once {runs: [first]}]
  - ["echo 'net.ipv4.tcp_sack = 1' > t", {<<: *time, state: absent}]
  - ["", {<<: *time, state: absent}]
  - ["echo net/ipv4/tcp_keepalive_time=5 > t", *time]
  - ["echo -net.ipv4.tcp_keepalive_time=5 > t", *time, *once]
  - ["", {<<: *time, name: " net.ipv4.tcp_keepalive_time ", sysctl_set: true, ignoreerrors: true}]
  - ["", {<<: *time, name: net.ipv4.tcp_sack, value: "n"}]
  - ["", {<<: *time, name: net.ipv4.tcp_sack, value: "y", reload: false}, *once]
  - ["", {<<: *time, name: net.ipv4.ip_local_port_range, value: 30000, sysctl_set: true}, *once]
  - ["", {<<: *time, value: bad, sysctl_set: true}, *once]
  - ["", {<<: *time, name: net.ipv4.unknown, sysctl_set: true, reload: false}]
  - ["", {<<: *time, name: kernel.ostype, value: 1}, *once]
  - ["echo net.ipv4.unknown=1 > t", *time, {runs: [first, again]}]
  - ["echo '# c' > real; ln -s real t", *time, *once]
  - ["", {<<: *time, sysctl_file: $D/no/t}, *once]
  - ["", {<<: *time, name: ""}, *once]
  - ["", {<<: *time, value: ""}, *once]
left_out:
  platform: [173, 278, 293-299, 319-332, 315]
  dead: [436, 438, 248-251, 260]
documented:
  - {row: "`sysctl`, `authorized_key` or `yum_repository` edits", case: '^sysctl: .*tcp_sack = 1', leaves: '\./t:1:net\.ipv4\.tcp_sack = 1', has: '\./t: size=54', lacks: '\./t:( size=52|1:net\.ipv4\.tcp_sack=1)'}
  - {row: "`sysctl` finds another key twice", case: '^sysctl: (?!.*"(name|key)": " ?net.ipv4.tcp_keepalive_time).*time=1\\+nnet.ipv4.tcp_keepalive_time=7200', leaves: '\./t:2:net\.ipv4\.tcp_keepalive_time=7200', has: '\./t:( size=\d+|3:\S+=.*)|\S*keepalive_time\S*7200', lacks: '\./t:( size=\d+|2:\S+=.*)|\S*keepalive_time[=:]1'}
  - {row: "`sysctl` writes its file", case: '^sysctl: .*Failed to reload', lines: '^first\.changed: True for False'}
