- name: a pod that is going already
  pod: {terminating: true}
  refused: default/web-0 is already terminating
- name: a pod that stays
