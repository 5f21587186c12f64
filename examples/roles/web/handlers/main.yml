- name: Publish the site
  ansible.builtin.command:
    argv: [cp, "{{ site_root }}/index.html", "{{ site_root }}/published.html"]
