# Each entry excuses the differences that match `lines`, in the cases that match `case`. Both are regular expressions.
# `case` is matched against "MODULE: OPTIONS after STATE ends with ANSIBLE-CORE'S MESSAGES", which " and fails" may follow.
# `row` is the beginning of a row in the manual.
# Entries for one module are in its table.
- {row: "`lineinfile`, `blockinfile` or `replace` on a file that", case: "^(lineinfile|blockinfile|replace): .*codec can't decode", lines: ''}
- {row: "in check mode, a task needs something", case: '', lines: '^check status: \w+ for failed .*earlier tasks may create it'}
- {row: "`--diff` for a link with `mode`", case: '^(line|block)infile: .*ln -s', lines: 'diff\[1\]\.\w+(\.mode: not there|: not there for \{.mode.: .\d+.\})'}
- {row: "the file attributes", case: '"attr(ibutes)?": "\+', lines: '^again status: ok for changed'}
- {row: "`copy` or `template` over a link", case: '^(copy|template): .*ln -s \w+ t".*failed to validate', lines: '^(first|again) host: \[.\./t: l .* for .*size=0|^again(\.diff\[0\]\.before| status: failed for ok)'}
- {row: "a failure over a null or empty option", case: '": (null|""|\[\]|\{\})[,}].* and fails$', lines: '^first\.'}
- {row: "an unknown or empty `owner`", case: '"(owner|group)": "".*failed to look up.* and fails$', lines: '^first host: '}
- {row: "a [null option]", case: '": null[,}].* and fails$', lines: 'status: \w+ for failed .*is null, so it|host: '}
- {row: "a [null option]", case: '^(blockinfile|reboot): .*"(marker|msg)": null', lines: 'host: |diff'}
- {row: "a null option next to one that excludes it", case: '": null.*mutually exclusive.* and fails$', lines: 'status: \w+ for failed|host: '}
- {row: "a command exits without reading", case: '^(command|shell): (?!.*"executable").*"stdin".*Error executing command', lines: 'status: \w+ for failed'}
