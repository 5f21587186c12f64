where: lab
reset: dpkg --purge --force-all hello >/dev/null 2>&1
states:
  - ["", "apt-get install -qq hello", "apt-get install -qq hello", "apt-get install -qq hello; apt-mark hold hello"]
always: {name: [hello], selection: [install, hold, deinstall, purge]}
observe: dpkg --get-selections hello 2>/dev/null
plain:
  - [apt-get install -qq hello, {name: hello, selection: hold}]
