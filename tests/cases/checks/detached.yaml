- name: a pod that a surge has detached
  pod: {detached: abc}
  refused: is detached while its replacement starts
- name: the sibling of a detached pod
  others: [{name: web-1, detached: abc}]
