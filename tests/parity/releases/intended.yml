# The differences that each release has on purpose. An entry counts only in a comparison that spans its release.
# `reason` says why, and the changelog must cover it. `random_modules/excuses.py` describes the other keys; here, the old release is the oracle.
# For a project or an apply, `case` is searched in the project's files, and `lines` in each difference.
0.8.0:
  - reason: A looping block with an include shows the number of an item, since an included task may have no_log.
    case: include_(tasks|role)
    lines: '^\w+\.status\.\S+: .(.*)\(item=#\d+\)(.*). for .\1\(item=.*\)\2.$'
  - reason: blockinfile makes no directory for a block that is to be absent.
    case: '^blockinfile: (?=.*"create": (true|"yes"))(?=.*"absent")'
    lacks: '\./n: directory 755 root:root'
  - reason: blockinfile keeps the lines between a closing marker and a later opening one, as if that closing marker were other text.
    case: '^blockinfile: .*printf .# END ANSIBLE MANAGED BLOCK\\+na'
    like: ['# END ANSIBLE MANAGED BLOCK(?=\\\\na)', '# FIN ANSIBLE MANAGED BLOCK']
    apart_from: END|FIN
  - reason: replace keeps CRLF. The lines are the same, but for one CR before each LF.
    case: '^replace: .*\\r'
    apart_from: '\r(?=\n)|\^M$|(?<=size=)\d+'
  - reason: synchronize with link_dest reports a change if it creates a link.
    case: '^synchronize: .*"link_dest"'
    lines: 'status: changed for ok .*\\n(hf|cd|>f)'
  - reason: synchronize with link_dest reports no change if rsync lists none.
    case: '^synchronize: .*"link_dest"'
    lines: 'status: ok for changed (?!.*\\n(hf|cd|>f|\*deleting))'
  - reason: yum_repository leaves the other sections alone.
    case: '^yum_repository: .*name=O\\'
    leaves: '\./epel\.repo:\d:name=O'
    has: '\./epel\.repo: size=\d+'
    lacks: '\./epel\.repo:( size=\d+|\d:name = O)'
0.9.0:
  - reason: replace writes exactly the line endings that a task spells out. 0.8.0 added a CR to each, and to a file in each run.
    case: '^replace: .*"(regexp|replace)": "[^"]*\\(r|015)'
    apart_from: '\r+(?=\n)|(\^M)+$|(?<=size=)\d+|(?<=time=)\w+'
    lines: 'status: ok for changed'
  - reason: The same. With a pattern that matches between CR and LF, the extra CR of 0.8.0 became an empty line in the next run.
    case: '^replace: .*"regexp": "\$", "replace": "[^"]*\\(r|015)'
    has: '\./t:\d+:(|\[\w\]|\w=\d)'
    lacks: '\./t:\d+:(|\[\w\]|\w=\d)'
    lines: '^again\.(diff|msg)'
0.10.0:
  - reason: A plan hides the digest of a line in a private file, so the same work has another name.
    case: lineinfile
    lines: '^only the new plan has .*#line:\(hidden\)$'
0.12.0:
  - reason: Without local_follow, the copy of a remote directory skips the links that an existing directory lacks.
    case: '^copy: (?!.*"local_follow").*"remote_src": true.*ln -s'
    lacks: '\./t/l[df]: l .*'
  - reason: With local_follow, the copy of a linked file gets the default mode.
    case: '^copy: (?=.*"local_follow": true).*"remote_src": true.*ln -s'
    has: '\./t/lf: f 644 .*'
    lacks: '\./t/lf: f 750 .*'
  - reason: Without chdir, pip runs in /tmp.
    case: '^pip: (?!.*"chdir")'
    has: '\./calls:( size=\d+|\d+:.* /tmp)'
    lacks: '\./calls:( size=\d+|\d+:.* \$PKI/project)'
