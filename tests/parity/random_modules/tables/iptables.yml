where: lab
prepare: |  # stands in for iptables: keeps the words of each rule, without -w, in the file `rules`
  cat > iptables <<'END'
  #!/bin/sh
  cd $D; [ "$1" != --version ] || exec echo iptables v1.8.9
  place="${0##*/} $2 $4"; action=$3; shift 3; [ $# = 0 ] || shift; rule=$(echo "$place $*" | sed 's/ -w [0-9]*//')
  known() { case $place in *INPUT|*OUTPUT|*ROUTING) ;; *) grep -qx "$place" chains;; esac; }
  case $action in
    -L) known && case $place in *PUT) echo "Chain (policy $(cat policy 2>/dev/null || echo ACCEPT))";; *) echo Chain;; esac;;
    -C) grep -qxF -- "$rule" rules;; -A) known && echo "$rule" >> rules;; -I) echo "insert $rule" >> rules;;
    -D|-F) : > rules;; -N) echo "$place" >> chains;; -X) : > chains;; -P) echo ${rule##* } > policy;;
  esac
  END
  chmod +x iptables
reset: |
  rm -f /usr/local/sbin/ip*tables
  tables() { : > rules; : > chains; ln -s $F/iptables /usr/local/sbin/iptables; ln -s $F/iptables /usr/local/sbin/ip6tables; }
plain:
  - [tables, &rule {chain: INPUT, protocol: tcp, jump: ACCEPT}]
cases:
  - [tables, {<<: *rule, source: "!a", destination: b, in_interface: "!c", out_interface: d, source_port: 1, destination_port: "!2", syn: negate, wait: 5, ip_version: both}]
  - [tables, {<<: *rule, match: [state, iprange, set, limit, owner, comment], ctstate: [NEW], src_range: a-b, match_set: s, match_set_flags: src, limit: 1/s, uid_owner: me, comment: c}, &once {runs: [first]}]
  - [tables, {<<: *rule, match: [conntrack], ctstate: [NEW], dst_range: "!a-b", match_set: s, match_set_flags: dst, limit_burst: 3, gid_owner: "!us", syn: match}, *once]
  - [tables, {<<: *rule, jump: TEE, gateway: g, action: insert, rule_num: 2, destination_ports: [1, 2]}, *once]
  - [tables, {<<: *rule, jump: DSCP, set_dscp_mark: 8}, *once]
  - [tables, {<<: *rule, jump: DSCP, set_dscp_mark_class: CS1}, *once]
  - [tables, {<<: *rule, jump: DNAT, to_destination: a, to_source: b, to_ports: 1, table: nat, chain: PREROUTING}, *once]
  - [tables, {chain: INPUT, reject_with: tcp-reset, ctstate: [NEW], tcp_flags: {flags: [ALL], flags_set: [SYN]}}, *once]
  - [tables, {chain: INPUT, protocol: tcp, log_prefix: "a ", log_level: info}, *once]
  - [tables, {<<: *rule, log_prefix: a}, *once]
  - [tables, {chain: INPUT, goto: OTHER, icmp_type: "!8", ip_version: ipv6}, *once]
  - [tables, {<<: *rule, chain: NEW}, *once]
  - [tables, {<<: *rule, chain: NEW, chain_management: true}, *once]
  - [tables, {chain: NEW}, *once]
  - [tables, {chain: INPUT, state: absent, numeric: true}, *once]
  - ["tables; echo iptables filter NEW > chains", {chain: NEW, state: absent, chain_management: true}]
  - ["tables; echo iptables filter NEW > chains", {chain: NEW, policy: DROP}, *once]
  - [tables, {chain: INPUT, policy: DROP, numeric: true}]
  - ["tables; echo rule > rules", {chain: INPUT, flush: true}]
documented:
  - {row: '`iptables` with a null condition', case: '^iptables: .*": null', unchanged: true, lines: 'status: failed for .*cannot be empty'}
  - {row: '`iptables` with `chain_management` and a rule for a missing chain', case: '^iptables: .*"NEW".*"jump": "ACCEPT", "chain_management": true', leaves: '\./rules:1:iptables filter NEW -p tcp -j ACCEPT', has: '\./(chains|rules): (f 644 root:root links=1 time=now |size=(20|37))|\./chains:1:iptables filter NEW', lacks: '\./(chains|rules): .*', lines: 'status: changed for failed'}
  - {row: '`iptables` names only a chain, without `chain_management`', case: '^iptables: .*(\{"chain": "NEW"\}|"absent", "numeric")', lines: 'status: (ok|failed) for changed'}
  - {row: '`rule` in the result of `iptables`, with an implied `REJECT` or `LOG`', case: '^iptables: .*"(reject_with|log_level)": "\w', apart_from: ' -j (REJECT|LOG)'}
  - {row: '`iptables` with an empty', case: '^iptables: .*"(match_set|src_range|dst_range)": ""', unchanged: true, lines: 'status: failed for changed'}
once:
  - ["tables; echo iptables filter INPUT -p tcp -j ACCEPT > rules", {<<: *rule, state: absent}]
  - [tables, {chain: NEW, chain_management: true}]
  - [tables, {<<: *rule, source: " "}]
left_out:
  dead: [append_wait]
  version: [890-892]
