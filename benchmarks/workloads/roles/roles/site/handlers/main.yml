- name: Reload
  command: "touch {{ work }}/log/reloaded"
