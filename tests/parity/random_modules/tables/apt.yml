where: lab
prepare: apt-get update -qq; apt-get download -qq hello; mv hello*.deb hello.deb
reset: dpkg --purge --force-all demo hello tree jq libjq1 libonig5 >/dev/null 2>&1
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
  dpkg-query -W -f '${Package} ${Version} ${Status}\n' demo hello tree 2>/dev/null; apt-mark showauto demo hello tree; cat /etc/demo.conf; ls /usr/sbin/policy-rc.d*
ignored: [cache_update_time, stdout, stdout_lines, stderr, stderr_lines]  # the host's, and apt-get's progress
documented:
  - {row: "`apt`", case: '^apt: .*"deb"', lines: '\.diff\.prepared: .* for .(Selecting|\(Reading)'}
