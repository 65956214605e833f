- name: the replacement returned to the node (FC-001)
  records: [{pod: web-9, ago: 300, landing: Returned, landedOn: n1, readyAgo: 280}]
  refused: "Deployment default/web was recently evicted from this node: in cool-down for another 5 min (eviction.coolDown)"
- name: the first rest is over
  records: [{pod: web-9, ago: 600, landing: Returned, landedOn: n1}]
- name: evicted from another node
  records: [{pod: web-9, ago: 300, node: n7, landing: Returned, landedOn: n7}]
- name: two moves in a row did not help
  records: [{pod: web-8, ago: 2000, landing: TimedOut}, {pod: web-9, ago: 700, landing: Returned, landedOn: n1}]
  refused: "2 moves in a row did not help: in cool-down for another 8.3 min (eviction.coolDown)"
- name: a move that helped starts over
  records: [{pod: web-7, ago: 9000, landing: Returned, landedOn: n1}, {pod: web-8, ago: 5000, landing: Returned, landedOn: n1},
            {pod: web-9, ago: 700, landing: Moved, landedOn: n2}]
- name: it reached another node, but nothing got better there
  records: [{pod: web-8, ago: 2000, landing: Moved, landedOn: n2, before: {headroom: -0.1}, after: {headroom: -0.2}},
            {pod: web-9, ago: 700, landing: Returned, landedOn: n1}]
  refused: 2 moves in a row did not help
- name: the rest never exceeds its longest
  policy: {coolDown: {initial: 10m, factor: 100, max: 1h}}
  records: [{pod: web-8, ago: 9000, landing: TimedOut}, {pod: web-9, ago: 3000, landing: TimedOut}]
  refused: in cool-down for another 10 min (eviction.coolDown)
- name: an observed eviction counts in an observing run
  observing: true
  records: [{pod: web-9, ago: 300, state: Observed}]
  refused: would have been evicted from this node
- name: an observed eviction does not count in an enforcing run
  records: [{pod: web-9, ago: 300, state: Observed}]
