where: lab
ignored: [category]  # see `modules/`
plain:
  - - &pacman |
      program pacman 'printf "Name    : %s\nVersion : 1-2\nArchitecture : any\nProvides : %b\n\n" a None b "c=1  d\n    e"'
    - {manager: pacman}
once:
  - ["program pacman 'exit 1'", {manager: pacman}]
  - ["program pacman 'exit 1'", {manager: [pacman, apt]}]
  - [*pacman, {manager: auto, strategy: all}]
  - ["", {manager: rpm}, {where: local}]
  - - |
      aside /lib/apk; mkdir -p /lib/apk/db; printf 'P:a-b\nV:1.2-r3\n\n' > /lib/apk/db/installed
      program apk 'echo "[{\"name\": \"a-b\", \"version\": \"1.2-r3\"}]"'
    - {manager: apk}
  - - |
      aside /var/db; mkdir -p /var/db/pkg/app-misc/a-b-1.2-r3
      program emerge ''; program qlist 'echo app-misc/a-b-1.2-r3'; program qatom 'echo app-misc a-b 1.2 r3'
    - {manager: portage}
  - - "mkdir -p $F/rpm; cd $F/rpm; echo %_dbpath $F/rpm/db > .rpmmacros; HOME=$F/rpm rpm --import /etc/apt/trusted.gpg.d/debian-archive-bookworm-automatic.asc"
    - {manager: [rpm, apt]}
    - {where: local, environment: {HOME: $F/rpm}}
  - ["program apk 'exit 1'; program qlist ''; program qatom 'exit 1'", {manager: [apk, portage]}]
left_out:
  platform: [PKG, PKG_INFO]
documented:
  - {row: '`epoch` and `arch`', case: '^package_facts: .*rpm --import', lines: '\.(arch|epoch): None for ''None'''}
