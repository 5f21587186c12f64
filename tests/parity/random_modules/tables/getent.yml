forms:
  - always: {database: [passwd, group], key: [root, daemon, "0", missing]}
  - always: {database: [services], key: [ssh, 22/tcp]}
  - always: {database: [group, protocols, missing]}
options: {service: [files], split: [":", " "]}
plain:
  - ["", {database: passwd, key: root}]
cases:
  - ["", {database: services}, &once {runs: [first]}]
  - ["", {database: passwd, key: missing, fail_key: false, service: files}, *once]
  - ["", {database: passwd, split: ""}, *once]
  - ["", {database: ethers}, *once]
  - ["", {database: missing}, *once]
