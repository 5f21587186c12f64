# What `make demo` runs: everything happens in the login directory of each host, no root needed.
- name: Prepare every host
  hosts: all
  vars:
    site_root: "{{ ansible_facts.env.HOME }}/site"
  pre_tasks:
    - name: Say where we are
      ansible.builtin.debug:
        msg: "{{ inventory_hostname }} runs Python {{ ansible_facts.python_version }} in {{ ansible_facts.env.HOME }}"

  roles:
    - role: web
      web_title: Hello from pyplay

  tasks:
    - name: Keep one setting in a file that others edit, too
      ansible.builtin.lineinfile:
        path: "{{ site_root }}/limits.conf"
        regexp: ^max_clients=
        line: max_clients={{ max_clients }}
        create: true
        mode: "0644"

    - name: Measure the page with a module written in Python (library/page_size.py)
      page_size:
        path: "{{ site_root }}/index.html"
      register: page
      when: not ansible_check_mode  # on a fresh host, a check has written no page to measure

    - name: Keep a counter file with a module written in shell (library/ensure_line.sh)
      ensure_line:
        path: "{{ site_root }}/visitors"
        line: nobody yet

    - name: The page is small
      ansible.builtin.assert:
        that: page.size < 10_000
        quiet: true
      when: page is not skipped

- name: Compare notes
  hosts: all
  gather_facts: false
  tasks:
    - name: Every host knows the others
      ansible.builtin.copy:
        dest: "{{ ansible_facts.env.HOME }}/site/peers.txt"
        content: |
          {% for host in groups.all %}
          {{ host }} {{ hostvars[host].ansible_host | default(host) }}:{{ hostvars[host].ansible_port | default(22) }}
          {% endfor %}
        mode: "0644"
