prepare: |
  svnadmin create repo; mkdir -p tree/trunk tree/branch; echo 1 > tree/trunk/f; echo b > tree/branch/g; svn -q import -m 1 tree file://$F/repo
  svn -q checkout file://$F/repo/trunk work; echo 2 > work/f; svn -q commit -m 2 work; svn -q mkdir -m 3 file://$F/repo/other
reset: |
  old() { svn -q checkout -r ${1:-1} file://$F/repo/trunk $F/t; }
  rm -rf $F/t
observe: cd $F/t 2>/dev/null && { grep '' *; svn info | grep -E '^(URL|Revision)'; }
plain:
  - ["", &trunk {repo: "file://$F/repo/trunk", dest: $F/t}, {where: local}]
cases:
  - [old, {<<: *trunk, username: me, password: a long secret, validate_certs: true}]
  - [old 2, *trunk]
  - [old 2, {<<: *trunk, revision: 1}]
  - [old, {<<: *trunk, repo: "file://$F/repo/branch"}]
  - [old, {<<: *trunk, repo: "file://$F/repo/branch", switch: false}]
  - ["old; echo mine >> $F/t/f", *trunk]
  - ["old 3; echo mine >> $F/t/f", {<<: *trunk, force: true}]
  - [old, {<<: *trunk, update: false}, &once {runs: [first]}]
  - [old, {<<: *trunk, update: false, checkout: false}, *once]
  - ["", {<<: *trunk, checkout: false}]
  - ["", {repo: "file://$F/repo/trunk", checkout: false, update: false, revision: 1}, *once]
  - ["mkdir $F/t; echo mine > $F/t/f", *trunk, *once]
  - ["mkdir $F/t; echo mine > $F/t/f", {<<: *trunk, in_place: true, force: true}]
  - ["mkdir $F/t", {<<: *trunk, export: true}, *once]
documented:
  - {row: '`subversion` finds local changes without `force`, or has `in_place` in check mode', case: '^subversion: .*"\$F/t"\} after \["old; echo mine', unchanged: true}
  - {row: '`subversion` finds local changes without `force`, or has `in_place` in check mode', case: '^subversion: .*"in_place": true', unchanged: true, lines: '^check\.after: not there|^first status: changed for ok'}
  - {row: 'details of rare', case: '^subversion: .*"update": false, "revision"', lines: '\.after: '}
once:
  - ["mkdir $F/t", {<<: *trunk, export: true, force: true}]
left_out:
  version: [180-182]
