apiVersion: v1
kind: Pod
metadata:
  namespace: default
  name: api-1
  labels:
    app: api
    bayplan.dev/detached: 5d8f7c9b4
  annotations:
    bayplan.dev/move: bayplan-system/uid-api-1
    bayplan.dev/move-deadline: '2026-12-26T18:31:26.497064Z'
  ownerReferences:
  - apiVersion: apps/v1
    kind: ReplicaSet
    name: api-rs
    uid: uid-api-rs
    controller: false
  resourceVersion: '29'
  uid: uid-api-1
  creationTimestamp: '2026-12-26T17:21:26Z'
  generation: 1
spec:
  schedulerName: bayplan-scheduler
  terminationGracePeriodSeconds: 30
  priority: 0
  containers:
  - name: main
    image: example.invalid/main
    resources:
      requests:
        cpu: 100m
        memory: '67108864'
    ports: []
  volumes: []
  nodeSelector: {}
  affinity: {}
  tolerations: []
  topologySpreadConstraints: []
  nodeName: n2
status:
  phase: Running
  conditions:
  - type: PodScheduled
    status: 'True'
    lastTransitionTime: '2026-12-26T17:21:26Z'
  - type: Ready
    status: 'True'
    lastTransitionTime: '2026-12-26T17:21:26Z'
  startTime: '2026-12-26T17:21:26Z'
---
apiVersion: v1
kind: Node
metadata:
  name: n3
  labels:
    kubernetes.io/hostname: n3
    topology.kubernetes.io/zone: a
  annotations:
    bayplan.dev/closed-by: descheduler-0
    bayplan.dev/closed-until: '2026-12-26T18:51:26Z'
  resourceVersion: '30'
  uid: uid-n3
  creationTimestamp: '1970-01-01T00:00:00Z'
  generation: 2
spec:
  taints:
  - key: status-taint.cluster-autoscaler.kubernetes.io/bayplan
    effect: NoSchedule
status:
  allocatable:
    cpu: 4000m
    memory: '8589934592'
    pods: '110'
  addresses: []
  conditions:
  - type: Ready
    status: 'True'
    lastTransitionTime: '1970-01-01T00:00:00Z'
---
apiVersion: bayplan.dev/v1alpha1
kind: EvictionRecord
metadata:
  uid: ce1ae2d5-3454-5952-97ff-36ff935bcfe9
  creationTimestamp: '2026-12-26T18:21:26Z'
  generation: 1
  name: uid-api-1
  namespace: bayplan-system
  resourceVersion: '31'
spec:
  alternatives:
  - n2
  - n3
  controller:
    kind: ReplicaSet
    name: api-rs
    namespace: default
  destination: n2
  evidence:
    destination.headroom: 0.25
    grace: 30.0
    headroom: -0.3999999999999999
    node.cpu: 1.4
    pod.cpu: 0.65
    request.cpu: 100.0
    request.memory: 67108864.0
    request.pods: 1.0
  mode: enforce
  node: n1
  pod:
    name: api-1
    namespace: default
    uid: uid-api-1
  policyHash: 58532a91d698
  reason: n1 has headroom -0.4, below 0, over cpu at 1.4 for 180 s; default/api-1
    takes 0.65 of it
  rule: buoyancy
  workload:
    kind: Deployment
    name: api
    namespace: default
  writer: descheduler-0_f641b05d-7b05-414c-8416-84e4bf5ddee6
status:
  after: {}
  answer: ''
  before:
    headroom: -0.3999999999999999
  landing: Pending
  node: null
  readyAt: null
  replacement: null
  state: Intent
  surge:
    cause: ''
    confined: false
    deadline: '2026-12-26T18:31:26.497064Z'
    generation: 1
    message: waiting for the replacement
    phase: Detached
    plan: ''
