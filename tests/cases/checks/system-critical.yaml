- name: a system priority class
  pod: {priorityClass: system-node-critical, priority: 2000001000}
  refused: priority class system-node-critical
- name: a priority of the reserved range without a known class
  pod: {priority: 2000000000}
  refused: priority 2000000000 is system-critical (2000000000 or more)
- name: the highest priority that users may give
  pod: {priority: 1000000000}
