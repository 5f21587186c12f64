prepare: |
  export GIT_AUTHOR_DATE='2020-01-01T00:00:00Z' GIT_COMMITTER_DATE='2020-01-01T00:00:00Z'
  git init -q -b main origin; cd origin; git config user.name a; git config user.email a@b
  echo 1 > f; git add f; git commit -qm 1; git tag v1; git branch dev
  echo 2 > f; git commit -qam 2; git tag -am two v2; echo 3 > f; git commit -qam 3
  git checkout -q dev; echo d > g; git add g; git commit -qm d; git update-ref refs/pull/1/head HEAD; git checkout -q main
  git clone -q --mirror . ../mirror
  git init -q -b main ../outer; cd ../outer; git config user.name a; git config user.email a@b
  for name in s u; do git -c protocol.file.allow=always submodule -q add ../origin $name; git -C $name checkout -q v1; done
  git config -f .gitmodules submodule.u.branch dev; git add .; git commit -qm 1
reset: |
  rm -rf $F/git.tar $F/git.zip $F/bare $F/elsewhere
  export GIT_AUTHOR_DATE='2020-01-01T00:00:00Z' GIT_COMMITTER_DATE='2020-01-01T00:00:00Z'
  clone() { git -c protocol.file.allow=always clone -q "$@" file://$F/${from:-origin} t; }
  commit() { git -C t -c user.name=a -c user.email=a@b commit -q --allow-empty -m mine; }
  fake() { mkdir -p bin; printf '#!/bin/sh\n%s\n' "$2" > bin/$1; chmod +x bin/$1; }
  signed() { fake git "case \$1 in verify-*) echo '[GNUPG:] NEWSIG' >&2; echo '[GNUPG:] VALIDSIG SUB a b c d e f g h MAIN' >&2;; *) exec git \"\$@\";; esac"; }
states:
  - ["", "", "", "mkdir t", "git clone -q file://$F/origin t", "git clone -q file://$F/origin t; git -C t reset -q --hard v1",
     "git clone -q file://$F/origin t; echo mine > t/f", "git clone -q -b dev file://$F/origin t; echo u > t/untracked",
     "git clone -q file://$F/origin t; git -C t checkout -q v1", "git clone -q file://$F/mirror t"]
always: {repo: ["file://$F/origin"], dest: [$D/t], version: [HEAD, HEAD, main, dev, v1, v2]}
options:
  depth: [1, 2]
  remote: [origin, up]
  refspec: ["+refs/pull/*:refs/remotes/origin/pull/*"]
  reference: [$F/mirror]
  executable: [/usr/bin/git]
  umask: ["077", "0027"]
  key_file: [$F/key]
  ssh_opts: [-o Compression=yes]
  bare: []
  verify_commit: []
untried: {gpg_allowlist: needs signed commits; tests/modules/test_git.py has them}
observe: |
  cd t 2>/dev/null && { git rev-parse HEAD; git symbolic-ref -q HEAD; git remote -v; git rev-list --count HEAD; git status --porcelain; } 2>/dev/null
  cd $D; ls -d elsewhere 2>/dev/null; test -e $F/git.tar && tar tf $F/git.tar; test -e $F/git.zip && unzip -Z1 $F/git.zip
words: [cmd, stderr, stdout]  # git is asked with other commands
ignored: [rc, stderr_lines, stdout_lines]  # as cmd
forms:
  - {}
  - {}
  - {}
  - always: {force: [true]}
  - always: {archive: [$F/git.tar, $F/git.zip]}
    options: {archive_prefix: [p/]}
  - always: {bare: [true], dest: [$F/bare]}
    options: {verify_commit: [true, false]}
  - always: {separate_git_dir: [$F/elsewhere]}
plain:
  - ["", &origin {repo: "file://$F/origin", dest: $D/t}]
cases:
  - ["", &outer {repo: "file://$F/outer", dest: $D/t}, &local {environment: &allowed {GIT_ALLOW_PROTOCOL: file}}]
  - ["from=outer; clone", *outer, *local]
  - ["from=outer; clone --recursive", {<<: *outer, track_submodules: true}, *local]
  - ["from=outer; clone --recursive; git -C t/s checkout -q v2", {<<: *outer, force: true}, *local]
  - ["", *outer, &once {runs: [first]}]
  - ["", {<<: *origin, repo: $F/origin, dest: $D/a/b/t, depth: 1, version: dev, single_branch: true, reference: $F/mirror}]
  - ["", {<<: *origin, depth: 1, refspec: "+refs/pull/1/head:refs/heads/pull", version: pull}]
  - ["", {<<: *origin, depth: 1, version: 8c48a8e}, *once]
  - ["", {<<: *origin, dest: $F/bare, bare: true, remote: up}, *once]
  - ["", {repo: "file://$F/origin", clone: false, version: v2}, *once]
  - ["", {<<: *origin, version: missing}]
  - ["", {<<: *origin, repo: "file://$F/missing"}, *once]
  - ["", {<<: *origin, umask: 18}, *once]
  - ["", {<<: *origin, umask: nine}, *once]
  - ["", {<<: *origin, archive: $D/a.rar}, *once]
  - ["", {<<: *origin, archive: $D/no/a.tar}, *once]
  - ["clone; echo old > $F/git.tar", {<<: *origin, archive: $F/git.tar, archive_prefix: p/, update: false, version: origin/dev}]
  - ["clone; git -C t archive -o $F/git.tar HEAD; git -C t reset -q --hard v1", {<<: *origin, archive: $F/git.tar}, *once]
  - ["clone; ln -s origin $F/elsewhere", {<<: *origin, repo: "file://$F/origin/"}, *once]
  - ["git clone -q $F/origin t", {<<: *origin, repo: $F/origin}, *once]
  - [clone, {<<: *origin, separate_git_dir: $F/elsewhere}]
  - ["clone; mkdir $F/elsewhere", {<<: *origin, separate_git_dir: $F/elsewhere}, *once]
  - ["mkdir t; echo gitdir: nowhere > t/.git", *origin, *once]
  - ["mkdir t; echo a gitdir: b > t/.git", *origin, *once]
  - ["mkdir t; : > t/mine", *origin]
  - ["clone; commit", {<<: *origin, version: main}]
  - ["clone; commit", {<<: *origin, version: main, force: true}, *once]
  - ["clone; git -C t checkout -qb mine", *origin]
  - ["clone; echo mine > t/f", {<<: *origin, force: true}]
  - ["clone; echo mine > t/g", {<<: *origin, version: dev}, *once]
  - ["clone; git -C t reset -q --hard v1; : > t/.git/index.lock", *origin, *once]
  - ["clone; git -C t tag -f v1 >/dev/null", {<<: *origin, version: v1}, *once]
  - ["clone --depth 1", {<<: *origin, depth: 1, version: dev}]
  - ["clone --depth 1", {<<: *origin, depth: 1, version: v1}, *once]
  - ["clone --depth 1", {<<: *origin, depth: 2}, *once]
  - [clone, {<<: *origin, remote: up}, *once]
  - [clone, {<<: *origin, repo: "file://$F/missing"}, *once]
  - ["", {<<: *origin, verify_commit: true}, *once]
  - [signed, &signed {<<: *origin, executable: $D/bin/git, verify_commit: true, version: v2, gpg_allowlist: [SUB]}, *once]
  - [signed, {<<: *signed, version: v1, gpg_allowlist: [OTHER]}, *once]
  - - &ssh fake ssh 'for last; do :; done; case "$*" in *-G*) exit 0;; esac; for a; do echo "$a"; done | grep -E "Strict|Batch|Ident|key|Comp" | sort -u > $D/options; exec sh -c "$last"'
    - {<<: *origin, repo: "host.invalid:$F/origin", accept_hostkey: true, ssh_opts: -o Compression=yes, key_file: /key}
    - {runs: [first], environment: {GIT_SSH: $D/bin/ssh}}
  - [*ssh, {<<: *origin, repo: "host.invalid:$F/origin", accept_newhostkey: true}, {runs: [first], environment: {GIT_SSH_COMMAND: $D/bin/ssh}}]
documented:
  - {row: "`git` with `depth`, `refspec` and a tag", case: '^git: (?=.*"depth")(?=.*"refspec").*Failed to checkout v\d', like: ['"refspec": [^,}]+, |, "refspec": [^,}]+', '']}
  - {row: "`git` in check mode, with a changed `repo`", case: '^git: .*git clone -q file://\$F/mirror', unchanged: true, lines: '^first(\.remote_url_changed: True for False| status: changed for ok)'}
  - {row: "`git` with `depth` and a tag", case: '^git: (?=.*"depth")(?=.*"version": "v\d").*NoneType. object has no attribute .startswith', lines: '^again status: ok for failed'}
  - {row: 'a module fails before it runs a program, or runs another one', case: '^git: .*(ends with .*[''"])', lines: '\.(cmd|details|key_id|keyfile|rc|std(out|err)(_lines.*)?): '}
  - {row: '`git` with a branch that `refspec` creates', case: '^git: .*("version": "pull")', lines: 'status: (ok|changed) for failed'}
  - {row: '`git` moves the checkout, and its `archive` is already up to date', case: '^git: .*(archive -o)', lines: 'status: changed for ok'}
  - {row: '`git` cannot reach a changed `repo`', case: '^git: .*(missing".* after \["clone")', unchanged: true}
  - {row: '`--diff` of `git` in check mode, for a commit that is not yet fetched', case: '^git: .*(clone --depth)', lines: '^check\.diff'}
  - {row: '`git` with a `version` that the remote does not have', case: '^git: .*"version": ("missing"|""|null)', unchanged: true}
  - {row: '`git` with a tag that the remote has moved', case: '^git: .*(would clobber)', leaves: '\./t/f:1:1', has: '\./t/f: f 644 .*|\d|[0-9a-f]{40}|refs/heads/\w+', lacks: '\./t/f: f 644 .*|\d|[0-9a-f]{40}|refs/heads/\w+|\./t/f:1:3', lines: 'status: changed for failed'}
  - {row: '`git` on a detached checkout', case: '^git: .*rm t/.git/refs/remotes/origin/HEAD', like: ['; rm t/.git/refs/remotes/origin/HEAD', '']}
  - {row: '`git` on a detached checkout', case: '^git: .*set-url origin /missing', lines: 'status: ok for failed'}
  - {row: '`git` in check mode, with a full commit', case: '^git: .*not our ref', lines: '^check status: changed for failed'}
once:
  - ["", {repo: "file://$F/origin", dest: $D/t, umask: "077", accept_newhostkey: true, ssh_opts: -v}]
  - ["", {repo: "file://$F/origin"}]
  - ["git clone -q --bare file://$F/origin $F/bare; git -C $F/bare update-ref refs/heads/main v1", {<<: *origin, dest: $F/bare, bare: true}]
  - ["", {<<: *origin, archive: $F/git.zip, accept_hostkey: true, ssh_opts: -v}]
  - [clone, {<<: *origin, archive: $F/git.zip}, {runs: [check]}]
  - [clone, {<<: *origin, separate_git_dir: /proc/elsewhere}]
  - [clone, {<<: *origin, version: 0123456789012345678901234567890123456789}, {runs: [check, first]}]
  - ["clone --depth 1 --no-single-branch", {<<: *origin, depth: 1, version: dev}]
  - ["clone; git -C t checkout -q v1; rm t/.git/refs/remotes/origin/HEAD", *origin]
  - ["clone; git -C t checkout -q dev; echo mine > t/h; : > t/.git/index.lock", {<<: *origin, version: main}]
  - ["from=outer; clone --recursive; git -C t/s remote set-url origin /missing", *outer, *local]
  - ["from=outer; clone --recursive; git -C t/u remote rename origin other", {<<: *outer, track_submodules: true}, *local]
  - ["fake ssh 'exit 1'", {<<: *origin, accept_newhostkey: true}, {environment: {PATH: "$D/bin:/usr/bin"}}]
  - ["fake git 'exit 1'", {<<: *origin, executable: $D/bin/git, single_branch: true}]
  - ["fake git 'case $1 in --version) echo odd;; *) exit 1;; esac'", {<<: *origin, executable: $D/bin/git, separate_git_dir: $F/elsewhere}]
left_out:
  version: [write_ssh_wrapper, 503-509, 627, 640, 647, 957-958, 1358-1359]
  dead: [395, 1447-1448, 1467-1468]
  race: [1208, 1215]
