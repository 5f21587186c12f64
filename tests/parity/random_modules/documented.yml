# The differences from ansible-core that the manual lists. excuses.py describes the keys.
# `row` is the beginning of a row in the manual.
# Entries for one module are in its table.
- {row: "`lineinfile`, `blockinfile` or `replace` on a file that", case: "^(lineinfile|blockinfile|replace): .*codec can't decode", like: ['\\\\351', 'Q'], apart_from: 'M-i|\\xe9|Q'}
- {row: "in check mode, a task needs something", case: '', lines: '^check status: (ok|changed|skipped) for failed .*earlier tasks may create it'}
- {row: "`--diff` for a link with `mode`", case: '^(line|block)infile: .*ln -s', lines: 'diff\[1\]\.\w+(\.mode: not there|: not there for \{.mode.: .\d+.\})'}
- {row: "the file attributes", case: '"attr(ibutes)?": "\+', lines: '^again status: ok for changed'}
- {row: "`copy` or `template` over a link", case: '^(copy|template): .*ln -s \w+ t".*failed to validate', unchanged: true, lines: '^again(\.diff\[0\]\.before| status: failed for ok)'}
- {row: "a failure over a null or empty option", case: '": (null|""|\[\]|\{\})[,}].* and fails$', lines: '^first\.(?!changed:)'}
- {row: "an unknown or empty `owner`", case: '"(owner|group)": "".*failed to look up.* and fails$', unchanged: true}
- {row: "a [null option]", case: '": null[,}].* and fails$', like: ['"\w+": null, |(, )?"\w+": null', ''], unchanged: true}
- {row: "a [null option]", case: '^blockinfile: .*"marker": null', like: ['"\w+": null, |(, )?"\w+": null', '']}
- {row: "a [null option]", case: '^reboot: .*"msg": null', leaves: '\./calls:1:shutdown -r 0 Reboot initiated by pyplay', has: '\./calls: size=41', lacks: '\./calls:( size=19|1:shutdown -r 0 None)'}
- {row: "a null option next to one that excludes it", case: '": null.*mutually exclusive.* and fails$', like: ['"\w+": null, |(, )?"\w+": null', '']}
- {row: "a command exits without reading", case: '^(command|shell): (?!.*"executable").*"stdin".*Error executing command', lines: 'status: (ok|changed) for failed'}
