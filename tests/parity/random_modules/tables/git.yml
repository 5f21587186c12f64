prepare: |
  export GIT_AUTHOR_DATE='2020-01-01T00:00:00Z' GIT_COMMITTER_DATE='2020-01-01T00:00:00Z'
  git init -q -b main origin; cd origin; git config user.name a; git config user.email a@b
  echo 1 > f; git add f; git commit -qm 1; git tag v1; git branch dev
  echo 2 > f; git commit -qam 2; git tag -am two v2; echo 3 > f; git commit -qam 3
  git checkout -q dev; echo d > g; git add g; git commit -qm d; git update-ref refs/pull/1/head HEAD; git checkout -q main
  git clone -q --mirror . ../mirror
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
reset: rm -rf $F/git.tar $F/git.zip $F/bare $F/elsewhere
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
documented:
  - {row: "`git` with `depth`, `refspec` and a tag", case: '^git: (?=.*"depth")(?=.*"refspec").*Failed to checkout v\d', lines: '^(first|again) (status: \w+ for failed|host: )'}
  - {row: "`git` in check mode, with a changed `repo`", case: '^git: .*git clone -q file://\$F/mirror', lines: '^check host: \[.origin\\t\S+mirror|^first(\.remote_url_changed: True for False| status: changed for ok)'}
  - {row: "`git` with `depth` and a tag", case: '^git: (?=.*"depth")(?=.*"version": "v\d").*NoneType. object has no attribute .startswith', lines: '^again status: ok for failed'}
