- name: a gang that starts whole
  items: [{to: 0}, {to: 1}, {to: 1}]
  gangs: [{name: train, members: [0, 1, 2], least: 3}]
- name: as many as it needs
  items: [{to: 0}, {to: 1}, {to: null}]
  gangs: [{name: train, members: [0, 1, 2], least: 2}]
- name: a gang that waits
  items: [{to: null}, {to: null}, {to: 1}]
  gangs: [{name: train, members: [0, 1], least: 2}]
- name: one of three
  items: [{to: 0}, {to: null}, {to: null}]
  gangs: [{name: train, members: [0, 1, 2], least: 2}]
  refused: "train: expected 0 or at least 2 placed pods, got 1"
