- name: refused half a minute ago
  records: [{pod: web-0, ago: 30, state: Refused}]
  refused: its eviction was refused once; retrying in 30 s
- name: refused a minute ago
  records: [{pod: web-0, ago: 60, state: Refused}]
- name: each refusal doubles the rest
  records: [{pod: web-0, ago: 900, state: Refused}, {pod: web-0, ago: 600, state: Refused}, {pod: web-0, ago: 200, state: Refused}]
  refused: its eviction was refused 3 times; retrying in 40 s
- name: the rest after three refusals is over
  records: [{pod: web-0, ago: 900, state: Refused}, {pod: web-0, ago: 600, state: Refused}, {pod: web-0, ago: 240, state: Refused}]
- name: the rest never grows beyond the longest cool-down
  policy: {coolDown: {initial: 10s, max: 20s}}
  records: [{pod: web-0, ago: 900, state: Refused}, {pod: web-0, ago: 20, state: Refused}]
- name: another pod was refused
  records: [{pod: web-7, ago: 1, state: Refused}]
- name: never refused
