where: lab
prepare: |
  apt-get update -qq; apt-get download -qq hello; mv hello*.deb hello.deb; mkdir -p repo
  build() {
    mkdir -p tree/DEBIAN tree/usr/share/$1; rm -f tree/DEBIAN/*; [ $1 != p-failing ] || install /bin/false tree/DEBIAN/postinst
    printf "Package: $1\nVersion: $2\nArchitecture: all\nMaintainer: a <a@b>\nDescription: a\n$3" > tree/DEBIAN/control
    dpkg-deb -Znone -b tree repo/$1$2.deb >/dev/null
    { cat tree/DEBIAN/control; echo Filename: $1$2.deb; echo Size: $(stat -c %s repo/$1$2.deb); echo SHA256: $(sha256sum < repo/$1$2.deb | cut -c-64); echo; } >> repo/Packages
    rm -r tree
  }
  build p-a 1; build p-a 2; build p-b 1; build p-failing 1; build p-needs 1 'Depends: p-a (<< 2)\n'; build p-rival 1 'Conflicts: p-a\n'
  build p-wants 1 'Recommends: nowhere | p-a (>= 9) | p-virtual | p-b, p-a (>= 1)\n'; build p-deep 1 'Depends: p-soft\n'; build p-soft 1 'Recommends: p-b\n'
  build p-heir 1 'Conflicts: p-a\nReplaces: p-a\n'; build p-orphan 1 'Depends: nowhere\n'; build p-doomed 1 'Depends: p-failing\n'
  build p-one 1 'Provides: p-virtual, p-many\n'; build p-two 1 'Provides: p-many\n'; build p-pair 1 'Depends: p-b\n'
reset: |
  dpkg --purge --force-all demo hello tree jq libjq1 libonig5 $(dpkg-query -W -f '${Package} ' 'p-*') >/dev/null 2>&1
  rm -f /etc/apt/sources.list.d/own.list /etc/apt/preferences.d/own /usr/sbin/policy-rc.d* /var/cache/apt/archives/*.deb /var/lib/apt/extended_states
  rm -f /var/lib/apt/periodic/update-success-stamp; [ -d /var/lib/apt/lists ] || apt-get update -qq
  have() { for name; do dpkg -i --force-depends $F/repo/p-$name.deb >/dev/null; done; }
  offer() { echo deb [trusted=yes] file:$F/repo ./ > /etc/apt/sources.list.d/own.list; apt-get update -qq; have "$@"; }
  fake() { mkdir -p bin; printf '#!/bin/sh\n%s\n' "$2" > bin/$1; chmod +x bin/$1; }
states:
  - ["", "", "apt-get install -qq demo=1.0", "apt-get install -qq demo hello", "apt-get install -qq demo=1.0; apt-mark hold demo",
     "apt-get install -qq demo=1.0; echo mine > /etc/demo.conf", "apt-get install -qq hello; apt-mark auto hello", "apt-get install -qq demo; dpkg -r demo"]
options:
  cache_valid_time: [0, 360000]
  dpkg_options: [force-confnew, "force-confold,force-confdef"]
  lock_timeout: [5]
  policy_rc_d: [101]
  update_cache_retries: [1]
  update_cache_retry_max_delay: [1]
  upgrade: []
  state: []
  clean: []
  autoclean: []
forms:
  - always: {name: [demo, demo=1.0, demo=2.0, "demo>=1.5", "demo=1*", [hello, demo], "hello,tree", "hell*", missing]}
    options: {state: [present, fixed], default_release: [missing]}
  - always: {name: [demo, [hello, demo]], state: [latest]}
  - always: {name: [demo, demo=1.0, [hello, demo], "hell*", missing], state: [absent]}
  - always: {name: [demo, hello], state: [absent, present, build-dep]}
  - always: {deb: [$F/hello.deb]}
  - always: {upgrade: [dist, full, safe, "yes", "no"]}
  - options: {clean: [true, false], autoclean: [true, false]}
observe: |
  dpkg-query -W -f '${Package} ${Version} ${Status}\n' demo hello tree 'p-*' 2>/dev/null | grep -v 'unknown ok not-installed'
  apt-mark showauto demo hello tree $(dpkg-query -W -f '${Package} ' 'p-*' 2>/dev/null); cat /etc/demo.conf; grep -H '' /usr/sbin/policy-rc.d*; ls /var/cache/apt/archives
ignored: [cache_update_time, stdout, stdout_lines, stderr, stderr_lines]  # the host's, and apt-get's progress
plain:
  - ["", {name: hello}]
cases:
  - [offer, {deb: $F/repo/p-wants1.deb}]
  - [offer a1, {deb: $F/repo/p-wants1.deb, install_recommends: true}, &once {runs: [first]}]
  - [offer, {deb: $F/repo/p-deep1.deb}, &both {runs: [check, first]}]
  - [offer, {deb: $F/repo/p-deep1.deb, install_recommends: false}, *once]
  - [offer a1, {deb: $F/repo/p-rival1.deb}, *both]
  - [offer a1, {deb: $F/repo/p-rival1.deb, force: true}, *once]
  - [offer a1, {deb: $F/repo/p-heir1.deb}, *once]
  - [offer a1 needs1, {deb: $F/repo/p-a2.deb}, *once]
  - [offer a2, {deb: $F/repo/p-a1.deb}, *once]
  - [offer a2, {deb: $F/repo/p-a1.deb, allow_downgrade: true}, *once]
  - ["offer a1; apt-mark auto p-a; apt-mark hold p-a", {deb: $F/repo/p-a2.deb}, *once]
  - [offer, {deb: $F/repo/p-orphan1.deb}, *once]
  - [offer, {deb: $F/repo/p-orphan1.deb, force: true}, *once]
  - [offer, {deb: $F/repo/p-doomed1.deb}, *once]
  - ["", {deb: $F/repo/p-failing1.deb}, {runs: [first, again]}]
  - ["", {deb: "$F/repo/p-a1.deb,$F/repo/p-b1.deb"}]
  - ["", {deb: "file://$F/repo/p-a1.deb"}, *once]
  - [have a1, {deb: $F/repo/p-a1.deb, state: absent}, *once]
  - ["", {deb: $F/repo/p-a1.deb, state: latest}, *once]
  - ["have b1; apt-mark auto p-b", {deb: $F/repo/p-a1.deb, autoremove: true, only_upgrade: true}, *once]
  - ["echo text > a.deb", {deb: $D/a.deb}, *once]
  - [offer, {name: p-virtual}, {runs: [first, again]}]
  - [offer, {name: p-virtual=1}, *once]
  - [offer one1, {name: p-many}, *once]
  - [offer one1, {name: p-virtual, state: absent}, *once]
  - [offer, {name: [p-b, p-failing]}, {runs: [first, again]}]
  - [offer a1, {name: p-rival, fail_on_autoremove: true}, *once]
  - [offer, {name: p-soft, install_recommends: false, allow_unauthenticated: true, allow_change_held_packages: true, force: true}, *once]
  - [offer, {name: "p-a>=3"}, *once]
  - [offer a1, {name: "p-a>=1", state: latest}, *once]
  - [offer, {name: "p-[a]=1"}, *once]
  - [offer, {name: "p-[a]:*"}, *once]
  - [offer, {name: p-a=1=2}, *once]
  - [offer a1, {name: ["*", p-b], state: latest}, *once]
  - [offer a1, {name: "*", state: latest, autoremove: true, force: true, allow_downgrade: true, fail_on_autoremove: true}, *once]
  - ["", {name: "*"}, {runs: [check]}]
  - ["", {name: "*", state: absent}, {runs: [check]}]
  - [offer a1, {name: [p-a, p-b], state: latest, only_upgrade: true}, *once]
  - ["offer; printf 'Package: p-a\\nPin: version 2\\nPin-Priority: -1\\n' > /etc/apt/preferences.d/own", {name: "p-a>=2"}, *once]
  - ["offer; printf 'Package: p-a\\nPin: version *\\nPin-Priority: -1\\n' > /etc/apt/preferences.d/own", {name: p-a}, *once]
  - ["offer a1; apt-mark hold p-a", {name: p-a, state: absent}, *once]
  - ["offer a1; apt-mark hold p-a", {name: p-a, state: absent, force: true, purge: true, autoremove: true, allow_change_held_packages: true}, *both]
  - ["offer a1; apt-mark hold p-a", {upgrade: dist, default_release: "*"}, *once]
  - ["have failing1 || true", {name: p-failing, state: absent}, *once]
  - [offer pair1, {state: fixed}, *once]
  - [offer pair1, {name: p-pair, state: fixed}, *once]
  - [offer pair1, {name: p-a, state: fixed}, *once]
  - [offer pair1, {upgrade: safe}, *once]
  - [offer pair1, {autoremove: true}, *once]
  - ["have b1; apt-mark auto p-b", {autoremove: true, purge: true, force: true}]
  - ["have b1; apt-mark auto p-b", {autoremove: true, autoclean: true}, *once]
  - ["have b1; apt-mark auto p-b", {autoremove: true, clean: true, update_cache: true}, *once]
  - ["offer; cp $F/repo/p-a1.deb /var/cache/apt/archives/old_1_all.deb", {name: p-b, autoclean: true}, *once]
  - ["cp $F/repo/p-a1.deb /var/cache/apt/archives/old_1_all.deb", {autoclean: true}]
  - ["", {name: [], state: absent}, *once]
  - ["", {name: []}, *once]
  - ["offer; printf '#!/bin/sh\\nexit 0\\n' > /usr/sbin/policy-rc.d", {name: p-failing, policy_rc_d: 101}, *once]
  - ["offer; rm -r /var/lib/apt/lists", {name: p-a}, *once]
  - ["offer; for list in /var/lib/apt/lists/*fixtures*Packages*; do rm $list; echo nonsense > $list; done", {name: p-a}, *once]
  - ["echo nonsense > /etc/apt/sources.list.d/own.list", {name: hello}, *once]
  - ["echo deb file:/nowhere ./ > /etc/apt/sources.list.d/own.list", {name: hello, update_cache: true, update_cache_retries: 1, update_cache_retry_max_delay: 0}, *once]
  - ["offer; rm -f /var/lib/apt/lists/*fixtures*; touch -d @0 /var/lib/apt/periodic/update-success-stamp", {name: p-a, update_cache: false, cache_valid_time: 60}, *both]
  - ["", {update_cache: true, cache_valid_time: 360000}, *once]
  - ["offer b1; apt-mark auto p-b; fake apt-mark 'exit 1'", {name: p-b}, &fakes {runs: [first], environment: {PATH: "$D/bin:/usr/sbin:/usr/bin"}}]
  - ["fake apt-get 'exit 1'", {clean: true}, *fakes]
  - ["offer a1; fake aptitude 'shift $(($# - 1)); apt-get -y ${1#safe-}'", {upgrade: safe, force: true, fail_on_autoremove: true, allow_downgrade: true}, *fakes]
  - ["offer a1; fake aptitude 'apt-get -y dist-upgrade'", {upgrade: full}, *fakes]
documented:
  - {row: "`apt`", case: '^apt: .*"deb"', lines: '\.diff\.prepared: '}
  - {row: '`apt` with a glob and a version', case: '^apt: .*(\]=1")', leaves: 'p-a 1 install ok installed', lacks: 'p-a 2 install ok installed'}
  - {row: '`apt` with a half-configured package', case: '^apt: .*(p-failing1.deb)', lines: '^again status: (changed|failed) for ok'}
  - {row: '`apt` with a half-configured package', case: '^apt: .*(have failing1)', lacks: 'p-failing 1 install ok half-configured', lines: 'status: changed for ok'}
  - {row: '`apt` with a virtual package that has several providers, one of them installed', case: '^apt: .*(p-many)', lines: 'status: ok for failed'}
  - {row: 'an empty `dpkg_options`', case: '^apt: .*"dpkg_options": (null|"")', like: ['"dpkg_options": [^,}]+, |, "dpkg_options": [^,}]+', '']}
  - {row: '`deb822_repository` without python3-debian', case: '^apt: .*ends with .*python3-apt', leaves: 'hello \S+ install ok installed', lines: 'status: changed for failed'}
once:
  - ["", {name: hello, autoremove: true, allow_downgrade: true}, {diff: false}]
  - [offer a1, {name: p-a=1, policy_rc_d: 101}]
  - [offer, {name: p-a, policy_rc_d: 101, default_release: "*"}]
  - [offer, {name: p-many}]
  - ["offer; aside /usr/bin/apt-mark", {name: p-a}]
  - ["mkdir src; printf 'Package: p-a\\nBinary: p-a\\nVersion: 1\\nArchitecture: all\\nBuild-Depends: p-b\\n' > src/Sources; aside /etc/apt/sources.list /etc/apt/apt.conf.d/own; cp /etc/apt/sources.list.aside /etc/apt/sources.list || true; echo deb-src [trusted=yes] file:$D/src ./ >> /etc/apt/sources.list; echo 'APT::Build-Essential \"dpkg\";' > /etc/apt/apt.conf.d/own; offer", {name: p-a, state: build-dep}, {runs: [first, again]}]
  - ["aside /var/lib/dpkg/arch; dpkg --add-architecture i386; have a1", {deb: $F/repo/p-a1.deb}]
  - [have a1, {name: p-a, state: absent}, {diff: false}]
  - ["", {autoremove: true}, {diff: false}]
  - [offer a1, {upgrade: dist}, {diff: false, runs: [check]}]
  - ["program apt-get 'echo no >&2'", {clean: true}]
  - ["", {update_cache: true, lock_timeout: 1, update_cache_retries: 1}, &deploy {vars: {ansible_become: true, ansible_become_user: deploy}}]
  - ["", {name: hello, policy_rc_d: 101, lock_timeout: 0}, *deploy]
  - [&bare "aside /usr/lib/python3/dist-packages/apt", {name: hello, update_cache: false, install_recommends: false}, *both]
  - - [*bare, "program apt-get 'case $* in *python3-apt*) ln -s apt.aside /usr/lib/python3/dist-packages/apt;; *) exec /usr/bin/apt-get \"$@\";; esac'"]
    - {name: hello, install_recommends: true}
left_out:
  version: [502, 579, 586-589, 598, 1440]
  dead: [1057, 1621, 640, 1168-1171]
  race: [480, 488, 1341]
