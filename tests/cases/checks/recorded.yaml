- name: an earlier attempt may still arrive
  records: [{pod: web-0, ago: 5000, state: Intent}]
  refused: "record uid-web-0 already exists for this pod: Intent"
- name: an attempt without an answer
  records: [{pod: web-0, ago: 5000, state: Unknown}]
  refused: "record uid-web-0 already exists for this pod: Unknown"
- name: the last attempt was refused for certain
  records: [{pod: web-0, ago: 5000, state: Refused}]
- name: an observing run has reported the pod
  observing: true
  records: [{pod: web-0, ago: 5000, state: Observed}]
  refused: "its move was observed already"
- name: what an observing run reported does not bind an enforcing one
  records: [{pod: web-0, ago: 5000, state: Observed}]
- name: a record of another pod
  records: [{pod: web-7, ago: 5000}]
- name: chosen already by another rule of this cycle
  victims: [web-0]
  refused: default/web-0 was already chosen in this cycle
- name: a refused attempt does not bind an observing run either
  observing: true
  records: [{pod: web-0, ago: 5000, state: Refused}]
