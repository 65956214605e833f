- name: the same port on two nodes
  items: [{to: 0}, {to: 1}]
  exclusives: [{name: 80/TCP, members: [0, 1]}]
- name: the same port twice on a node
  items: [{node: 0}, {to: 0}]
  exclusives: [{name: 80/TCP, members: [0, 1]}]
  refused: "80/TCP on n1: expected one pod, got pod-0, pod-1"
- name: a port is taken over
  items: [{node: 0, to: 1}, {to: 0}]
  exclusives: [{name: 80/TCP, members: [0, 1]}]
- name: a clash of today goes on
  items: [{node: 0}, {node: 0}]
  exclusives: [{name: 80/TCP, members: [0, 1]}]
- name: a third pod comes to a clash of today
  items: [{node: 0}, {node: 0}, {to: 0}]
  exclusives: [{name: 80/TCP, members: [0, 1, 2]}]
  refused: "80/TCP on n1: expected one pod, got pod-0, pod-1, pod-2"
- name: a victim that stays keeps its port
  items: [{node: 0, must_leave: true}, {to: 0}]
  exclusives: [{name: 80/TCP, members: [0, 1]}]
  refused: "80/TCP on n1"
