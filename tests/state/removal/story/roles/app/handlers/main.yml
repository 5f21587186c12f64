- name: Restart demo
  service: {name: demo, state: restarted}
