apiVersion: v1
kind: Node
metadata:
  uid: uid-n1
  creationTimestamp: '1970-01-01T00:00:00Z'
  generation: 1
  name: n1
  labels:
    kubernetes.io/hostname: n1
    topology.kubernetes.io/zone: a
  annotations: {}
  resourceVersion: '5'
spec:
  taints: []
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
apiVersion: v1
kind: Node
metadata:
  uid: uid-n2
  creationTimestamp: '1970-01-01T00:00:00Z'
  generation: 1
  name: n2
  labels:
    kubernetes.io/hostname: n2
    topology.kubernetes.io/zone: a
  annotations: {}
  resourceVersion: '6'
spec:
  taints: []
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
apiVersion: v1
kind: Node
metadata:
  uid: uid-n3
  creationTimestamp: '1970-01-01T00:00:00Z'
  generation: 1
  name: n3
  labels:
    kubernetes.io/hostname: n3
    topology.kubernetes.io/zone: a
  annotations: {}
  resourceVersion: '7'
spec:
  taints: []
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
apiVersion: v1
kind: Pod
metadata:
  uid: uid-api-0
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: api-0
  labels:
    app: api
  annotations: {}
  ownerReferences:
  - apiVersion: apps/v1
    kind: ReplicaSet
    name: api-rs
    uid: uid-api-rs
    controller: true
  resourceVersion: '15'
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
  nodeName: n1
status:
  phase: Running
  conditions:
  - type: PodScheduled
    status: 'True'
    lastTransitionTime: '2027-01-15T07:00:00Z'
  - type: Ready
    status: 'True'
    lastTransitionTime: '2027-01-15T07:00:00Z'
  startTime: '2027-01-15T07:00:00Z'
---
apiVersion: v1
kind: Pod
metadata:
  uid: uid-api-1
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: api-1
  labels:
    app: api
  annotations: {}
  ownerReferences:
  - apiVersion: apps/v1
    kind: ReplicaSet
    name: api-rs
    uid: uid-api-rs
    controller: true
  resourceVersion: '16'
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
    lastTransitionTime: '2027-01-15T07:00:00Z'
  - type: Ready
    status: 'True'
    lastTransitionTime: '2027-01-15T07:00:00Z'
  startTime: '2027-01-15T07:00:00Z'
---
apiVersion: v1
kind: Pod
metadata:
  uid: uid-api-2
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: api-2
  labels:
    app: api
  annotations: {}
  ownerReferences:
  - apiVersion: apps/v1
    kind: ReplicaSet
    name: api-rs
    uid: uid-api-rs
    controller: true
  resourceVersion: '17'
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
  nodeName: n3
status:
  phase: Running
  conditions:
  - type: PodScheduled
    status: 'True'
    lastTransitionTime: '2027-01-15T07:00:00Z'
  - type: Ready
    status: 'True'
    lastTransitionTime: '2027-01-15T07:00:00Z'
  startTime: '2027-01-15T07:00:00Z'
---
apiVersion: v1
kind: Pod
metadata:
  uid: uid-late-0
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: late-0
  labels:
    app: late
  annotations: {}
  ownerReferences:
  - apiVersion: apps/v1
    kind: ReplicaSet
    name: late-rs
    uid: uid-late-rs
    controller: true
  resourceVersion: '20'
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
  nodeSelector: {kubernetes.io/hostname: n3}
  affinity: {}
  tolerations: []
  topologySpreadConstraints: []
status:
  phase: Pending
  conditions: []
---
apiVersion: v1
kind: Pod
metadata:
  uid: uid-web-0
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: web-0
  labels:
    app: web
  annotations: {}
  ownerReferences:
  - apiVersion: apps/v1
    kind: ReplicaSet
    name: web-rs
    uid: uid-web-rs
    controller: true
  resourceVersion: '10'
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
  nodeName: n1
status:
  phase: Running
  conditions:
  - type: PodScheduled
    status: 'True'
    lastTransitionTime: '2027-01-15T07:00:00Z'
  - type: Ready
    status: 'True'
    lastTransitionTime: '2027-01-15T07:00:00Z'
  startTime: '2027-01-15T07:00:00Z'
---
apiVersion: v1
kind: Pod
metadata:
  uid: uid-web-1
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: web-1
  labels:
    app: web
  annotations: {}
  ownerReferences:
  - apiVersion: apps/v1
    kind: ReplicaSet
    name: web-rs
    uid: uid-web-rs
    controller: true
  resourceVersion: '11'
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
  nodeName: n1
status:
  phase: Running
  conditions:
  - type: PodScheduled
    status: 'True'
    lastTransitionTime: '2027-01-15T07:00:00Z'
  - type: Ready
    status: 'True'
    lastTransitionTime: '2027-01-15T07:00:00Z'
  startTime: '2027-01-15T07:00:00Z'
---
apiVersion: v1
kind: Pod
metadata:
  uid: uid-web-2
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: web-2
  labels:
    app: web
  annotations: {}
  ownerReferences:
  - apiVersion: apps/v1
    kind: ReplicaSet
    name: web-rs
    uid: uid-web-rs
    controller: true
  resourceVersion: '12'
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
    lastTransitionTime: '2027-01-15T07:00:00Z'
  - type: Ready
    status: 'True'
    lastTransitionTime: '2027-01-15T07:00:00Z'
  startTime: '2027-01-15T07:00:00Z'
---
apiVersion: apps/v1
kind: Deployment
metadata:
  uid: uid-api
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: api
  resourceVersion: '13'
spec:
  replicas: 3
  selector:
    matchLabels:
      app: api
  template:
    metadata:
      labels:
        app: api
    spec:
      schedulerName: bayplan-scheduler
      containers:
      - name: main
        image: example.invalid/main
        resources:
          requests:
            cpu: 100m
            memory: '67108864'
status:
  observedGeneration: 1
  replicas: 3
  updatedReplicas: 3
  readyReplicas: 3
  availableReplicas: 3
---
apiVersion: apps/v1
kind: Deployment
metadata:
  uid: uid-late
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: late
  resourceVersion: '18'
spec:
  replicas: 1
  selector:
    matchLabels:
      app: late
  template:
    metadata:
      labels:
        app: late
    spec:
      schedulerName: bayplan-scheduler
      containers:
      - name: main
        image: example.invalid/main
        resources:
          requests:
            cpu: 100m
            memory: '67108864'
status:
  observedGeneration: 1
  replicas: 1
  updatedReplicas: 1
  readyReplicas: 1
  availableReplicas: 1
---
apiVersion: apps/v1
kind: Deployment
metadata:
  uid: uid-web
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: web
  resourceVersion: '8'
spec:
  replicas: 3
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      schedulerName: bayplan-scheduler
      containers:
      - name: main
        image: example.invalid/main
        resources:
          requests:
            cpu: 100m
            memory: '67108864'
status:
  observedGeneration: 1
  replicas: 3
  updatedReplicas: 3
  readyReplicas: 3
  availableReplicas: 3
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  uid: uid-api-rs
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: api-rs
  labels:
    app: api
  ownerReferences:
  - apiVersion: apps/v1
    kind: Deployment
    controller: true
    name: api
    uid: uid-api
  resourceVersion: '14'
spec:
  replicas: 3
  selector:
    matchLabels:
      app: api
  template:
    metadata:
      labels:
        app: api
    spec:
      schedulerName: bayplan-scheduler
      containers:
      - name: main
        image: example.invalid/main
        resources:
          requests:
            cpu: 100m
            memory: '67108864'
status:
  observedGeneration: 1
  replicas: 3
  fullyLabeledReplicas: 3
  readyReplicas: 3
  availableReplicas: 3
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  uid: uid-late-rs
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: late-rs
  labels:
    app: late
  ownerReferences:
  - apiVersion: apps/v1
    kind: Deployment
    controller: true
    name: late
    uid: uid-late
  resourceVersion: '19'
spec:
  replicas: 1
  selector:
    matchLabels:
      app: late
  template:
    metadata:
      labels:
        app: late
    spec:
      schedulerName: bayplan-scheduler
      containers:
      - name: main
        image: example.invalid/main
        resources:
          requests:
            cpu: 100m
            memory: '67108864'
status:
  observedGeneration: 1
  replicas: 1
  fullyLabeledReplicas: 1
  readyReplicas: 1
  availableReplicas: 1
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  uid: uid-web-rs
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: web-rs
  labels:
    app: web
  ownerReferences:
  - apiVersion: apps/v1
    kind: Deployment
    controller: true
    name: web
    uid: uid-web
  resourceVersion: '9'
spec:
  replicas: 3
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      schedulerName: bayplan-scheduler
      containers:
      - name: main
        image: example.invalid/main
        resources:
          requests:
            cpu: 100m
            memory: '67108864'
status:
  observedGeneration: 1
  replicas: 3
  fullyLabeledReplicas: 3
  readyReplicas: 3
  availableReplicas: 3
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  uid: uid-web
  creationTimestamp: '2027-01-15T07:00:00Z'
  generation: 1
  namespace: default
  name: web
  resourceVersion: '21'
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: web
status:
  observedGeneration: 1
  disruptionsAllowed: 1
  currentHealthy: 2
  desiredHealthy: 1
  expectedPods: 2
---
apiVersion: bayplan.dev/v1alpha1
kind: PlacementPlan
metadata:
  name: plan-1
  namespace: bayplan-system
  resourceVersion: '23'
  uid: 292c8e99-2378-55aa-83d8-350e0ac3f1cc
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 2
spec:
  revision: 1
  trigger: periodic
  mode: enforce
  hold: reservations
  blocking: false
  entries:
  - action: move
    namespace: default
    pod: web-0
    uid: u1
    source: n2
    target: n1
    requests: {}
    priority: 0
    graceSeconds: 0.0
    reason: makes room
  - action: place
    namespace: default
    pod: late-0
    uid: u2
    target: n2
    requests: {}
    priority: 0
    graceSeconds: 0.0
    reason: ''
  quotas: []
  headcounts: []
  vector: {}
  writer: ''
  policyHash: ''
status:
  phase: Aborted
  reason: the node shrank
  placed: 0/1
  moved: 0/1
  evicted: 0/0
  finishedAt: '2027-01-15T08:00:00.000000Z'
  conditions: []
---
apiVersion: bayplan.dev/v1alpha1
kind: PlacementPlan
metadata:
  uid: 0e3b230a-0509-55d8-96a0-9875f387a2be
  creationTimestamp: '2027-01-15T08:00:05Z'
  generation: 1
  name: plan-2
  namespace: bayplan-system
  resourceVersion: '24'
spec:
  revision: 1
  trigger: ''
  mode: enforce
  hold: reservations
  blocking: false
  entries:
  - action: move
    namespace: default
    pod: web-0
    uid: u1
    source: n2
    target: n1
    requests: {}
    priority: 0
    graceSeconds: 0.0
    reason: makes room
  - action: place
    namespace: default
    pod: late-0
    uid: u2
    target: n2
    requests: {}
    priority: 0
    graceSeconds: 0.0
    reason: ''
  quotas: []
  headcounts: []
  vector: {}
  writer: ''
  policyHash: ''
status:
  phase: Evicting
  reason: ''
  placed: 0/1
  moved: 0/1
  evicted: 0/0
  finishedAt: null
  conditions:
  - type: Installed
    status: 'True'
    reason: Acknowledged
    message: ''
    lastTransitionTime: '2027-01-15T08:00:05.000000Z'
---
apiVersion: bayplan.dev/v1alpha1
kind: PlanSlot
metadata:
  uid: 4c507660-a83b-55c0-9b2b-83eccb07723d
  creationTimestamp: '2027-01-15T08:00:05Z'
  generation: 1
  name: active
  namespace: bayplan-system
  resourceVersion: '25'
spec:
  plan: plan-2
  planUID: 0e3b230a-0509-55d8-96a0-9875f387a2be
  revision: 1
  holder: a
  renewal: 1
---
apiVersion: metrics.k8s.io/v1beta1
kind: NodeMetrics
metadata: {name: n1}
timestamp: '2027-01-15T08:00:00Z'
usage: {cpu: 3900m, memory: 1Gi}
---
apiVersion: metrics.k8s.io/v1beta1
kind: NodeMetrics
metadata: {name: n2}
timestamp: '2027-01-15T08:00:00Z'
usage: {cpu: 400m, memory: 1Gi}
---
apiVersion: v1
kind: Pod
metadata: {namespace: bayplan-system, name: extender-0, uid: uid-extender-0}
spec: {containers: []}
status: {phase: Pending}
