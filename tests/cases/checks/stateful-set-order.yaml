- name: a higher ordinal is proposed too (FC-044)
  pod: {name: kafka-3, owner: {kind: StatefulSet, name: kafka}}
  workload: {name: kafka, kind: StatefulSet, wanted: 3}
  others: [{name: kafka-1}, {name: kafka-4}]
  proposed: [kafka-1, kafka-3, kafka-4]
  refused: kafka-4 is also a candidate and must be evicted before kafka-3
- name: the highest ordinal of those proposed (FC-044)
  pod: {name: kafka-4, owner: {kind: StatefulSet, name: kafka}}
  workload: {name: kafka, kind: StatefulSet, wanted: 3}
  others: [{name: kafka-1}, {name: kafka-3}]
  proposed: [kafka-1, kafka-3, kafka-4]
- name: a higher ordinal that nobody proposed
  pod: {name: kafka-3, owner: {kind: StatefulSet, name: kafka}}
  workload: {name: kafka, kind: StatefulSet, wanted: 2}
  others: [{name: kafka-4}]
  proposed: [kafka-3]
- name: ordinals are numbers
  pod: {name: kafka-9, owner: {kind: StatefulSet, name: kafka}}
  workload: {name: kafka, kind: StatefulSet, wanted: 2}
  others: [{name: kafka-10}]
  proposed: [kafka-9, kafka-10]
  refused: kafka-10 is also a candidate and must be evicted before kafka-9
- name: another pod of the set is not Ready yet (FC-044)
  pod: {name: kafka-3, owner: {kind: StatefulSet, name: kafka}}
  workload: {name: kafka, kind: StatefulSet, wanted: 2}
  others: [{name: kafka-4, ready: false}]
  refused: kafka-4 of StatefulSet default/kafka is not Ready
- name: another pod of the set is going
  pod: {name: kafka-3, owner: {kind: StatefulSet, name: kafka}}
  workload: {name: kafka, kind: StatefulSet, wanted: 2}
  others: [{name: kafka-4, terminating: true}]
  refused: kafka-4 of StatefulSet default/kafka is not Ready
- name: a pod of the set is missing
  pod: {name: kafka-3, owner: {kind: StatefulSet, name: kafka}}
  workload: {name: kafka, kind: StatefulSet, wanted: 3}
  others: [{name: kafka-4}]
  refused: StatefulSet default/kafka has 2 live pods, expected 3
- name: another pod of the set was chosen in this cycle
  pod: {name: kafka-3, owner: {kind: StatefulSet, name: kafka}}
  workload: {name: kafka, kind: StatefulSet, wanted: 2}
  others: [{name: kafka-4}]
  victims: [kafka-4]
  refused: StatefulSet default/kafka has 1 live pod, expected 2
- name: how many pods the set wants is not known
  pod: {name: kafka-3, owner: {kind: StatefulSet, name: kafka}}
  workload: {name: kafka, kind: StatefulSet, wanted: null}
  others: [{name: kafka-4}]
  refused: expected an unknown number
- name: a name without an ordinal comes last
  pod: {name: kafka-x, owner: {kind: StatefulSet, name: kafka}}
  workload: {name: kafka, kind: StatefulSet, wanted: 2}
  others: [{name: kafka-0}]
  proposed: [kafka-x, kafka-0]
  refused: kafka-0 is also a candidate
- name: pods of a Deployment have no order
  proposed: [web-0, web-1, web-2]
