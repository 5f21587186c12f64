plain:
  - ["", &asks {command: "sh -c 'printf Name:; read name; echo $name > $D/said'", responses: {Name: me}}, {where: local}]
once:
  - ["", {<<: *asks, removes: $D/missing}]
  - ["", {<<: *asks, timeout: soon}]
  - ["", {<<: *asks, chdir: $D/missing}]
  - ["", {<<: *asks, echo: true}]
left_out:
  version: [233, 243]
documented:
  - {row: '`expect` times out', case: '^expect: .*"responses": \{\}', lacks: '\./said:.*', lines: 'status: failed for changed'}
