- name: a pod joins its match
  items: [{to: 0}, {node: 0}]
  attractions: [{name: cache, carriers: [0], matching: [1], domains: [0, 1]}]
- name: a pod goes elsewhere than its match
  items: [{to: 1}, {node: 0}]
  attractions: [{name: cache, carriers: [0], matching: [1], domains: [0, 1]}]
  refused: "cache: pod-0: expected a matching pod that can be bound first, got none in the topology domain of n2"
- name: a match that cannot be moved
  items: [{to: 1}]
  attractions: [{name: cache, carriers: [0], matching: [], domains: [0, 1], fixed: [1]}]
- name: a match in the same zone
  items: [{to: 1}, {node: 0}]
  attractions: [{name: cache, carriers: [0], matching: [1], domains: [0, 0]}]
- name: a node without the key
  items: [{to: 0}, {node: 0}]
  attractions: [{name: cache, carriers: [0], matching: [1], domains: [-1, 1]}]
  refused: "cache: pod-0"
- name: the match comes too
  items: [{to: 1}, {to: 1}]
  attractions: [{name: cache, carriers: [0], matching: [1], domains: [0, 1]}]
- name: the match leaves as the pod comes
  items: [{to: 0}, {node: 0, to: 1}]
  attractions: [{name: cache, carriers: [0], matching: [1], domains: [0, 1]}]
  refused: "cache: pod-0"
- name: a running pod stays without its match
  items: [{node: 0}, {node: 0, to: 1}, {to: 0}]
  attractions: [{name: cache, carriers: [0], matching: [1], domains: [0, 1]}]
- name: two pods that wait for each other
  items: [{to: 0}, {to: 0}]
  attractions:
    - {name: left, carriers: [0], matching: [1], domains: [0, 1]}
    - {name: right, carriers: [1], matching: [0], domains: [0, 1]}
  refused: "left: pod-0: expected a matching pod that can be bound first, got none in the topology domain of n1"
- name: a chain of pods that need the one before
  items: [{to: 0}, {to: 0}, {node: 0}]
  attractions:
    - {name: left, carriers: [0], matching: [1], domains: [0, 1]}
    - {name: right, carriers: [1], matching: [2], domains: [0, 1]}
- name: the first of a group that matches itself
  items: [{to: 0}, {to: 0}]
  attractions: [{name: group, carriers: [0, 1], matching: [0, 1], domains: [0, 1], first_exempt: true}]
- name: a group that is not exempt
  items: [{to: 0}, {to: 0}]
  attractions: [{name: group, carriers: [0, 1], matching: [0, 1], domains: [0, 1]}]
  refused: "group: pod-0"
- name: the exempt first needs the key too
  items: [{to: 0}]
  attractions: [{name: group, carriers: [0], matching: [0], domains: [-1, 1], first_exempt: true}]
  refused: "group: pod-0"
- name: a group torn apart
  items: [{to: 0}, {to: 1}]
  attractions: [{name: group, carriers: [0, 1], matching: [0, 1], domains: [0, 1], first_exempt: true}]
  refused: "group: pod-1"
- name: a group follows those that stay
  items: [{node: 0}, {to: 1}, {to: 1}]
  attractions: [{name: group, carriers: [0, 1, 2], matching: [0, 1, 2], domains: [0, 1], first_exempt: true}]
  refused: "group: pod-1"
- name: no first one where a match is fixed
  items: [{to: 1}]
  attractions: [{name: group, carriers: [0], matching: [0], domains: [0, 1], fixed: [0], first_exempt: true}]
  refused: "group: pod-0"
