states:
  - ["", "printf '[epel]\\nname = Old\\nbaseurl = file:///a\\n' > epel.repo", "printf '[other]\\nname = O\\nbaseurl = file:///o\\n\\n' > epel.repo; chmod 600 epel.repo"]
always: {name: [epel], reposdir: [$D], description: [Old, Extra é]}
options:
  file: [epel, more]
  bandwidth: [1M]
  cost: [500]
  deltarpm_percentage: ["50"]
  exclude: [[a, "b*"], "a,b"]
  gpgkey: ["file:///k", ["file:///k", "file:///l"]]
  include: ["file:///i"]
  includepkgs: [[a, b]]
  metadata_expire: [6h]
  password: [a long secret]
  priority: [5]
  proxy: [_none_]
  proxy_password: [another secret]
  proxy_username: [me]
  retries: ["3"]
  sslcacert: [/ca]
  sslclientcert: [/cert]
  sslclientkey: [/key]
  throttle: [50%]
  timeout: ["5"]
  username: [me]
forms:
  - always: {baseurl: ["file:///a", "file:///$releasever", ["file:///a", "file:///b"]]}
  - always: {metalink: ["file:///m"]}
  - always: {mirrorlist: ["file:///m"]}
plain:
  - ["", &epel {name: epel, reposdir: $D, description: Old, baseurl: "file:///a"}]
cases:
  - ["printf '[epel]\\nname=Old\\n[other]\\nname=O\\n' > epel.repo", {<<: *epel, exclude: [a], includepkgs: [b], enabled: true}]
  - ["printf '# c\\n[epel]\\nname=Old\\nbaseurl=file:///a\\n' > epel.repo", *epel]
  - ["printf '[epel]\\nname=Old\\n' > epel.repo", {<<: *epel, state: absent}]
  - ["printf '[epel]\\nname=Old\\n' > real; ln -s real epel.repo", {<<: *epel, mode: "0600"}, &once {runs: [first]}]
  - ["mkdir epel.repo", *epel, *once]
  - ["echo nonsense > epel.repo", *epel, *once]
  - ["", {<<: *epel, reposdir: $D/missing}, *once]
documented:
  - {row: "`sysctl`, `authorized_key` or `yum_repository` edits", case: '^yum_repository: .*name=O\\', leaves: '\./epel\.repo:\d:name=O', has: '\./epel\.repo: size=\d+', lacks: '\./epel\.repo:( size=\d+|\d:name = O)'}
  - {row: 'a module fails before it runs a program, or runs another one', case: '^yum_repository: .*(ends with .*[''"])', lines: '\.(cmd|details|key_id|keyfile|rc|std(out|err)(_lines.*)?): '}
  - {row: 'a required module option is null', case: '^yum_repository: .*"name": null', unchanged: true, lines: 'status: failed for changed'}
  - {row: 'an empty `file` of', case: '^yum_repository: .*"file": ""', unchanged: true, lines: 'status: failed for changed'}
