prepare: |
  /usr/bin/python3 -m venv --without-pip venv; unzip -q /usr/share/python-wheels/pip-*.whl -d venv/lib/python3*/site-packages
  printf '#!%s\nimport sys\nfrom pip._internal.cli.main import main\nsys.exit(main())\n' $F/venv/bin/python > venv/bin/pip; chmod +x venv/bin/pip
  for version in 1.0 2.0; do
    info=little-$version.dist-info; mkdir -p $version/$info; echo $version > $version/little.py; : > $version/$info/RECORD
    printf 'Metadata-Version: 2.1\nName: little\nVersion: %s\n' $version > $version/$info/METADATA
    printf 'Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n' > $version/$info/WHEEL
    printf '%s,,\n' little.py $info/METADATA $info/WHEEL $info/RECORD > $version/$info/RECORD
    (cd $version; zip -qr ../little-$version-py3-none-any.whl .)
  done
  printf '[global]\nno-index = true\ndisable-pip-version-check = true\n[install]\nfind-links = %s\n' $F > venv/pip.conf; echo 'little<2' > needs.txt
reset: rm -fr $F/venv/lib/python3*/site-packages/little*
states:
  - ["", "cp -r $F/1.0/* $F/venv/lib/python3*/site-packages", "cp -r $F/2.0/* $F/venv/lib/python3*/site-packages"]
always: {virtualenv: [$F/venv]}
options: {chdir: [$F], extra_args: [--no-deps, --upgrade], umask: ["077", "0027"], virtualenv_command: [virtualenv], virtualenv_python: [python3], editable: [false]}
words: [stdout]  # has paths relative to where pip ran
ignored: [stdout_lines]
forms:
  - always: {name: [little, Little, little==1.0, "little>1,<3", [little], missing, $F/little-1.0-py3-none-any.whl]}
  - always: {name: [little], version: ["1.0", ">=2"]}
  - always: {requirements: [$F/needs.txt]}
  - always: {name: [little, little==1.0], executable: [$F/venv/bin/pip], virtualenv: []}
observe: stat -c '%n %a' $F/venv/lib/python3*/site-packages/little*
plain:
  - ["", &little {name: little, virtualenv: $F/venv}, {where: local, environment: {PIP_NO_INDEX: "1", PIP_REQUIRE_VIRTUALENV: "1"}}]
cases:
  - ["", {<<: *little, virtualenv: venv, chdir: $F}, &once {runs: [first]}]
  - ["", {<<: *little, name: ["little>0.5,<3,little[a,b]"]}, *once]
  - ["", {<<: *little, version: "1.0", state: latest}, *once]
  - ["", {<<: *little, name: [a, b], version: "1.0"}, *once]
  - ["", {<<: *little, name: little>1, version: "1.0"}, *once]
  - ["", {<<: *little, umask: nine}, *once]
  - ["", {<<: *little, name: []}, *once]
  - ["", {<<: *little, name: $F/little-1.0-py3-none-any.whl}, {runs: [check]}]
  - ["cp -r $F/1.0/* $F/venv/lib/python3*/site-packages", {<<: *little, name: little==2.0, state: absent}, {runs: [check, first]}]
  - ["", {name: little, executable: missing}, *once]
  - ["mkdir -p v/bin; : > v/bin/activate", {<<: *little, virtualenv: $D/v}, *once]
  - - &recording |
      mkdir bin; printf '%s\n' '#!/bin/sh' 'case $1 in list) exit 2;; freeze|--version) exit;; esac; echo "$* $PIP_BREAK_SYSTEM_PACKAGES ${PATH%%:*} $PWD" >> $D/calls; echo Successfully installed' > bin/pip9
      printf '%s\n' '#!/bin/sh' '[ $1 != --help ] || exit 0; echo "$*" | sed s/-p.usr.*python[0-9.]*/-pOWN/ >> $D/calls; for last; do :; done' 'mkdir -p $last/bin; : > $last/bin/activate; cp $D/bin/pip9 $last/bin/pip' > bin/virtualenv; chmod +x bin/*
    - {name: little, virtualenv: $D/v}
    - &fakes {runs: [check, first], environment: {PATH: "$D/bin:/usr/sbin:/usr/bin"}}
  - [*recording, {name: [], virtualenv: $D/v, virtualenv_site_packages: true, virtualenv_python: python9}, *fakes]
  - [*recording, {name: little, virtualenv: $D/v, virtualenv_command: "virtualenv -m venv", virtualenv_python: python9}, *fakes]
  - [*recording, {name: little, virtualenv: $D/v, virtualenv_command: /bin/false, virtualenv_site_packages: true}, *fakes]
  - [*recording, {name: [pip, "git+file:///a#egg=a"], executable: pip9, editable: true, break_system_packages: true}, {<<: *fakes, runs: [first]}]
  - [*recording, {name: setuptools, executable: pip9}, *fakes]
documented:
  - {row: 'a module fails before it runs a program, or runs another one', case: '^pip: .*(ends with .*[''"])', lines: '\.(cmd|details|key_id|keyfile|rc|std(out|err)(_lines.*)?): '}
  - {row: 'details of rare', case: '^pip: .*"name": \[\]', lines: '^\w+\.(?!changed)\w+: not there for'}
  - {row: '`pip` in check mode, for a missing extra', case: '^pip: .*"setuptools"', lines: '^check status: changed for ok'}
  - {row: '`pip` with an old virtualenv', case: '^pip: .*--no-site-packages', apart_from: '--no-site-packages |(?<=calls: size=)\d+'}
once:
  - ["", {virtualenv: $F/venv, requirements: $F/needs.txt, extra_args: --no-deps, umask: "077"}, {runs: [check, first]}]
  - [[*recording, "sed -i 's/freeze|/freeze) echo no; exit 1;; /' bin/pip9"], {name: little, executable: pip9}, {<<: *fakes, runs: [check]}]
  - [[*recording, "sed -i 's/echo Succ.*/echo Cannot uninstall requirement little, not installed >\\&2; exit 1/' bin/pip9"], {name: little, executable: pip9, state: absent, chdir: $D}, {<<: *fakes, runs: [first]}]
  - [[*recording, "sed -i 's/|| exit 0/|| exec echo --no-site-packages/' bin/virtualenv"], {name: little, virtualenv: $D/v, chdir: $D}, {<<: *fakes, runs: [first]}]
  - [[*recording, "sed -i 's/freeze|/freeze) echo -e .; exit;; /' bin/pip9"], {name: little, executable: pip9}, {<<: *fakes, runs: [check]}]
  - ["", {<<: *little, virtualenv: $D/v, virtualenv_command: /bin/false}]
left_out:
  version: [361, 508, 519-528, 694, 714-715]
