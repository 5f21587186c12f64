# Each entry excuses the differences that match `lines`, in the cases that match `case`. Both are regular expressions.
# `case` is matched against "MODULE: OPTIONS after STATE ends with ANSIBLE-CORE'S MESSAGES".
# `row` is the beginning of a row in the manual.
- {row: "`copy` with `content`", case: '^copy: .*"content"', lines: '\.src: not there|after_header'}
- {row: "`lineinfile`, `blockinfile` or `replace` on a file that", case: "^(lineinfile|blockinfile|replace): .*codec can't decode", lines: ''}
- {row: "`known_hosts` with `state: absent`", case: '^known_hosts: .*absent', lines: '\.diff\.after: |host: \[\] for \[(''\./t\.old[^'']*''(, )?)+\]$'}
- {row: "`copy` with `remote_src` and `decrypt`", case: '^copy: .*Unsupported parameters.*module: decrypt', lines: ''}
- {row: "`uri` downloads the same content", case: '^uri: .*"dest"', lines: '^again status: ok for changed'}
- {row: "`sysctl` with `ignoreerrors`", case: '^sysctl: (?=.*unknown)(?=.*"ignoreerrors": (true|"yes"))', lines: 'status: ok for changed'}
- {row: "in check mode, a task needs something", case: '', lines: '^check status: \w+ for failed .*earlier tasks may create it'}
- {row: "`at`, or `unarchive` of a tar file, in check mode", case: '^unarchive: ', lines: '^check status: \w+ for skipped'}
- {row: "`file` on a broken link", case: '^file: .*nowhere', lines: '^\w+\.(gid|group|mode|owner|size|state|uid): .* for nothing'}
- {row: "`--diff` for a new directory", case: '^file: .*"state": "directory"', lines: '^first\.diff\.\w+\.(owner|group|mode|attributes): not there'}
- {row: "`--diff` for a link with `mode`", case: '^(line|block)infile: .*ln -s', lines: 'diff\[1\]\.\w+(\.mode: not there|: not there for \{.mode.: .\d+.\})'}
- {row: "`file` sets times", case: '^file: .*(ln -s nowhere t.*No such file|(?=.*(_time|touch))(?=.*"follow": (false|"no")).*(ln -s \w+ t"|"state": "link"))', lines: 'status: \w+ for failed|time'}
- {row: "`blockinfile` creates a file", case: '^blockinfile: .*\(\?m\).*bytes-like object, got .NoneType', lines: ''}
- {row: "`apt`", case: '^apt: .*"deb"', lines: '\.diff\.prepared: .* for .(Selecting|\(Reading)'}
- {row: "`newline_sequence` for a template", case: '^template: .*undefined\.j2.*"variable_start_string".*"newline_sequence": "\\+r', lines: 'checksum|md5sum|size|diff|host: '}
- {row: "`--diff` for a link with `mode`", case: '^file: (?=.*"follow": (false|"no")).*(ln -s \w+ t"|"state": "link")', lines: '^\w+\.diff\.(before\.mode: not there for .0777|after\.mode: not there)'}
- {row: "`--diff` for content that is not UTF-8", case: '^template: .*latin-1', lines: '\.diff\[0\]\.\w+: .*\\xe9.* for .*\\udce9'}
- {row: "the file attributes", case: '"attr(ibutes)?": "\+', lines: '^again status: ok for changed'}
- {row: "`acl` with `recursive`", case: '^acl: (?=.*"recurs(e|ive)": (true|"yes")).*mkdir t', lines: '^(check|first) status: changed for ok|^(first|again) host: |^again\.acl'}
- {row: "`authorized_key` after a last line", case: '^authorized_key: .*broken line', lines: ' for .*broken line[a-z]|^again (status: ok for changed|host: .*broken line.* for )'}
- {row: "`copy` or `template` over a link", case: '^(copy|template): .*ln -s \w+ t".*failed to validate', lines: '^(first|again) host: \[.\./t: l .* for .*size=0|^again(\.diff\[0\]\.before| status: failed for ok)'}
- {row: "`git` with `depth`, `refspec` and a tag", case: '^git: (?=.*"depth")(?=.*"refspec").*Failed to checkout v\d', lines: '^(first|again) (status: \w+ for failed|host: )'}
- {row: "`git` in check mode, with a changed `repo`", case: '^git: .*git clone -q file://\$F/mirror', lines: '^check host: \[.origin\\t\S+mirror|^first(\.remote_url_changed: True for False| status: changed for ok)'}
- {row: "`unarchive` of a zip with `extra_opts", case: '^unarchive: .*"-j".*accessing exploded file', lines: '^(first|again) (status: \w+ for failed|host: )'}
- {row: "`copy` of a remote directory with `backup`", case: '^copy: (?=.*"remote_src": true)(?=.*"backup").*/tree', lines: 'host: \[(''\./t/\w+MADE[^'']*''(, )?)+\] for \[\]$'}
- {row: "`git` with `depth` and a tag", case: '^git: (?=.*"depth")(?=.*"version": "v\d").*NoneType. object has no attribute .startswith', lines: '^again status: ok for failed'}
- {row: "`file` makes several directories", case: '^file: (?=.*"state": "directory").*updating modification or access time.*No such file', lines: '^(first|again)'}
