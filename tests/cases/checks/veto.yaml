- name: our own annotation on the pod (FC-036)
  pod: {annotations: {bayplan.dev/no-evict: "true"}}
  refused: annotation bayplan.dev/no-evict='true' on the pod
- name: descheduler's prefer-no-eviction (FC-036)
  pod: {annotations: {descheduler.alpha.kubernetes.io/prefer-no-eviction: ""}}
  refused: prefer-no-eviction
- name: descheduler's evict, "false"
  pod: {annotations: {descheduler.alpha.kubernetes.io/evict: "false"}}
  refused: evict='false'
- name: descheduler's evict, "true"
  pod: {annotations: {descheduler.alpha.kubernetes.io/evict: "true"}}
- name: Cluster Autoscaler's safe-to-evict
  pod: {annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false"}}
  refused: safe-to-evict='false'
- name: Cluster Autoscaler's safe-to-evict-local-volumes
  pod: {annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: cache}}
- name: Karpenter's do-not-disrupt, with a duration
  pod: {annotations: {karpenter.sh/do-not-disrupt: 4h}}
  refused: karpenter.sh/do-not-disrupt='4h' on the pod, for another 3 h
- name: our own annotation on the workload (FC-036)
  workload: {annotations: {bayplan.dev/no-evict: "yes"}}
  refused: annotation bayplan.dev/no-evict='yes' on Deployment default/web
  scope: workload
- name: Karpenter's annotation on the node
  nodes: [{name: n1, annotations: {karpenter.sh/do-not-disrupt: "true"}}]
  refused: annotation karpenter.sh/do-not-disrupt='true' on node n1
  scope: node
- name: an annotation on the node that speaks of pods only
  nodes: [{name: n1, annotations: {descheduler.alpha.kubernetes.io/evict: "false"}}]
- name: annotations that nobody knows
  pod: {annotations: {example.com/owner: shop}}
- name: neither workload nor node is known (other checks refuse)
  unknown: true
  nodes: []
- name: Karpenter's annotation before 0.32
  pod: {annotations: {karpenter.sh/do-not-evict: "true"}}
  refused: karpenter.sh/do-not-evict='true' on the pod
- name: a node that Karpenter was told before 0.32 to leave as it is
  nodes: [{name: n1, annotations: {karpenter.sh/do-not-consolidate: "true"}}]
  refused: annotation karpenter.sh/do-not-consolidate='true' on node n1
  scope: node
- name: a duration that has passed
  pod: {age: 5400, annotations: {karpenter.sh/do-not-disrupt: 1h30m}}
- name: a duration on a pod whose start is not known
  pod: {age: null, annotations: {karpenter.sh/do-not-disrupt: 1s}}
  refused: for another 1 s
- name: days are no unit of a Go duration
  pod: {age: 100000, annotations: {karpenter.sh/do-not-disrupt: 1d}}
  refused: nor a duration such as 4h, so treated as an opt-out
- name: a duration on a node
  nodes: [{name: n1, annotations: {karpenter.sh/do-not-disrupt: 1s}}]
  refused: neither 'true' nor 'false', so treated as an opt-out
  scope: node
- name: vetoes that are switched off
  pod: {annotations: {karpenter.sh/do-not-disrupt: "false", descheduler.alpha.kubernetes.io/prefer-no-eviction: "false"}}
  workload: {annotations: {bayplan.dev/no-evict: "false"}}
  nodes: [{name: n1, annotations: {karpenter.sh/do-not-consolidate: "false"}}]
- name: a permission on the pod does not lift a veto on the workload
  pod: {annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "true", bayplan.dev/no-evict: "false"}}
  workload: {annotations: {bayplan.dev/no-evict: "true"}}
  refused: on Deployment default/web
  scope: workload
- name: prefer-no-eviction, where it is only a preference
  pod: {annotations: {descheduler.alpha.kubernetes.io/prefer-no-eviction: ""}}
  policy: {deschedulerAnnotations: {noEvictionPolicy: Preferred}}
- name: evict lifts no veto
  pod: {annotations: {descheduler.alpha.kubernetes.io/evict: "true", bayplan.dev/no-evict: "true"}}
  policy: {deschedulerAnnotations: {evictLiftsRails: true}}
  refused: bayplan.dev/no-evict
