- name: one pod in each zone
  items: [{node: 0}, {to: 1}]
  spreads: [{name: zones, carriers: [0, 1], counted: [0, 1], domains: [0, 1], least_over: [0, 1], max_skew: 1}]
- name: two pods in one zone and none in the other
  items: [{node: 0}, {to: 0}]
  spreads: [{name: zones, carriers: [0, 1], counted: [0, 1], domains: [0, 1], least_over: [0, 1], max_skew: 1}]
  refused: "zones: matching pods in topology domain 0 after placing pod-1: expected at most 1, got 2"
- name: a wider skew
  items: [{node: 0}, {to: 0}]
  spreads: [{name: zones, carriers: [0, 1], counted: [0, 1], domains: [0, 1], least_over: [0, 1], max_skew: 2}]
- name: fixed pods count
  items: [{to: 0}]
  spreads: [{name: zones, carriers: [0], counted: [0], domains: [0, 1], least_over: [0, 1], max_skew: 1, fixed: [[0, 1]]}]
  refused: "zones: matching pods in topology domain 0 after placing pod-0: expected at most 1, got 2"
- name: fixed pods in the other zone count too
  items: [{to: 0}]
  spreads: [{name: zones, carriers: [0], counted: [0], domains: [0, 1], least_over: [0, 1], max_skew: 1, fixed: [[0, 1], [1, 1]]}]
- name: a zone that does not count for the least
  items: [{node: 0}, {to: 0}]
  spreads: [{name: zones, carriers: [0, 1], counted: [0, 1], domains: [0, 1], least_over: [0], max_skew: 1}]
- name: fewer zones than asked for
  items: [{node: 0}, {to: 1}, {to: 0}]
  spreads: [{name: zones, carriers: [0, 1, 2], counted: [0, 1, 2], domains: [0, 1], least_over: [0, 1], max_skew: 1, min_domains: 3}]
  refused: "zones: matching pods in topology domain 0 after placing pod-2: expected at most 1, got 2"
- name: a node without the key
  items: [{to: 1}]
  spreads: [{name: zones, carriers: [0], counted: [0], domains: [0, -1], least_over: [0], max_skew: 1}]
  refused: "zones: pod-0: expected a node with the topology key, got a node without it"
- name: a skew of today stays
  items: [{node: 0}, {node: 0}, {node: 0}]
  spreads: [{name: zones, carriers: [0, 1, 2], counted: [0, 1, 2], domains: [0, 1], least_over: [0, 1], max_skew: 1}]
- name: a skew of today is mended
  items: [{node: 0}, {node: 0}, {node: 0}, {to: 1}]
  spreads: [{name: zones, carriers: [0, 1, 2, 3], counted: [0, 1, 2, 3], domains: [0, 1], least_over: [0, 1], max_skew: 1}]
- name: nobody comes to the too full zone of today
  items: [{node: 0}, {node: 0}, {node: 0, to: 1}, {to: 0}]
  spreads: [{name: zones, carriers: [0, 1, 2, 3], counted: [0, 1, 2, 3], domains: [0, 1], least_over: [0, 1], max_skew: 1}]
  refused: "zones: matching pods in topology domain 0 after placing pod-3: expected at most 2, got 3"
- name: a counted pod without the term goes where it likes
  items: [{node: 0}, {to: 0}]
  spreads: [{name: zones, carriers: [0], counted: [0, 1], domains: [0, 1], least_over: [0, 1], max_skew: 1}]
- name: no domain at all
  items: [{to: 0}]
  spreads: [{name: zones, carriers: [0], counted: [0], domains: [0, 1], least_over: [], max_skew: 1}]
