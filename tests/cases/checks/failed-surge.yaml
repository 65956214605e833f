- name: a replacement landed badly
  records: [{ago: 100, state: Refused, surge: &failed {phase: Undone, cause: bad-node}}]
  refused: "was undone: bad-node; in cool-down for another 500 s"
  scope: workload
- name: the cool-down has passed
  records: [{ago: 601, state: Refused, surge: *failed}]
- name: it doubles with the second failure
  records: [{pod: a, ago: 2000, state: Refused, surge: *failed}, {ago: 700, state: Refused, surge: *failed}]
  refused: another 500 s
  scope: workload
- name: an eviction in between starts it anew
  records: [{pod: a, ago: 2000, state: Refused, surge: *failed}, {pod: b, ago: 900}, {ago: 700, state: Refused, surge: *failed}]
- name: a pause is no failure
  records: [{ago: 100, state: Refused, surge: {phase: Undone, cause: halted}}]
