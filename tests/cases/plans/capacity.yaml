- name: a node filled to the last byte
  items: [{to: 0, requests: [1000, 1000, 1]}]
- name: a node one byte over
  items: [{to: 0, requests: [1, 1001, 1]}]
  refused: "memory of n1: expected at most 1000, got 1001"
- name: two pods that fit only alone
  items: [{node: 0, requests: [600, 1, 1]}, {to: 0, requests: [401, 1, 1]}]
  refused: "cpu of n1: expected at most 1000, got 1001"
- name: a pod goes where another one has left
  items: [{node: 0, to: 1, requests: [600, 1, 1]}, {to: 0, requests: [401, 1, 1]}]
- name: two pods change places
  sites: [{room: [600, 600, 10]}, {room: [700, 700, 10]}]
  items: [{node: 0, to: 1, requests: [600, 1, 1]}, {node: 1, to: 0, requests: [500, 1, 1]}, {to: 1, requests: [100, 1, 1]}]
- name: a pod too many by number
  sites: [{room: [1000, 1000, 1]}, {}]
  items: [{node: 0}, {to: 0}]
  refused: "pods of n1: expected at most 1, got 2"
- name: a node that shrank keeps what it holds
  sites: [{room: [50, 1000, 10]}, {}]
  items: [{node: 0}]
- name: nobody comes to a node that shrank
  sites: [{room: [50, 1000, 10]}, {}]
  items: [{node: 0}, {to: 0, requests: [0, 0, 1]}]
  refused: "pod-1: expected a node that is not overcommitted, got n1"
- name: nobody comes to a node whose fixed pods fill more than it has
  sites: [{room: [-10, 1000, 10], allocatable: [1000, 1000, 10]}, {}]
  items: [{to: 0, requests: [0, 10, 1]}]
  refused: "pod-0: expected a node that is not overcommitted, got n1"
- name: the room of a victim is not given to others
  items: [{node: 0, to: 1, must_leave: true, requests: [600, 1, 1]}, {to: 0, requests: [600, 1, 1]}]
  refused: "cpu of n1: expected at most 1000, got 1200"
- name: a victim that stays keeps its room
  items: [{node: 0, must_leave: true, requests: [600, 1, 1]}, {to: 0, requests: [600, 1, 1]}]
  refused: "cpu of n1: expected at most 1000, got 1200"
- name: amounts beyond 64 bits
  sites: [{room: [100000000000000000000, 1, 1]}, {}]
  items: [{to: 0, requests: [100000000000000000001, 1, 1]}]
  refused: "cpu of n1: expected at most 100000000000000000000, got 100000000000000000001"
