where: lab
present:
  - dpkg_selections: {name: tzdata, selection: hold}
  - dpkg_selections: {name: zip, selection: deinstall}
absent:
  - dpkg_selections: {name: tzdata, selection: install}
  - dpkg_selections: {name: zip, selection: install}
errors:
  - dpkg_selections: {name: no-such-package, selection: hold}
  - dpkg_selections: {name: tzdata, selection: "{{ 'kept' }}"}
ignored:
  - diff  # ansible-core has none: docs/reference/differences.md
