- set_fact: {heard: "{{ heard | default([]) + [user] }}"}
  listen: topic
