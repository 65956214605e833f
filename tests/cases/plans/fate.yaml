- name: everybody has one place or none
  items: [{node: 0}, {to: 1}, {to: null}]
- name: a place is missing
  items: [{node: 0}, {node: 1}]
  assignment: [0]
  refused: "assignment: expected one entry per pod (2), got 1"
- name: a node that does not exist
  items: [{to: 2}]
  refused: "pod-0: expected null or a node index from 0 to 1, got 2"
- name: a negative node
  items: [{to: -1}]
  refused: "pod-0: expected null or a node index from 0 to 1, got -1"
- name: a number that is no whole one
  items: [{to: 1.0}]
  refused: "pod-0: expected null or a node index from 0 to 1, got 1.0"
- name: a truth instead of a number
  items: [{to: true}]
  refused: "pod-0: expected null or a node index from 0 to 1, got True"
