- assert: {that: site_names | length > 0, quiet: true}
- set_fact: {site_domain: "{{ inventory_hostname | qualified }}"}
- file: {path: "{{ work }}/www/{{ item }}", state: directory, mode: "0755"}
  loop: "{{ site_names }}"
- template: {src: site.conf.j2, dest: "{{ work }}/etc/sites/{{ item }}.conf", mode: "0644"}
  loop: "{{ site_names }}"
  notify: Reload
- copy: {src: robots.txt, dest: "{{ work }}/www/robots.txt", mode: "0644"}
- file: {path: "{{ work }}/www/default", src: "{{ site_names[0] }}", state: link}
- copy: {content: "Back soon.\n", dest: "{{ work }}/www/maintenance.html", mode: "0644"}
  when: base_maintenance.stat.exists
- command: "grep -r listen {{ work }}/etc/sites"
  changed_when: false
