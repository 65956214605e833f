- name: a label has been gone for half a minute
  rules: {nodeAffinity: {}}
  candidate: {rule: nodeAffinity}
  misplaced: 30
  refused: "misplaced for 30 s, eviction.misplacedFor is 3 min"
- name: it has been gone for three minutes
  rules: {nodeAffinity: {}}
  candidate: {rule: nodeAffinity}
  misplaced: 180
- name: a shorter minPodAge shortens the default
  rules: {nodeTaints: {}}
  candidate: {rule: nodeTaints}
  policy: {minPodAge: 20}
  misplaced: 20
- name: but not a wait that is set
  rules: {preferNoSchedule: {}}
  candidate: {rule: preferNoSchedule}
  policy: {minPodAge: 20, misplacedFor: 600}
  misplaced: 300
  refused: "eviction.misplacedFor is 10 min"
- name: a node condition has a wait of its own
  rules: {nodeConditions: {conditions: [{type: KernelDeadlock}]}}
  candidate: {rule: nodeConditions}
  misplaced: 0
- name: a snapshot has no past
  rules: {nodeAffinity: {}}
  candidate: {rule: nodeAffinity}
