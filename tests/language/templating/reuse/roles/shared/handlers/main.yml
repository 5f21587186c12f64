- name: note the user
  set_fact: {noted: "{{ noted | default([]) + [user] }}"}
  listen: topic
