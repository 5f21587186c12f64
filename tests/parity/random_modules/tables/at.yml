where: lab
prepare: |  # stands in for at and atq: keeps each job in a file
  cat > at <<'END'
  #!/bin/sh
  cd $D/jobs; [ ${0##*/} != atq ] || exec ls
  case $1 in -c) cat $2;; -r) rm $2;; -f) file=$2; shift 2; cat $file > $D/job && echo "$*" >> $D/job && mv $D/job $(ls | wc -l);; *) { cat; echo "$*"; } > $D/job; mv $D/job $(ls | wc -l);; esac
  END
  chmod +x at
reset: |
  rm -f /usr/local/bin/at /usr/local/bin/atq
  jobs() { mkdir jobs; ln -s $F/at /usr/local/bin/at; ln -s $F/at /usr/local/bin/atq; }
ignored: [script_file]  # temporary
plain:
  - [jobs, &job {command: a, count: 1, units: days}]
cases:
  - [jobs, {<<: *job, unique: true}, &twice {runs: [first, again]}]
  - ["jobs; echo a > jobs/0; echo b > jobs/1", {command: a, state: absent}, *twice]
  - [jobs, {<<: *job, count: 0}, &once {runs: [first]}]
  - [jobs, {script_file: $D/missing, state: absent}, *once]
documented:
  - {row: 'a failure over a null or empty option', case: '^at: .*"command": (null|"").* and fails$', unchanged: true}
