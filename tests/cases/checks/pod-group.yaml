- name: a worker whose loss makes its whole LeaderWorkerSet group anew
  pod: {owner: {kind: StatefulSet, name: llama-0}, groups: [{kind: LeaderWorkerSet, name: llama-0, singly: false}]}
  refused: "belongs to LeaderWorkerSet default/llama-0, which fails if it loses a pod"
- name: a PodGroup that is disrupted as a whole
  pod: {groups: [{kind: PodGroup, name: train}]}
  groups: [{kind: PodGroup, name: train, singly: false}]
  refused: "belongs to PodGroup default/train, which fails if it loses a pod"
- name: a PodGroup whose pods may be disrupted singly
  pod: {groups: [{kind: PodGroup, name: train}]}
  groups: [{kind: PodGroup, name: train, singly: true}]
- name: a PodGroup that could not be read
  pod: {groups: [{kind: PodGroup, name: train}]}
  refused: "belongs to PodGroup default/train, which may not survive losing a pod"
- name: two groups, of which one is disrupted as a whole
  pod: {groups: [{kind: PodGroup, name: train}, {kind: JobSet, name: train, singly: false}]}
  groups: [{kind: PodGroup, name: train, singly: true}]
  refused: "belongs to JobSet default/train"
- name: a pod that belongs to no group
