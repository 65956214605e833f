- name: two moves in a row were in vain
  policy: {restAfter: 2}
  records: &two [{pod: a, ago: 9000, verdict: InVain, judgedAgo: 5400}, {pod: b, ago: 4200, verdict: InVain, judgedAgo: 600}]
  refused: rule buoyancy pauses for another 20 min, because 2 moves in a row did not help (eviction.restAfter is 2)
- name: no rule rests by default
  records: *two
- name: a move that helped ends the row
  policy: {restAfter: 2}
  records: [{pod: a, ago: 9000, verdict: InVain, judgedAgo: 5400}, {pod: h, ago: 8000, verdict: Helped, judgedAgo: 4400},
            {pod: b, ago: 4200, verdict: InVain, judgedAgo: 600}]
- name: an unknown verdict does not end the row
  policy: {restAfter: 2}
  records: [{pod: a, ago: 9000, verdict: InVain, judgedAgo: 5400}, {pod: u, ago: 8000, verdict: Unknown, judgedAgo: 4400},
            {pod: b, ago: 4200, verdict: InVain, judgedAgo: 600}]
  refused: 2 moves in a row did not help
- name: nor does it count
  policy: {restAfter: 2}
  records: [{pod: u, ago: 8000, verdict: Unknown, judgedAgo: 4400}, {pod: b, ago: 4200, verdict: InVain, judgedAgo: 600}]
- name: the rest is over
  policy: {restAfter: 1}
  records: [{pod: a, ago: 5400, verdict: InVain, judgedAgo: 1800}]
- name: the move after the rest has not helped so far
  policy: {restAfter: 1}
  records: [{pod: a, ago: 9000, verdict: InVain, judgedAgo: 5400}, {pod: t, ago: 300, verdict: Unknown, judgedAgo: 0, final: false}]
  refused: pauses for another 30 min
- name: another rule's moves were in vain
  policy: {restAfter: 1}
  records: [{pod: a, ago: 4200, verdict: InVain, judgedAgo: 600, rule: soft-slo}]
- name: yesterday's moves are forgotten
  policy: {restAfter: 2}
  records: [{pod: a, ago: 90000, verdict: InVain, judgedAgo: 86400}, {pod: b, ago: 4200, verdict: InVain, judgedAgo: 600}]
