prepare: |
  printf '%s\n' 'a {{ 1 + 1 }} é' '  {% if true %}' '  b' '  {% endif %}' '{# c #}[[ 3 ]] <% if true %>d<% endif %> (# e #)' > plain.j2
  printf '%s' '{{ [1, "a", none] }}{{ none }}' > bare.j2
  printf '%s\n' '#jinja2: trim_blocks: False' '{% for n in [1, 2] %}' '{{ n }}' '{% endfor %}' '' > header.j2
  printf '%s\n' '{{ missing }}' > undefined.j2
  chmod 750 plain.j2
states:
  - ["", "", "echo old > t", "echo old > t; chown daemon:daemon t; chmod 755 t", "mkdir t", "echo old > real; ln -s real t"]
always: {src: [$F/plain.j2, $F/plain.j2, $F/plain.j2, $F/bare.j2, $F/header.j2, $F/undefined.j2], dest: [$D/t, $D/t, $D/t, $D/n/]}
options:
  validate: ["true %s", "false %s"]
  output_encoding: [utf-8, latin-1, utf-16]
  newline_sequence: ['\n', '\r', '\r\n', "\r\n"]
words: [after_header]  # in ansible-core, a temporary file
forms:
  - {}
  - always: {mode: [preserve]}
  - always: {variable_start_string: ["[["], variable_end_string: ["]]"]}
  - always: {block_start_string: ["<%"], block_end_string: ["%>"], comment_start_string: ["(#"], comment_end_string: ["#)"]}
documented:
  - {row: '`newline_sequence` for a template without', case: '^template: .*("\$D/s"|plain\.j2).*"newline_sequence": "\\+r', apart_from: '\r(?=\n)|\^M$|(?<=size=)\d+', lines: '\.(checksum|md5sum|size): |status: (ok for changed|changed for ok)'}
  - {row: "`--diff` for content that is not UTF-8", case: '^template: .*latin-1', lines: '\.diff\[0\]\.\w+: .*\\xe9.* for .*\\udce9'}
plain:
  - ["echo old > t", {src: $F/plain.j2, dest: $D/t}, {where: local}]
once:
  - ["", {src: $F/plain.j2, dest: $D/t, state: present}]
  - ["", {src: $F/plain.j2, dest: $D/t, newline_sequence: x}]
  - ["", {src: $F/missing.j2, dest: $D/t}]
  - ["", {src: $F/plain.j2}]
  - ["mkdir s", {src: $D/s, dest: $D/t}]
  - ["printf '{' > s; printf '{ none }}' >> s", {src: $D/s, dest: $D/t}]
  - ["", {src: $F/plain.j2, dest: $D/t, output_encoding: ascii}]
  - ["printf 'a\\nb\\r\\n' > s", {src: $D/s, dest: $D/t, newline_sequence: "\r\n"}]
left_out:
  dead: [action 40, action 52, action 61]
