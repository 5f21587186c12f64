where: lab
reset: |
  rm -rf /etc/apt/sources.list.d/p* /etc/apt/sources.list.d/file*
  have() { printf "$1" > /etc/apt/sources.list.d/p.list; }
states:
  - ["", "echo 'deb file:/p stable main' > /etc/apt/sources.list.d/p.list", "printf '# c\\n# deb file:/p stable main # note\\n' > /etc/apt/sources.list.d/p.list"]
always: {repo: ["deb file:/p stable main", "deb  [arch=amd64]  file:/p stable main", "deb-src file:/p stable main # mine", nonsense], update_cache: [false], filename: [p, pq]}
options: {mode: ["0600"], codename: [stable], update_cache_retries: [1], update_cache_retry_max_delay: [1]}
observe: cd /etc/apt/sources.list.d; grep -nH '' p* file*; stat -c '%N %a' p* file*
plain:
  - ["", &line {repo: "deb file:/p stable main", update_cache: false}]
cases:
  - ["", {<<: *line, repo: "deb [arch=amd64 trusted=yes] http://me:long@p-a.invalid:81/a-b/c_d stable main"}]
  - ["", {<<: *line, repo: "deb file:/p ./"}, &once {runs: [first]}]
  - ["", {<<: *line, repo: "deb file:/p stable"}, *once]
  - ["", {<<: *line, repo: "deb file:/p ./ main"}, *once]
  - ["", {<<: *line, repo: "deb [a=b file:/p stable main"}, *once]
  - ["", {<<: *line, repo: "deb file:/p"}, *once]
  - ["", {<<: *line, repo: ""}, *once]
  - ["", {<<: *line, filename: p.list}, *once]
  - ["", {<<: *line, filename: $D/new/p}, *once]
  - ["have 'deb [a=1 b=2] file:/p stable main\\n'", {<<: *line, repo: "deb [b=2 a=1] file:/p stable main", filename: p}, *once]
  - ["have 'deb  file:/p stable main\\n'", {<<: *line, state: absent}, *once]
  - ["have 'deb file:/p stable main\\n'", {<<: *line, state: absent}]
  - ["have '#c\\n  deb file:/q stable main#note\\n\\ndeb file:/p stable main\\n'", {<<: *line, state: absent}]
  - ["have 'deb file:/p stable main\\n\\n'", {<<: *line, state: absent}, *once]
  - ["echo '# c' > real; ln -s $D/real /etc/apt/sources.list.d/p.list", {<<: *line, filename: p}, *once]
  - ["have '# c\\n'", {<<: *line, filename: p, update_cache: true, update_cache_retries: 1, update_cache_retry_max_delay: 0}, *once]
  - ["", {<<: *line, update_cache: true, update_cache_retries: 1}, *once]
  - ["mkdir r; : > r/Packages", {repo: "deb [trusted=yes] file:$D/r ./", filename: p}, *once]
  - ["have 'deb https://ppa.launchpadcontent.net/a/b/ubuntu jammy main\\n'", {<<: *line, repo: "ppa:a/b", codename: jammy, state: absent}]
  - ["have 'deb https://ppa.launchpadcontent.net/a/ppa/ubuntu jammy main\\n'", {<<: *line, repo: "ppa:a", codename: jammy}, {runs: [check]}]
documented:
  - {row: '`apt_repository` finds the source with other spaces, or its options in another order', case: '^apt_repository: .*(b=2 a=1|have .deb  file)', lines: ''}
  - {row: '`apt_repository` edits a file', case: '^apt_repository: .*main#note', lines: ''}
  - {row: '`apt_repository` with an empty', case: '^apt_repository: .*"filename": ""', lines: 'file_p.list'}
