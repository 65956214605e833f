- name: a single replica (FC-028)
  others: []
  refused: 0 Ready replicas of Deployment default/web would be left, but eviction.minReadyReplicas is 2
- name: two replicas, one of them not Ready (FC-028)
  others: [{name: web-1, ready: false}]
  refused: 0 Ready replicas
- name: three Ready replicas (FC-028)
  others: [{name: web-1}, {name: web-2}]
- name: a replica that is going does not count
  others: [{name: web-1}, {name: web-2, terminating: true}]
  refused: 1 Ready replica
- name: a replica that has failed does not count
  others: [{name: web-1}, {name: web-2, phase: Failed}]
  refused: 1 Ready replica
- name: a replica chosen in this cycle does not count
  others: [{name: web-1}, {name: web-2}]
  victims: [web-2]
  refused: 1 Ready replica
- name: a floor of 0 lets single replicas go
  policy: {minReadyReplicas: 0}
  others: []
- name: a pod that is not Ready takes no Ready replica away
  pod: {ready: false}
  others: [{name: web-1}, {name: web-2}]
- name: a single replica that surges
  surge: true
  others: []
- name: a detached pod is no replica
  others: [{name: web-1}, {name: web-2, detached: abc}]
  refused: 1 Ready replica
- name: evict lifts it in an imported policy
  pod: {annotations: {descheduler.alpha.kubernetes.io/evict: "true"}}
  policy: {minReadyReplicas: 9, deschedulerAnnotations: {evictLiftsRails: true}}
