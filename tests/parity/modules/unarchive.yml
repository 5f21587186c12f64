prepare:
  - file: {path: "{{ d }}/{{ item }}", state: directory}
    loop: [a, b, c, e, s]
  - copy: {src: packed.tar, dest: "{{ d }}/p.tar"}
present:
  - unarchive: {src: packed.tar, dest: "{{ d }}/a", owner: nobody}
    when: not checking  # ansible-core cannot tell what it would do
  - unarchive: {src: packed.tar.xz, dest: "{{ d }}/b", list_files: true, mode: "u=rwX,go=", exclude: ["*op"]}
    when: not checking  # as above
  - unarchive: {src: "{{ d }}/p.tar", dest: "{{ d }}/c", remote_src: true, creates: "{{ d }}/c/nope", include: [dir/leaf], keep_newer: true}
    when: not checking  # as above
  - unarchive: {src: packed.zip, dest: "{{ d }}/e", list_files: true}
  - unarchive: {src: packed.zip, dest: "{{ d }}/e", creates: "{{ d }}/a"}
  - unarchive: {src: packed.tar, dest: "{{ d }}/s", owner: nobody, list_files: true, extra_opts: [--strip-components=1]}
    when: not checking  # as above
errors:
  - unarchive: {src: nope.tgz, dest: "{{ d }}/a"}
  - unarchive: {src: plain, dest: "{{ d }}/a"}
  - unarchive: {src: packed.tar, dest: "{{ d }}/nope"}
ignored:
  - cmd  # names a temporary file, or is unzip, which is not needed here
  - out  # what unzip tells
