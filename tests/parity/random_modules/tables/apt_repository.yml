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
  - {row: '`apt_repository` finds the source with other spaces, or its options in another order', case: '^apt_repository: .*b=2 a=1', unchanged: true, lines: 'status: ok for changed'}
  - {row: '`apt_repository` finds the source with other spaces, or its options in another order', case: '^apt_repository: .*have .deb  file', leaves: 'grep: p\*: No such file or directory', has: 'stat: cannot statx .*', lacks: '''p\.list'' 644|p\.list:1:deb  file:/p stable main', lines: 'status: changed for ok'}
  - {row: '`apt_repository` edits a file', case: '^apt_repository: .*main#note', leaves: 'p\.list:2:  deb file:/q stable main#note', has: 'p\.list:1:#c', lacks: 'p\.list:(1:# c|2:deb file:/q stable main # note)'}
  - {row: '`deb822_repository` without python3-debian', case: '^apt_repository: .*ends with .*python3-apt', leaves: 'file_p\.list:1:deb file:/p stable main', has: '''file_p\.list'' 644', lacks: '(grep|stat): .*No such file or directory', lines: 'status: changed for failed'}
  - {row: 'a module fails before it runs a program, or runs another one', case: '^apt_repository: .*"ppa:.* and fails$', lines: '^first\.(cmd|command|rc|stderr(_lines)?): '}
once:
  - - &launchpad |  # a server on the host's loopback stands in for Launchpad and the key server, until its directory is removed
      aside /etc/hosts /run/site; { cat /etc/hosts.aside; echo 127.0.0.1 launchpad.net api.launchpad.net keyserver.ubuntu.com; } > /etc/hosts
      program apt-key 'case $1 in export) cat $D/trusted 2>/dev/null || echo nothing exported >&2;; adv) echo key > $D/trusted;; add) cat > $D/trusted;; esac'
      mkdir -p /run/site/1.0/~a/+archive /run/site/pks; cd /run/site; ln -s . api; echo key > pks/lookup
      echo '{"signing_key_fingerprint": "F00D"}' > 1.0/~a/+archive/b
      openssl req -x509 -newkey ed25519 -nodes -subj /CN=site -keyout key -out cert 2>/dev/null
      setsid -w python3 -c 'if True:
        import http.server as h, os, ssl
        h.HTTPServer.allow_reuse_port, h.HTTPServer.timeout = True, 0.05
        server, tls = h.HTTPServer(("127.0.0.1", 443), h.SimpleHTTPRequestHandler), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain("cert", "key")
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        if not os.fork():
          while os.path.exists("key"): server.handle_request()' >/dev/null 2>&1
      cd $D
    - &ppa {<<: *line, repo: "ppa:a/b", codename: jammy, validate_certs: false}
    - {runs: [check, first, again]}
  - [[*launchpad, "echo key > trusted; have '# c\\n'"], {<<: *ppa, filename: p}]
  - [*launchpad, {<<: *ppa, repo: "ppa:a/missing"}]
  - [[*launchpad, "program apt-key '[ $1 = export ] && echo nothing exported >&2'"], *ppa]
  - - [*launchpad, &gpg "rm /usr/local/sbin/apt-key; aside /usr/bin/apt-key /etc/apt/keyrings /etc/apt/trusted.gpg.d; mkdir /etc/apt/keyrings /etc/apt/trusted.gpg.d; program gpg 'echo key'"]
    - *ppa
  - [[*launchpad, *gpg, "program gpg 'echo F00D'"], *ppa]
  - [[*launchpad, *gpg, "program gpg ''; rm /run/site/pks/lookup"], *ppa]
  - [": > file", {<<: *line, filename: $D/file/p}]
  - ["", {<<: *line, filename: /proc/p}]
  - [&bare "aside /usr/lib/python3/dist-packages/apt", {<<: *line, install_python_apt: false}, {runs: [check, first]}]
  - [[*bare, "program apt-get 'exit 1'"], *line]
  - [[*bare, "program apt-get '[ $1 = update ]'"], *line]
  - [[*bare, "program apt-get ''"], *line]
  - [[*bare, "program apt-get 'ln -sfT apt.aside /usr/lib/python3/dist-packages/apt'"], *line]
left_out:
  dead: [222, 298, 469, SourcesList.add_source, SourcesList.remove_source, 647-648]
  race: [410, 567-568, 708]
