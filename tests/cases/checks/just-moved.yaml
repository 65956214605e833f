- name: moved here two minutes ago (FC-012)
  records: [{pod: old, node: n2, ago: 120, landing: Moved, replacement: web-0, landedOn: n1, readyAgo: 100}]
  refused: moved here by one move, in cool-down for another 8.3 min
- name: the third move in a row gives four times the rest (FC-012)
  records: [{pod: a, node: n2, ago: 5000, landing: Moved, replacement: b, landedOn: n3},
            {pod: b, node: n3, ago: 3600, landing: Moved, replacement: c, landedOn: n2},
            {pod: c, node: n2, ago: 1200, landing: Moved, replacement: web-0, landedOn: n1, readyAgo: 1200}]
  refused: moved here by 3 moves in a row, in cool-down for another 20 min
- name: it has rested
  records: [{pod: old, node: n2, ago: 700, landing: Moved, replacement: web-0, landedOn: n1, readyAgo: 600}]
- name: another replica came by a move
  records: [{pod: old, node: n2, ago: 120, landing: Moved, replacement: web-1, landedOn: n2, readyAgo: 100}]
- name: records that run in a circle are read to their end
  records: [{pod: web-0, node: n2, ago: 50000, landing: Moved, replacement: web-0, landedOn: n1}]
