apiVersion: v1
kind: Namespace
metadata:
  uid: 98123fde-012f-5ff3-8b50-881449dac91a
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: bayplan-system
  labels: {kubernetes.io/metadata.name: bayplan-system}
  resourceVersion: '4'
status: {phase: Active}
---
apiVersion: v1
kind: Namespace
metadata:
  uid: 35140057-a2a4-5adb-a500-46f8ed8b66a9
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: blog
  labels: {kubernetes.io/metadata.name: blog}
  resourceVersion: '34'
status: {phase: Active}
---
apiVersion: v1
kind: Namespace
metadata:
  uid: b04965e6-a9bb-591f-8f8a-1adcb2c8dc39
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: default
  labels: {kubernetes.io/metadata.name: default}
  resourceVersion: '2'
status: {phase: Active}
---
apiVersion: v1
kind: Namespace
metadata:
  uid: 4b166dbe-d99d-5091-abdd-95b83330ed3a
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: kube-system
  labels: {kubernetes.io/metadata.name: kube-system}
  resourceVersion: '3'
status: {phase: Active}
---
apiVersion: v1
kind: Namespace
metadata:
  uid: e4d80b30-151e-51b5-9f4f-18a3b82718e6
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: shop
  labels: {kubernetes.io/metadata.name: shop}
  resourceVersion: '10'
status: {phase: Active}
---
apiVersion: v1
kind: Node
metadata:
  uid: 6ed955c6-506a-5343-9be4-2c0afae02eef
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: n1
  labels: {kubernetes.io/hostname: n1, topology.kubernetes.io/zone: b}
  resourceVersion: '5'
status:
  allocatable: {cpu: '8', memory: 32Gi, pods: '110'}
  capacity: {cpu: '8', memory: 32Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True'}
---
apiVersion: v1
kind: Node
metadata:
  uid: c8691da2-158a-5ed6-8537-0e6f140801f2
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: n2
  labels: {kubernetes.io/hostname: n2, topology.kubernetes.io/zone: c}
  resourceVersion: '6'
status:
  allocatable: {cpu: '8', memory: 32Gi, pods: '110'}
  capacity: {cpu: '8', memory: 32Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True'}
---
apiVersion: v1
kind: Node
metadata:
  uid: a6c4fc8f-6950-51de-a9ae-2c519c465071
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: n3
  labels: {kubernetes.io/hostname: n3, topology.kubernetes.io/zone: a}
  resourceVersion: '7'
status:
  allocatable: {cpu: '8', memory: 32Gi, pods: '110'}
  capacity: {cpu: '8', memory: 32Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True'}
---
apiVersion: v1
kind: Node
metadata:
  uid: a9f96b98-dd44-5216-ab0d-dbfc6b262edf
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: n4
  labels: {kubernetes.io/hostname: n4, topology.kubernetes.io/zone: b}
  resourceVersion: '8'
status:
  allocatable: {cpu: '8', memory: 32Gi, pods: '110'}
  capacity: {cpu: '8', memory: 32Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True'}
---
apiVersion: v1
kind: Node
metadata:
  uid: e99caacd-6c45-5906-bd9f-b79e62f25963
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: n5
  labels: {kubernetes.io/hostname: n5, topology.kubernetes.io/zone: c}
  resourceVersion: '9'
status:
  allocatable: {cpu: '8', memory: 32Gi, pods: '110'}
  capacity: {cpu: '8', memory: 32Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True'}
---
apiVersion: apps/v1
kind: Deployment
metadata: {uid: 66e549b7-01e2-5d07-98d5-430f74d8d3b2, creationTimestamp: '2027-01-15T08:00:00Z', generation: 1, namespace: blog, name: hog, resourceVersion: '65'}
spec:
  replicas: 1
  selector:
    matchLabels: {app: hog}
  template:
    metadata:
      labels: {app: hog}
      annotations: {bayplan.dev/no-evict: 'true'}
    spec:
      containers:
      - name: main
        image: registry.invalid/main
        resources:
          requests: {cpu: 1000m, memory: 1024Mi}
        readinessProbe:
          tcpSocket: {port: 80}
          initialDelaySeconds: 5
      terminationGracePeriodSeconds: 5
status: {replicas: 1, readyReplicas: 1, availableReplicas: 1, updatedReplicas: 1, observedGeneration: 1}
---
apiVersion: apps/v1
kind: Deployment
metadata: {uid: 4c507660-a83b-55c0-9b2b-83eccb07723d, creationTimestamp: '2027-01-15T08:00:00Z', generation: 1, namespace: blog, name: posts, resourceVersion: '68'}
spec:
  replicas: 1
  selector:
    matchLabels: {app: posts}
  template:
    metadata:
      labels: {app: posts}
      annotations: {}
    spec:
      containers:
      - name: main
        image: registry.invalid/main
        resources:
          requests: {cpu: 1000m, memory: 1024Mi}
        readinessProbe:
          tcpSocket: {port: 80}
          initialDelaySeconds: 5
      terminationGracePeriodSeconds: 5
status: {replicas: 1, readyReplicas: 1, availableReplicas: 1, updatedReplicas: 1, observedGeneration: 1}
---
apiVersion: apps/v1
kind: Deployment
metadata: {uid: 91c274f2-9a0d-5ce6-ac3d-7529f452df21, creationTimestamp: '2027-01-15T08:00:00Z', generation: 1, namespace: shop, name: base, resourceVersion: '59'}
spec:
  replicas: 1
  selector:
    matchLabels: {app: base}
  template:
    metadata:
      labels: {app: base}
      annotations: {bayplan.dev/no-evict: 'true'}
    spec:
      containers:
      - name: main
        image: registry.invalid/main
        resources:
          requests: {cpu: 1000m, memory: 1024Mi}
        readinessProbe:
          tcpSocket: {port: 80}
          initialDelaySeconds: 5
      terminationGracePeriodSeconds: 5
status: {replicas: 1, readyReplicas: 1, availableReplicas: 1, updatedReplicas: 1, observedGeneration: 1}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  namespace: shop
  name: front
  resourceVersion: '97'
  annotations: {bayplan.dev/latency: p99 <= 250ms}
  uid: 0159d6c7-973f-5e7a-a9a0-d195d0ea6fe2
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 2
spec:
  replicas: 1
  selector:
    matchLabels: {app: front}
  template:
    metadata:
      labels: {app: front}
      annotations: {}
    spec:
      containers:
      - name: main
        image: registry.invalid/main
        resources:
          requests: {cpu: 500m, memory: 512Mi}
        readinessProbe:
          tcpSocket: {port: 80}
          initialDelaySeconds: 5
      terminationGracePeriodSeconds: 5
status: {replicas: 1, readyReplicas: 1, availableReplicas: 1, updatedReplicas: 1, observedGeneration: 2}
---
apiVersion: apps/v1
kind: Deployment
metadata: {uid: c15b38c9-9a3e-543c-a703-dd742f25b4d5, creationTimestamp: '2027-01-15T08:00:00Z', generation: 1, namespace: shop, name: search, resourceVersion: '62'}
spec:
  replicas: 1
  selector:
    matchLabels: {app: search}
  template:
    metadata:
      labels: {app: search}
      annotations: {}
    spec:
      containers:
      - name: main
        image: registry.invalid/main
        resources:
          requests: {cpu: 500m, memory: 512Mi}
        readinessProbe:
          tcpSocket: {port: 80}
          initialDelaySeconds: 5
      terminationGracePeriodSeconds: 5
status: {replicas: 1, readyReplicas: 1, availableReplicas: 1, updatedReplicas: 1, observedGeneration: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  uid: 292c8e99-2378-55aa-83d8-350e0ac3f1cc
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: hog-aba4cbfe
  labels: {app: hog, pod-template-hash: aba4cbfe}
  ownerReferences:
  - {apiVersion: apps/v1, kind: Deployment, controller: true, name: hog, uid: 66e549b7-01e2-5d07-98d5-430f74d8d3b2}
  namespace: blog
  resourceVersion: '64'
spec:
  replicas: 1
  selector:
    matchLabels: {app: hog, pod-template-hash: aba4cbfe}
  template:
    metadata:
      labels: {app: hog, pod-template-hash: aba4cbfe}
      annotations: {bayplan.dev/no-evict: 'true'}
    spec:
      containers:
      - name: main
        image: registry.invalid/main
        resources:
          requests: {cpu: 1000m, memory: 1024Mi}
        readinessProbe:
          tcpSocket: {port: 80}
          initialDelaySeconds: 5
      terminationGracePeriodSeconds: 5
status: {replicas: 1, fullyLabeledReplicas: 1, readyReplicas: 1, availableReplicas: 1, observedGeneration: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  uid: a1b9b633-da11-58be-b1a9-5cfa2848f186
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: posts-48dcd71e
  labels: {app: posts, pod-template-hash: 48dcd71e}
  ownerReferences:
  - {apiVersion: apps/v1, kind: Deployment, controller: true, name: posts, uid: 4c507660-a83b-55c0-9b2b-83eccb07723d}
  namespace: blog
  resourceVersion: '67'
spec:
  replicas: 1
  selector:
    matchLabels: {app: posts, pod-template-hash: 48dcd71e}
  template:
    metadata:
      labels: {app: posts, pod-template-hash: 48dcd71e}
      annotations: {}
    spec:
      containers:
      - name: main
        image: registry.invalid/main
        resources:
          requests: {cpu: 1000m, memory: 1024Mi}
        readinessProbe:
          tcpSocket: {port: 80}
          initialDelaySeconds: 5
      terminationGracePeriodSeconds: 5
status: {replicas: 1, fullyLabeledReplicas: 1, readyReplicas: 1, availableReplicas: 1, observedGeneration: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  uid: 0ff1e264-520d-543a-87dd-181a491e667e
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: base-07ef049b
  labels: {app: base, pod-template-hash: 07ef049b}
  ownerReferences:
  - {apiVersion: apps/v1, kind: Deployment, controller: true, name: base, uid: 91c274f2-9a0d-5ce6-ac3d-7529f452df21}
  namespace: shop
  resourceVersion: '58'
spec:
  replicas: 1
  selector:
    matchLabels: {app: base, pod-template-hash: 07ef049b}
  template:
    metadata:
      labels: {app: base, pod-template-hash: 07ef049b}
      annotations: {bayplan.dev/no-evict: 'true'}
    spec:
      containers:
      - name: main
        image: registry.invalid/main
        resources:
          requests: {cpu: 1000m, memory: 1024Mi}
        readinessProbe:
          tcpSocket: {port: 80}
          initialDelaySeconds: 5
      terminationGracePeriodSeconds: 5
status: {replicas: 1, fullyLabeledReplicas: 1, readyReplicas: 1, availableReplicas: 1, observedGeneration: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  uid: 7fef88f7-411d-5669-b42d-bf5fc7f9b58b
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: front-8a2137c7
  labels: {app: front, pod-template-hash: 8a2137c7}
  ownerReferences:
  - {apiVersion: apps/v1, kind: Deployment, controller: true, name: front, uid: 0159d6c7-973f-5e7a-a9a0-d195d0ea6fe2}
  namespace: shop
  resourceVersion: '96'
spec:
  replicas: 1
  selector:
    matchLabels: {app: front, pod-template-hash: 8a2137c7}
  template:
    metadata:
      labels: {app: front, pod-template-hash: 8a2137c7}
      annotations: {}
    spec:
      containers:
      - name: main
        image: registry.invalid/main
        resources:
          requests: {cpu: 500m, memory: 512Mi}
        readinessProbe:
          tcpSocket: {port: 80}
          initialDelaySeconds: 5
      terminationGracePeriodSeconds: 5
status: {replicas: 1, fullyLabeledReplicas: 1, readyReplicas: 1, availableReplicas: 1, observedGeneration: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  uid: db680066-c83d-5ed7-89a4-1d79466ea62d
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: search-e78c7331
  labels: {app: search, pod-template-hash: e78c7331}
  ownerReferences:
  - {apiVersion: apps/v1, kind: Deployment, controller: true, name: search, uid: c15b38c9-9a3e-543c-a703-dd742f25b4d5}
  namespace: shop
  resourceVersion: '61'
spec:
  replicas: 1
  selector:
    matchLabels: {app: search, pod-template-hash: e78c7331}
  template:
    metadata:
      labels: {app: search, pod-template-hash: e78c7331}
      annotations: {}
    spec:
      containers:
      - name: main
        image: registry.invalid/main
        resources:
          requests: {cpu: 500m, memory: 512Mi}
        readinessProbe:
          tcpSocket: {port: 80}
          initialDelaySeconds: 5
      terminationGracePeriodSeconds: 5
status: {replicas: 1, fullyLabeledReplicas: 1, readyReplicas: 1, availableReplicas: 1, observedGeneration: 1}
---
apiVersion: v1
kind: Pod
metadata:
  uid: 0e3b230a-0509-55d8-96a0-9875f387a2be
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  labels: {app: hog, pod-template-hash: aba4cbfe}
  annotations: {bayplan.dev/no-evict: 'true'}
  generateName: hog-aba4cbfe-
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, controller: true, name: hog-aba4cbfe, uid: 292c8e99-2378-55aa-83d8-350e0ac3f1cc}
  namespace: blog
  name: hog-aba4cbfe-00025
  resourceVersion: '63'
spec:
  schedulerName: default-scheduler
  terminationGracePeriodSeconds: 5
  restartPolicy: Always
  containers:
  - name: main
    image: registry.invalid/main
    resources:
      requests: {cpu: 1000m, memory: 1024Mi}
    readinessProbe:
      tcpSocket: {port: 80}
      initialDelaySeconds: 5
  priority: 0
  preemptionPolicy: PreemptLowerPriority
  nodeName: n2
status:
  phase: Running
  qosClass: Burstable
  conditions:
  - {type: PodScheduled, status: 'True', lastTransitionTime: '2027-01-15T08:00:00Z'}
  - {type: Ready, status: 'True', lastTransitionTime: '2027-01-15T08:00:07Z'}
  startTime: '2027-01-15T08:00:02Z'
---
apiVersion: v1
kind: Pod
metadata:
  uid: c2708a8b-120a-56f5-a30d-990048af87cc
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  labels: {app: posts, pod-template-hash: 48dcd71e}
  annotations: {}
  generateName: posts-48dcd71e-
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, controller: true, name: posts-48dcd71e, uid: a1b9b633-da11-58be-b1a9-5cfa2848f186}
  namespace: blog
  name: posts-48dcd71e-0002c
  resourceVersion: '66'
spec:
  schedulerName: default-scheduler
  terminationGracePeriodSeconds: 5
  restartPolicy: Always
  containers:
  - name: main
    image: registry.invalid/main
    resources:
      requests: {cpu: 1000m, memory: 1024Mi}
    readinessProbe:
      tcpSocket: {port: 80}
      initialDelaySeconds: 5
  priority: 0
  preemptionPolicy: PreemptLowerPriority
  nodeName: n2
status:
  phase: Running
  qosClass: Burstable
  conditions:
  - {type: PodScheduled, status: 'True', lastTransitionTime: '2027-01-15T08:00:00Z'}
  - {type: Ready, status: 'True', lastTransitionTime: '2027-01-15T08:00:07Z'}
  startTime: '2027-01-15T08:00:02Z'
---
apiVersion: v1
kind: Pod
metadata:
  uid: 23986425-d3a5-5e13-8bab-299745777a8d
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  labels: {app: base, pod-template-hash: 07ef049b}
  annotations: {bayplan.dev/no-evict: 'true'}
  generateName: base-07ef049b-
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, controller: true, name: base-07ef049b, uid: 0ff1e264-520d-543a-87dd-181a491e667e}
  namespace: shop
  name: base-07ef049b-00016
  resourceVersion: '57'
spec:
  schedulerName: default-scheduler
  terminationGracePeriodSeconds: 5
  restartPolicy: Always
  containers:
  - name: main
    image: registry.invalid/main
    resources:
      requests: {cpu: 1000m, memory: 1024Mi}
    readinessProbe:
      tcpSocket: {port: 80}
      initialDelaySeconds: 5
  priority: 0
  preemptionPolicy: PreemptLowerPriority
  nodeName: n1
status:
  phase: Running
  qosClass: Burstable
  conditions:
  - {type: PodScheduled, status: 'True', lastTransitionTime: '2027-01-15T08:00:00Z'}
  - {type: Ready, status: 'True', lastTransitionTime: '2027-01-15T08:00:07Z'}
  startTime: '2027-01-15T08:00:02Z'
---
apiVersion: v1
kind: Pod
metadata:
  uid: 604ed872-ae2d-5d91-8e3e-572f3a3aaaa5
  creationTimestamp: '2027-01-15T08:15:00Z'
  generation: 1
  labels: {app: front, pod-template-hash: 8a2137c7}
  annotations: {}
  generateName: front-8a2137c7-
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, controller: true, name: front-8a2137c7, uid: 7fef88f7-411d-5669-b42d-bf5fc7f9b58b}
  namespace: shop
  name: front-8a2137c7-0004b
  resourceVersion: '95'
spec:
  schedulerName: default-scheduler
  terminationGracePeriodSeconds: 5
  restartPolicy: Always
  containers:
  - name: main
    image: registry.invalid/main
    resources:
      requests: {cpu: 500m, memory: 512Mi}
    readinessProbe:
      tcpSocket: {port: 80}
      initialDelaySeconds: 5
  priority: 0
  preemptionPolicy: PreemptLowerPriority
  nodeName: n4
status:
  phase: Running
  qosClass: Burstable
  conditions:
  - {type: PodScheduled, status: 'True', lastTransitionTime: '2027-01-15T08:15:01Z'}
  - {type: Ready, status: 'True', lastTransitionTime: '2027-01-15T08:15:08Z'}
  startTime: '2027-01-15T08:15:03Z'
---
apiVersion: v1
kind: Pod
metadata:
  uid: cadb7952-2bba-5609-88d4-8e47ec4e7920
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  labels: {app: search, pod-template-hash: e78c7331}
  annotations: {}
  generateName: search-e78c7331-
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, controller: true, name: search-e78c7331, uid: db680066-c83d-5ed7-89a4-1d79466ea62d}
  namespace: shop
  name: search-e78c7331-0001d
  resourceVersion: '60'
spec:
  schedulerName: default-scheduler
  terminationGracePeriodSeconds: 5
  restartPolicy: Always
  containers:
  - name: main
    image: registry.invalid/main
    resources:
      requests: {cpu: 500m, memory: 512Mi}
    readinessProbe:
      tcpSocket: {port: 80}
      initialDelaySeconds: 5
  priority: 0
  preemptionPolicy: PreemptLowerPriority
  nodeName: n3
status:
  phase: Running
  qosClass: Burstable
  conditions:
  - {type: PodScheduled, status: 'True', lastTransitionTime: '2027-01-15T08:00:00Z'}
  - {type: Ready, status: 'True', lastTransitionTime: '2027-01-15T08:00:07Z'}
  startTime: '2027-01-15T08:00:02Z'
---
apiVersion: bayplan.dev/v1alpha1
kind: EvictionRecord
metadata:
  name: 52524d6e-10dc-5261-aa36-8b2efcbaa5f0
  namespace: bayplan-system
  labels: {bayplan.dev/period: '3000001'}
  resourceVersion: '269'
  uid: ed2305ae-e8f9-5387-b860-3d80ae6c02f7
  creationTimestamp: '2027-01-15T08:15:00Z'
  generation: 9
spec:
  pod: {namespace: shop, name: front-8a2137c7-0000d, uid: 52524d6e-10dc-5261-aa36-8b2efcbaa5f0}
  node: n1
  workload: {kind: Deployment, namespace: shop, name: front}
  controller: {kind: ReplicaSet, namespace: shop, name: front-8a2137c7}
  rule: objectives
  reason: shop/front-8a2137c7-0000d has p99 464 ms against 250; this service does well on nodes below 78% CPU, and n1 is at 85%; moving it
  destination: n4
  alternatives: [n4, n5, n3]
  evidence: {headroom: 0.14539393031777126, slack: -0.8552365192462188, workingSet: 268435456.0, node.cpu: 0.8546060696822287, node.io: 0.0, node.memory: 0.024671052631578948,
    pod.cpu: 0.12190037829318771, pod.memory: 0.008223684210526315, forService.50bde84cc1.0bb4578b0a: 1.0, use.tolerated: 0.78, overload.gain: 6.50022806415062, overload.price: 0.02,
    grace: 5.0, request.cpu: 500.0, request.memory: 536870912.0, request.pods: 1.0, destination.headroom: 0.8780996217068123, destination.reservedSeconds: 60.0}
  mode: enforce
  writer: descheduler-0-0
  policyHash: f2b6d50c2dcc
status:
  state: Accepted
  answer: 201 accepted
  landing: Moved
  before: {headroom: 0.14539393031777126, slack: -0.8552365192462188}
  after: {headroom: 0.26872183767315017, slack: 0.8595736819972155}
  surge: {phase: Done, deadline: '2027-01-15T08:25:30.000000Z', generation: 2, plan: '', confined: false, cause: '', message: '', replicas: 1, added: 0, standby: false,
    calledAt: 0.0, stalled: false}
  replacement: {name: front-8a2137c7-0004b, uid: 604ed872-ae2d-5d91-8e3e-572f3a3aaaa5}
  node: n4
  readyAt: 1800000908.0
  endedAt: 1800000940.0
  benefit:
    verdict: Helped
    removed: {cpu: 0.0, memory: 0.0}
    seconds: 274.0
    at: 1800001214.0
    final: false
---
apiVersion: bayplan.dev/v1alpha1
kind: EvictionRecord
metadata:
  name: observed-c2708a8b-120a-56f5-a30d-990048af87cc
  namespace: bayplan-system
  labels: {bayplan.dev/period: '3000001'}
  resourceVersion: '81'
  uid: 8f8173d9-2f8d-5636-a693-24d9f79ba651
  creationTimestamp: '2027-01-15T08:15:00Z'
  generation: 2
spec:
  pod: {namespace: blog, name: posts-48dcd71e-0002c, uid: c2708a8b-120a-56f5-a30d-990048af87cc}
  node: n2
  workload: {kind: Deployment, namespace: blog, name: posts}
  controller: {kind: ReplicaSet, namespace: blog, name: posts-48dcd71e}
  rule: expectedOverload
  reason: n2 is at 164% of cpu (50% of it due to pressure; limit 100%) for 3 min; blog/posts-48dcd71e-0002c uses 35%; the expected time above 90% goes from 100% to
    0% on n2 and from 0% to 0% on n5
  destination: n5
  alternatives: [n5, n3]
  evidence: {headroom: -0.6361328653465816, pressure: 0.4966223969766408, workingSet: 536870912.0, node.cpu: 1.6361328653465816, node.io: 0.0, node.memory: 0.03289473684210526,
    pod.cpu: 0.3526991645634088, pod.memory: 0.01644736842105263, overload.gain: 2.6415643912357742, overload.price: 0.02, grace: 5.0, request.cpu: 1000.0, request.memory: 1073741824.0,
    request.pods: 1.0, destination.headroom: 0.6473008354365912}
  mode: observe
  writer: descheduler-0-0
  policyHash: f2b6d50c2dcc
status:
  state: Observed
  answer: observed, not called
  landing: Pending
  before: {headroom: -0.6361328653465816}
  after: {}
  surge: {phase: Observed, deadline: '2027-01-15T08:25:30.999500Z', generation: 1, plan: '', confined: false, cause: '', message: '', replicas: 1, added: 0, standby: false,
    calledAt: 0.0, stalled: false}
  endedAt: 1800000900.0
---
apiVersion: bayplan.dev/v1alpha1
kind: DeschedulerReport
metadata:
  name: descheduler
  namespace: bayplan-system
  resourceVersion: '418'
  annotations: {bayplan.dev/daily-totals: eJyNU02P2yAU/C+cIeXD2CS31XYvrdRVu1UvUQ4YHt3s2iYyjqNtlP9eMEnjzWFVDgjNwLyZBxyRaXwAi1ZrQdNgBb4sNhg53zT+kOgj0gNaMZUpWSyWCiPobOZ+hvb5yTo12yEx+vOFNv7b/dc5esKo9SOEdEpyyQtbAmHUGiJ5yYjWoiSq5uBMrbV0NO1rtyHkE+HZ7z653nfRyxqZ3R5hulBSbqKsrwP0Y/LjdBMgAiP0jdd2Bu18XKOSFmBVxYkGbom0S0YUCCCy4k5ooeOQCKNh26aq62yeLinF5xxU/lvGSLFP+wDJXjK0WtMF4wpPc6RaaH3/NsGUJjjOye5BJxB1LFbqCjRPQAyvqNKqJoxTTWTpJNGCWrKMHgqlnaqMedeYd/GHfn+TPiM5/H9pfxheyA/Di5JhtmBM3IRnZQovxDw8T+FlDH+K4Cu8pYro/s621efH75ELj2U7/uJ3KGnp/jXxl4cqcb7U4+VBsdMGX8kp85yLEr0/TAqcKiHOx6c3hWY7UytfwAzbEZ7A+M5GsKByBocfEAbfp85ONbNcbnLd+N83aueLuIpxekXDQ/5D2WDYdgYu3yU1/fQXxIYMYw==,
    bayplan.dev/tolerances: eJyVkU1uwyAQha9izXpKwQ42WO0purSyIIQ2rrCxACeLKHfvkB+pajctK+bpzcz74AwmQy8UpyM2WjOtEJKLx9G6BP0Z0iEsz+8xzLlUYffpbB6PDnpYtK5eXqta8ikBwinElO9yI1lTTakyH2acUy4eckS3+NEaGjsI5Mi3CDl4F00uqzjrNh3CEsPOu4kGUUfY79/G2dK2efUewa6xrB4Gzrhu8EmwRrXImdZbJE3U7UPrmO6umpKSDK1QN9v2gjek5Ey0h99MsjAJeo0fULKqOZPfoYiB/wWrrdU/sNr6gSAosKTAJfGaFspYPqRUPpzu/aVc0/Vy+QI9OYZt}
  uid: facb7618-55ca-5c30-9cba-fd567b6c0611
  creationTimestamp: '2027-01-15T08:15:00Z'
  generation: 41
spec: {}
status:
  lastRun:
    at: '2027-01-15T08:24:59.980000Z'
    duration: 0.0
    mode: enforce
    policyHash: f2b6d50c2dcc
    summary: '0 of 2 evictable; mainly recorded (1): its move was observed already, in the record observed-c2708a8b-120a-56f5-a30d-990048af87cc'
    candidates: 2
    evictable: 0
    decisions:
    - {decision: refused, rule: expectedOverload, trouble: n2 is at 162% of cpu (51% of it due to pressure; limit 100%), node: n2, pod: blog/posts-48dcd71e-0002c,
      workload: Deployment blog/posts, reason: n2 is at 162% of cpu (51% of it due to pressure; limit 100%) for 3 min; blog/posts-48dcd71e-0002c uses 36%, rail: recorded,
      message: 'its move was observed already, in the record observed-c2708a8b-120a-56f5-a30d-990048af87cc'}
    - {decision: refused, rule: expectedOverload, trouble: n2 is at 162% of cpu (51% of it due to pressure; limit 100%), node: n2, pod: blog/hog-aba4cbfe-00025, workload: Deployment
        blog/hog, reason: n2 is at 162% of cpu (51% of it due to pressure; limit 100%) for 3 min; blog/hog-aba4cbfe-00025 uses 72%, rail: veto, message: annotation
        bayplan.dev/no-evict='true' on the pod}
    omitted: 0
    refusals: {recorded: 1, veto: 1}
    rules: {expectedOverload: 2}
    troubles: {}
    topUsers:
    - {node: n2, pod: blog/hog-aba4cbfe-00025, resource: cpu, use: 5.721221391420097, requests: 1.0}
    - {node: n2, pod: blog/posts-48dcd71e-0002c, resource: cpu, use: 2.889202297361381, requests: 1.0}
  totals: {cycles: 41, refusals/veto: 30, evictions/objectives/surging: 1, evictions/expectedOverload/observed: 1, refusals/limits: 12, evictions/objectives/evicted: 1,
    outcomes/objectives/Moved: 1, refusals/recorded: 28}
  state: acting
  cause: enforce has shop; other namespaces are observed
  causeKind: other
  pauseChecksum: ''
  conditions:
  - {type: Paused, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:15:00.000000Z'}
  - {type: PolicyRejected, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:15:00.000000Z'}
  - {type: NoRightToEvict, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:15:00.000000Z'}
  - {type: Blind, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:15:00.000000Z'}
  - {type: Stopped, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:15:00.000000Z'}
  - {type: Resting, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:15:00.000000Z'}
  - {type: Observing, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:15:00.000000Z'}
  - {type: Acting, status: 'True', reason: Acting, message: enforce has shop; other namespaces are observed, lastTransitionTime: '2027-01-15T08:15:00.000000Z'}
  updatedAt: '2027-01-15T08:24:59.980000Z'
  staleAt: '2027-01-15T08:34:59.980000Z'
