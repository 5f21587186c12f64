# What `ansible-galaxy` leaves after the steps of `run`. A step that starts with $ is a shell command.
# `leaves` has the version of each collection and role. A star marks one that still holds the file which `edit` has added.
# FILES is the directory of the sources and archives, and WEB its URL.
# `servers` are the hubs in server_list, and `file` is sub/r.yml. With `fails`, the last step exits with an error.

newest with dependencies: {run: [collection install acme.app], leaves: app=2.0.0 util=2.0.0}
range: {run: ["collection install acme.util:<2.0.0"], leaves: util=1.0.0}
excluded version: {run: ["collection install acme.util:!=2.0.0"], leaves: util=1.0.0}
pre-release: {run: [collection install --pre acme.util], leaves: util=3.0.0-rc1}
named pre-release: {run: ["collection install acme.util:3.0.0-rc1"], leaves: util=3.0.0-rc1}
no dependencies: {run: [collection install --no-deps acme.app], leaves: app=2.0.0}
conflict: {run: ["collection install acme.app:2.0.0 acme.util:1.0.0"], leaves: "", fails: true}
unknown collection: {run: [collection install acme.none acme.util], leaves: "", fails: true}
ignored error: {run: [collection install -i acme.none acme.util], leaves: "", fails: true}
ignored errors keep the ranges: {run: ["collection install -i acme.util:1.0.0 acme.app"], leaves: app=1.0.0 util=1.0.0}
installed: {run: ["collection install acme.util:1.0.0", $ edit util, collection install acme.util], leaves: util=1.0.0*}
downgrade: {run: [collection install acme.util, "collection install acme.util:1.0.0"], leaves: util=1.0.0}
installed dependency:
  run: ["collection install acme.util:1.0.0", collection install acme.app]
  leaves: app=2.0.0 util=2.0.0
upgrade:
  run: ["collection install acme.util:1.0.0 acme.app:1.0.0", "collection install -U acme.app:1.0.0"]
  leaves: app=1.0.0 util=2.0.0
force:
  run: ["collection install acme.util:1.0.0 acme.app:1.0.0", $ edit util app, "collection install -f acme.app:1.0.0"]
  leaves: app=1.0.0 util=1.0.0*
force takes the newest:
  run: ["collection install acme.util:1.0.0 acme.app:1.0.0", collection install -f acme.app]
  leaves: app=2.0.0 util=2.0.0
force with dependencies:
  run: ["collection install acme.util:1.0.0 acme.app:1.0.0", $ edit util, "collection install --force-with-deps acme.app:1.0.0"]
  leaves: app=1.0.0 util=2.0.0
other directory: {run: [collection install -p here acme.util], leaves: here/util=2.0.0}
other directory and an installed copy:
  run: ["collection install acme.util:1.0.0", collection install -p here acme.util]
  leaves: util=1.0.0
other directory by its full name: {run: [collection install -p here/ansible_collections acme.util], leaves: here/util=2.0.0}
forced into another directory:
  run: ["collection install acme.util:1.0.0", $ edit util, collection install -f -p here acme.util]
  leaves: here/util=2.0.0 util=1.0.0*
upgrade into another directory:
  run: ["collection install acme.util:1.0.0", collection install -U -p here acme.util]
  leaves: here/util=2.0.0 util=1.0.0
upgrade of the newest: {run: [collection install acme.app, $ edit util app, collection install -U acme.app], leaves: app=2.0.0* util=2.0.0*}
upgrade without dependencies:
  run: ["collection install acme.util:1.0.0 acme.app:1.0.0", collection install -U -n acme.app]
  leaves: app=2.0.0 util=1.0.0
upgrade of a pre-release: {run: [collection install --pre acme.util, collection install -U acme.util], leaves: util=3.0.0-rc1}
forced pre-release: {run: [collection install --pre acme.util, collection install -f acme.util], leaves: util=2.0.0}
pre-release of a dependency: {run: [collection install --pre acme.app], leaves: app=2.0.0 util=3.0.0-rc1}
range that names a pre-release: {run: ["collection install acme.util:>=2.0.0-rc1"], leaves: util=2.0.0}
downgrade of a dependency: {run: [collection install acme.app, "collection install acme.util:1.0.0"], leaves: app=2.0.0 util=1.0.0}
installed without its dependency: {run: [collection install -n acme.app, collection install acme.app], leaves: app=2.0.0}
offline: {run: [collection install --offline acme.util], leaves: "", fails: true}
two entries for one:
  file: {collections: [{name: acme.util, version: "*", type: galaxy}, {name: acme.util, version: ">=1,<2"}]}
  run: [collection install -r sub/r.yml]
  leaves: util=1.0.0

empty hub first: {servers: "empty,main", run: [collection install acme.app], leaves: app=2.0.0 util=2.0.0}
older hub first: {servers: "old,main", run: [collection install acme.util], leaves: util=2.0.0}
dependency from a later hub: {servers: "old,main", run: ["collection install acme.app:2.0.0"], leaves: app=2.0.0 util=2.0.0}
named server: {servers: "main,old", run: [collection install -s old acme.util], leaves: util=1.0.0}
source:
  servers: main,old
  file: {collections: [{name: acme.util, source: old}]}
  run: [collection install -r sub/r.yml]
  leaves: util=1.0.0

archive: {run: [collection install files/acme-app-1.0.0.tar.gz], leaves: app=1.0.0 util=2.0.0}
installed archive:
  run: [collection install files/acme-util-1.0.0.tar.gz, $ edit util, collection install files/acme-util-1.0.0.tar.gz]
  leaves: util=1.0.0*
forced archive:
  run: ["collection install acme.util:1.0.0 acme.app:1.0.0", $ edit util app, collection install -f files/acme-app-1.0.0.tar.gz]
  leaves: app=1.0.0 util=1.0.0*
path from the current directory:
  file: {collections: [{name: ./files/acme-util-1.0.0.tar.gz, type: file}]}
  run: [collection install -r sub/r.yml]
  leaves: util=1.0.0
archive as source:
  file: {collections: [{source: ./files/acme-util-1.0.0.tar.gz, type: file}]}
  run: [collection install -r sub/r.yml]
  leaves: util=1.0.0
directory: {run: [collection install files/acme.util-1.0.0], leaves: util=1.0.0}
repository: {run: ["collection install git+file://FILES/acme.util-1.0.0,main"], leaves: util=1.0.0}
repository over an installed copy:
  file: {collections: [{name: "file://FILES/acme.util-1.0.0", type: git}]}
  run: [collection install acme.util, collection install -r sub/r.yml]
  leaves: util=1.0.0
directory over an installed copy:
  run: ["collection install acme.util:1.0.0", $ edit util, collection install files/acme.util-1.0.0]
  leaves: util=1.0.0*
directory of several:
  file: {collections: [{source: ./several, type: subdirs}]}
  run: ["$ mkdir several; cp -r files/acme.util-1.0.0 files/acme.app-1.0.0 several", collection install -r sub/r.yml]
  leaves: app=1.0.0 util=1.0.0
URL: {run: [collection install WEB/acme-app-1.0.0.tar.gz], leaves: app=1.0.0 util=2.0.0}
URL with a name:
  file: {collections: [{name: acme.util, source: WEB/acme-util-1.0.0.tar.gz, type: url}]}
  run: [collection install -r sub/r.yml]
  leaves: util=1.0.0
download:
  run: [collection download acme.app -p ., collection install --offline -r requirements.yml]
  leaves: app=2.0.0 util=2.0.0
both kinds:
  file: {collections: [acme.util], roles: [acme.base]}
  run: [install -r sub/r.yml]
  leaves: acme.base=2.0.0 util=2.0.0
only the collections: {file: {collections: [acme.util], roles: [acme.base]}, run: [collection install -r sub/r.yml], leaves: util=2.0.0}
only the roles: {file: {collections: [acme.util], roles: [acme.base]}, run: [install -r sub/r.yml -p here], leaves: here/acme.base=2.0.0}
empty lists: {file: {collections: null, roles: []}, run: [install -r sub/r.yml], leaves: ""}

role with a dependency: {run: [role install acme.web], leaves: acme.base=2.0.0 acme.web=2.0.0}
role without dependencies: {run: [role install -n acme.web], leaves: acme.web=2.0.0}
role in other letters: {run: [role install acme.Base], leaves: acme.Base=2.0.0}
role with version and name: {run: ["role install acme.base,1.0.0,own"], leaves: own=1.0.0}
unknown version of a role: {run: ["role install acme.base,9.0.0"], leaves: "", fails: true}
ignored error of a role: {run: [role install -i acme.none acme.base], leaves: acme.base=2.0.0}
role at another version:
  run: ["role install acme.base,1.0.0", "role install acme.base,2.0.0 acme.web"]
  leaves: acme.base=1.0.0 acme.web=2.0.0
dependency at another version:
  run: ["role install acme.base,1.0.0", role install -f acme.pinned]
  leaves: acme.base=1.0.0 acme.pinned=1.0.0
installed role lacks its dependency: {run: [role install -n acme.web, role install acme.web], leaves: acme.web=2.0.0}
forced role:
  run: ["role install acme.base,1.0.0 acme.web,1.0.0", $ edit acme.base acme.web, role install -f acme.web]
  leaves: acme.base=1.0.0* acme.web=2.0.0
forced role with dependencies:
  run: ["role install acme.base,1.0.0 acme.web,1.0.0", $ edit acme.base, role install --force-with-deps acme.web]
  leaves: acme.base=2.0.0 acme.web=2.0.0
role in another directory:
  run: ["role install acme.base,1.0.0", role install -p here acme.web]
  leaves: acme.base=1.0.0 here/acme.base=2.0.0 here/acme.web=2.0.0
role twice: {file: ["acme.base,1.0.0", {name: acme.base, version: 2.0.0}], run: [role install -r sub/r.yml], leaves: acme.base=1.0.0}
role after one that needs it: {run: ["role install acme.web acme.base,1.0.0"], leaves: acme.base=1.0.0 acme.web=2.0.0}
role from a URL: {run: [role install WEB/base-1.0.0.tar.gz], leaves: base-1.0.0=1.0.0}
role from a URL with a version:
  file: [{src: WEB/web-1.0.0.tar.gz, name: own, version: "7"}]
  run: [role install -r sub/r.yml]
  leaves: acme.base=2.0.0 own=1.0.0
role named after its repository: {file: [{src: "git+file://FILES/base-1.0.0"}], run: [role install -r sub/r.yml], leaves: base-1.0.0=1.0.0}
role in a subdirectory:
  file: [{src: acme.base, version: 1.0.0, name: vendor/base}]
  run: [role install -r sub/r.yml, $ edit vendor/base, role install -r sub/r.yml]
  leaves: vendor/base=1.0.0*
role as the name: {file: [{src: files/base-1.0.0.tar.gz, role: own}], run: [role install -r sub/r.yml], leaves: own=1.0.0}
role before name: {file: [{src: acme.base, role: own, name: other}], run: [role install -r sub/r.yml], leaves: own=2.0.0}
role without a source:
  file: [{role: acme.base, version: 1.0.0, name: Install the base}]
  run: [role install -r sub/r.yml]
  leaves: acme.base=1.0.0
included file:
  file: [{include: sub/more.yml}]
  run: ["$ echo '[acme.base]' >sub/more.yml", role install -r sub/r.yml]
  leaves: acme.base=2.0.0
role from a repository:
  file: [{src: "file://FILES/base-1.0.0", scm: git, version: main, name: own}]
  run: [role install -r sub/r.yml]
  leaves: own=1.0.0
role with its repository: {run: ["role install -g git+file://FILES/base-1.0.0,main,own"], leaves: own=1.0.0+git}
