- name: a pod comes to a node of its own
  eligibility: [[1]]
  items: [{to: 1}]
- name: a pod comes to a node it may not run on
  eligibility: [[1]]
  items: [{to: 0}]
  refused: "pod-0: expected an eligible node (1 in total), got n1"
- name: a pod stays on a node it may no longer run on
  eligibility: [[1]]
  items: [{node: 0}]
- name: nobody comes to a congested node
  sites: [{accepts: false}, {}]
  items: [{to: 0}]
  refused: "pod-0: expected a node that accepts pods, got n1"
- name: pods of a congested node may stay
  sites: [{accepts: false}, {}]
  items: [{node: 0}]
- name: a victim that must leave goes
  items: [{node: 0, to: 1, must_leave: true}]
- name: a victim that must leave stays for want of a place
  items: [{node: 0, must_leave: true}]
- name: a victim that must leave is told to stay
  items: [{node: 0, to: 0, must_leave: true}]
  refused: "pod-0: expected a node other than its current one, got n1"
