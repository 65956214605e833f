- name: a large pod for two small ones of its tier
  items: [{node: 0, to: null, requests: [500, 500, 1]}, {to: 0, requests: [200, 200, 1]}, {to: 0, requests: [200, 200, 1]}]
  options: {evict_for_count: true}
  refused: "the cluster: expected at least 25.0000% usage unless more pods of a higher tier are placed, got 20.0000%"
- name: a small pod for two larger ones
  items: [{node: 0, to: null}, {to: 0, requests: [200, 200, 1]}, {to: 0}]
  options: {evict_for_count: true}
- name: a large pod for a small more important one
  items: [{node: 0, to: null, requests: [500, 500, 1], tier: 1}, {to: 0, requests: [200, 200, 1]}]
- name: a gain below the tier that loses
  items:
    - {node: 0, to: null, requests: [500, 500, 1], tier: 0}
    - {to: 0, tier: 0}
    - {to: 0, tier: 0}
    - {to: 0, tier: 1}
  options: {evict_for_count: true}
  refused: "the cluster: expected at least 25.0000% usage unless more pods of a higher tier are placed, got 15.0000%"
- name: a smaller share of memory where CPU is what counts
  items: [{node: 0, to: null, requests: [200, 300, 1]}, {to: 0, requests: [200, 100, 1]}, {to: 0, requests: [200, 100, 1]}]
  options: {evict_for_count: true}
