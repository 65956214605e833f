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
  uid: a9f96b98-dd44-5216-ab0d-dbfc6b262edf
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: shop
  labels: {kubernetes.io/metadata.name: shop}
  resourceVersion: '8'
status: {phase: Active}
---
apiVersion: v1
kind: Node
metadata:
  uid: 6ed955c6-506a-5343-9be4-2c0afae02eef
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: node-1
  labels: {kubernetes.io/hostname: node-1}
  resourceVersion: '5'
status:
  allocatable: {cpu: '8', memory: 64Gi, pods: '110'}
  capacity: {cpu: '8', memory: 64Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True'}
---
apiVersion: v1
kind: Node
metadata:
  uid: c8691da2-158a-5ed6-8537-0e6f140801f2
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: node-2
  labels: {kubernetes.io/hostname: node-2}
  resourceVersion: '6'
status:
  allocatable: {cpu: '8', memory: 64Gi, pods: '110'}
  capacity: {cpu: '8', memory: 64Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True'}
---
apiVersion: v1
kind: Node
metadata:
  uid: a6c4fc8f-6950-51de-a9ae-2c519c465071
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: node-3
  labels: {kubernetes.io/hostname: node-3}
  resourceVersion: '7'
status:
  allocatable: {cpu: '8', memory: 64Gi, pods: '110'}
  capacity: {cpu: '8', memory: 64Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True'}
---
apiVersion: apps/v1
kind: Deployment
metadata: {uid: e4d80b30-151e-51b5-9f4f-18a3b82718e6, creationTimestamp: '2027-01-15T08:00:00Z', generation: 1, namespace: shop, name: hog, resourceVersion: '36'}
spec:
  replicas: 2
  selector:
    matchLabels: {app: hog}
  template:
    metadata:
      labels: {app: hog}
      annotations: {bayplan.dev/no-evict: 'true'}
    spec:
      containers:
      - name: main
        resources:
          requests: {cpu: '1', memory: 1Gi}
        readinessProbe:
          tcpSocket: {port: 8080}
          initialDelaySeconds: 0
  strategy: {type: RollingUpdate}
status: {replicas: 2, readyReplicas: 2, availableReplicas: 2, updatedReplicas: 2, observedGeneration: 1}
---
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: shop, name: large, resourceVersion: '263', uid: 0159d6c7-973f-5e7a-a9a0-d195d0ea6fe2, creationTimestamp: '2027-01-15T08:00:00Z', generation: 2}
spec:
  replicas: 1
  selector:
    matchLabels: {app: large}
  template:
    metadata:
      labels: {app: large}
      annotations: {}
    spec:
      containers:
      - name: main
        resources:
          requests: {cpu: 7500m, memory: 1Gi}
        readinessProbe:
          tcpSocket: {port: 8080}
          initialDelaySeconds: 0
  strategy: {type: RollingUpdate}
status: {replicas: 1, readyReplicas: 0, availableReplicas: 0, updatedReplicas: 1, observedGeneration: 2}
---
apiVersion: apps/v1
kind: Deployment
metadata: {uid: e99caacd-6c45-5906-bd9f-b79e62f25963, creationTimestamp: '2027-01-15T08:00:00Z', generation: 1, namespace: shop, name: web, resourceVersion: '253'}
spec:
  replicas: 2
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
      annotations: {}
    spec:
      containers:
      - name: main
        resources:
          requests: {cpu: '1', memory: 1Gi}
        readinessProbe:
          tcpSocket: {port: 8080}
          initialDelaySeconds: 5
  strategy: {type: RollingUpdate}
status: {replicas: 2, readyReplicas: 2, availableReplicas: 2, updatedReplicas: 2, observedGeneration: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  uid: 52524d6e-10dc-5261-aa36-8b2efcbaa5f0
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: hog-0eedfb7b
  labels: {app: hog, pod-template-hash: 0eedfb7b}
  ownerReferences:
  - {apiVersion: apps/v1, kind: Deployment, controller: true, name: hog, uid: e4d80b30-151e-51b5-9f4f-18a3b82718e6}
  namespace: shop
  resourceVersion: '35'
spec:
  replicas: 2
  selector:
    matchLabels: {app: hog, pod-template-hash: 0eedfb7b}
  template:
    metadata:
      labels: {app: hog, pod-template-hash: 0eedfb7b}
      annotations: {bayplan.dev/no-evict: 'true'}
    spec:
      containers:
      - name: main
        resources:
          requests: {cpu: '1', memory: 1Gi}
        readinessProbe:
          tcpSocket: {port: 8080}
          initialDelaySeconds: 0
status: {replicas: 2, fullyLabeledReplicas: 2, readyReplicas: 2, availableReplicas: 2, observedGeneration: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: large-c1e63ae3
  labels: {app: large, pod-template-hash: c1e63ae3}
  ownerReferences:
  - {apiVersion: apps/v1, kind: Deployment, controller: true, name: large, uid: 0159d6c7-973f-5e7a-a9a0-d195d0ea6fe2}
  namespace: shop
  resourceVersion: '262'
  uid: 91c274f2-9a0d-5ce6-ac3d-7529f452df21
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 2
spec:
  replicas: 1
  selector:
    matchLabels: {app: large, pod-template-hash: c1e63ae3}
  template:
    metadata:
      labels: {app: large, pod-template-hash: c1e63ae3}
      annotations: {}
    spec:
      containers:
      - name: main
        resources:
          requests: {cpu: 7500m, memory: 1Gi}
        readinessProbe:
          tcpSocket: {port: 8080}
          initialDelaySeconds: 0
status: {replicas: 1, fullyLabeledReplicas: 1, readyReplicas: 0, availableReplicas: 0, observedGeneration: 2}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  uid: 7fef88f7-411d-5669-b42d-bf5fc7f9b58b
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  name: web-93203b44
  labels: {app: web, pod-template-hash: 93203b44}
  ownerReferences:
  - {apiVersion: apps/v1, kind: Deployment, controller: true, name: web, uid: e99caacd-6c45-5906-bd9f-b79e62f25963}
  namespace: shop
  resourceVersion: '252'
spec:
  replicas: 2
  selector:
    matchLabels: {app: web, pod-template-hash: 93203b44}
  template:
    metadata:
      labels: {app: web, pod-template-hash: 93203b44}
      annotations: {}
    spec:
      containers:
      - name: main
        resources:
          requests: {cpu: '1', memory: 1Gi}
        readinessProbe:
          tcpSocket: {port: 8080}
          initialDelaySeconds: 5
status: {replicas: 2, fullyLabeledReplicas: 2, readyReplicas: 2, availableReplicas: 2, observedGeneration: 1}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: bayplan-system
  name: extender-0
  resourceVersion: '47'
  annotations: {bayplan.dev/woken-at: '1800000605.000'}
  uid: cadb7952-2bba-5609-88d4-8e47ec4e7920
  creationTimestamp: '2027-01-15T08:10:05Z'
  generation: 1
spec:
  nodeName: control-plane
  containers: []
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata:
  uid: c15b38c9-9a3e-543c-a703-dd742f25b4d5
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  labels: {app: hog, pod-template-hash: 0eedfb7b}
  annotations: {bayplan.dev/no-evict: 'true'}
  name: hog-0eedfb7b-1
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, controller: true, name: hog-0eedfb7b, uid: 52524d6e-10dc-5261-aa36-8b2efcbaa5f0}
  namespace: shop
  resourceVersion: '31'
spec:
  schedulerName: default-scheduler
  terminationGracePeriodSeconds: 30
  restartPolicy: Always
  containers:
  - name: main
    resources:
      requests: {cpu: '1', memory: 1Gi}
    readinessProbe:
      tcpSocket: {port: 8080}
      initialDelaySeconds: 0
  priority: 0
  preemptionPolicy: PreemptLowerPriority
  nodeName: node-1
status:
  phase: Running
  qosClass: Burstable
  conditions:
  - {type: PodScheduled, status: 'True', lastTransitionTime: '2027-01-15T08:00:00Z'}
  - {type: Ready, status: 'True', lastTransitionTime: '2027-01-15T08:00:02Z'}
  startTime: '2027-01-15T08:00:02Z'
---
apiVersion: v1
kind: Pod
metadata:
  uid: db680066-c83d-5ed7-89a4-1d79466ea62d
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  labels: {app: hog, pod-template-hash: 0eedfb7b}
  annotations: {bayplan.dev/no-evict: 'true'}
  name: hog-0eedfb7b-2
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, controller: true, name: hog-0eedfb7b, uid: 52524d6e-10dc-5261-aa36-8b2efcbaa5f0}
  namespace: shop
  resourceVersion: '34'
spec:
  schedulerName: default-scheduler
  terminationGracePeriodSeconds: 30
  restartPolicy: Always
  containers:
  - name: main
    resources:
      requests: {cpu: '1', memory: 1Gi}
    readinessProbe:
      tcpSocket: {port: 8080}
      initialDelaySeconds: 0
  priority: 0
  preemptionPolicy: PreemptLowerPriority
  nodeName: node-2
status:
  phase: Running
  qosClass: Burstable
  conditions:
  - {type: PodScheduled, status: 'True', lastTransitionTime: '2027-01-15T08:00:00Z'}
  - {type: Ready, status: 'True', lastTransitionTime: '2027-01-15T08:00:02Z'}
  startTime: '2027-01-15T08:00:02Z'
---
apiVersion: v1
kind: Pod
metadata:
  uid: 3493b6ca-f84b-56a9-97cc-c0bd1c46c4c0
  creationTimestamp: '2027-01-15T08:16:05Z'
  generation: 1
  labels: {app: large, pod-template-hash: c1e63ae3}
  annotations: {}
  name: large-c1e63ae3-1
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, controller: true, name: large-c1e63ae3, uid: 91c274f2-9a0d-5ce6-ac3d-7529f452df21}
  namespace: shop
  resourceVersion: '267'
spec:
  schedulerName: default-scheduler
  terminationGracePeriodSeconds: 30
  restartPolicy: Always
  containers:
  - name: main
    resources:
      requests: {cpu: 7500m, memory: 1Gi}
    readinessProbe:
      tcpSocket: {port: 8080}
      initialDelaySeconds: 0
  priority: 0
  preemptionPolicy: PreemptLowerPriority
status:
  phase: Pending
  qosClass: Burstable
  conditions:
  - {type: PodScheduled, status: 'False', lastTransitionTime: '2027-01-15T08:16:05Z', reason: Unschedulable, message: '0/3 nodes are available: 3 Insufficient cpu.
      preemption: 0/3 nodes are available: 3 No preemption victims found for incoming pod.'}
---
apiVersion: v1
kind: Pod
metadata:
  uid: 23986425-d3a5-5e13-8bab-299745777a8d
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
  labels: {app: web, pod-template-hash: 93203b44}
  annotations: {}
  name: web-93203b44-2
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, controller: true, name: web-93203b44, uid: 7fef88f7-411d-5669-b42d-bf5fc7f9b58b}
  namespace: shop
  resourceVersion: '42'
spec:
  schedulerName: default-scheduler
  terminationGracePeriodSeconds: 30
  restartPolicy: Always
  containers:
  - name: main
    resources:
      requests: {cpu: '1', memory: 1Gi}
    readinessProbe:
      tcpSocket: {port: 8080}
      initialDelaySeconds: 5
  priority: 0
  preemptionPolicy: PreemptLowerPriority
  nodeName: node-2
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
  uid: ed2305ae-e8f9-5387-b860-3d80ae6c02f7
  creationTimestamp: '2027-01-15T08:15:50Z'
  generation: 1
  labels: {app: web, pod-template-hash: 93203b44}
  annotations: {}
  name: web-93203b44-3
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, controller: true, name: web-93203b44, uid: 7fef88f7-411d-5669-b42d-bf5fc7f9b58b}
  namespace: shop
  resourceVersion: '251'
spec:
  schedulerName: default-scheduler
  terminationGracePeriodSeconds: 30
  restartPolicy: Always
  containers:
  - name: main
    resources:
      requests: {cpu: '1', memory: 1Gi}
    readinessProbe:
      tcpSocket: {port: 8080}
      initialDelaySeconds: 5
  priority: 0
  preemptionPolicy: PreemptLowerPriority
  nodeName: node-3
status:
  phase: Running
  qosClass: Burstable
  conditions:
  - {type: PodScheduled, status: 'True', lastTransitionTime: '2027-01-15T08:15:50Z'}
  - {type: Ready, status: 'True', lastTransitionTime: '2027-01-15T08:15:57Z'}
  startTime: '2027-01-15T08:15:52Z'
---
apiVersion: bayplan.dev/v1alpha1
kind: EvictionRecord
metadata:
  name: 0ff1e264-520d-543a-87dd-181a491e667e
  namespace: bayplan-system
  labels: {bayplan.dev/period: '3000001'}
  resourceVersion: '285'
  uid: 33677b87-bc8d-5ff6-9a25-fe60225e4bf0
  creationTimestamp: '2027-01-15T08:15:50Z'
  generation: 6
spec:
  pod: {namespace: shop, name: web-93203b44-1, uid: 0ff1e264-520d-543a-87dd-181a491e667e}
  node: node-1
  workload: {kind: Deployment, namespace: shop, name: web}
  controller: {kind: ReplicaSet, namespace: shop, name: web-93203b44}
  rule: expectedOverload
  reason: node-1's CPU was full for 3 min. This pod uses 2.01 cores and requests 1
  destination: node-3
  alternatives: [node-3]
  evidence: {headroom: -1.375110896497942, pressure: 1.0166951276803031, workingSet: 0.0, node.cpu: 2.375110896497942, node.io: 0.0, node.memory: 0.0, pod.cpu: 0.25136886388099344,
    pod.memory: 0.0, overload.gain: 0.22653062366155718, overload.price: 0.02, overload.time.source.before: 0.9, overload.time.source.after: 0.9, overload.time.destination.before: 0.0,
    overload.time.destination.after: 0.0, grace: 30.0, request.memory: 1073741824.0, request.cpu: 1000.0, request.pods: 1.0, destination.headroom: 0.7486311361190066,
    destination.reservedSeconds: 60.0}
  mode: enforce
  writer: descheduler-0
  policyHash: c03e143cd67d
status:
  state: Accepted
  answer: 201 accepted
  landing: Moved
  before: {headroom: -1.375110896497942}
  after: {}
  surge: {phase: Done, deadline: '2027-01-15T08:26:20.000000Z', generation: 1, plan: '', confined: false, cause: '', message: '', replicas: 2, added: 0, standby: false,
    calledAt: 0.0, stalled: false}
  replacement: {name: web-93203b44-3, uid: ed2305ae-e8f9-5387-b860-3d80ae6c02f7}
  node: node-3
  readyAt: 1800000957.0
  endedAt: 1800000990.9149504
---
apiVersion: bayplan.dev/v1alpha1
kind: DeschedulerReport
metadata:
  name: descheduler
  namespace: bayplan-system
  resourceVersion: '312'
  annotations: {bayplan.dev/daily-totals: eJxdkMFugzAMht/F51A5BFLoebvuAVZxyIjRUIFUCQVVKO/eJBRNWk6O/+//ZXuDdjCONFyuAtOr2VE0DDozDGaN8gZqhguvosIxL0/IgCadJM9gNAu5SGHXccplkZU56qwshMqqs9YZr7gqak5SnilyY+9ccgSz+XFklxjVqcFRaCxkB6NS+mwfoXM3oQRgMPdjtF33SbAukSH7+4SZH4722FU9AwiT0ZTxYE2FgMb7IN7oGWPgY2nXr0/3DcE5KnuLzfcpuGT7PNuxHvdNwKxZE5VjJcQbAfdr7vCfdP3U0nE1lIj+BZuza/U=}
  uid: 292c8e99-2378-55aa-83d8-350e0ac3f1cc
  creationTimestamp: '2027-01-15T08:10:05Z'
  generation: 31
spec: {}
status:
  lastRun:
    at: '2027-01-15T08:17:05.000000Z'
    duration: 0.0
    mode: enforce
    policyHash: c03e143cd67d
    summary: '0 of 2 pods may move; blocked mainly by veto (1): annotation bayplan.dev/no-evict=''true'' on the pod'
    candidates: 2
    evictable: 0
    decisions:
    - {decision: refused, rule: expectedOverload, trouble: node-2's CPU is at 238% (136% usage + 102% pressure), node: node-2, pod: shop/hog-0eedfb7b-2, workload: Deployment
        shop/hog, reason: node-2's CPU was full for 3 min. This pod uses 8.72 cores and requests 1, rail: veto, message: annotation bayplan.dev/no-evict='true' on
        the pod}
    - {decision: refused, rule: expectedOverload, trouble: node-2's CPU is at 238% (136% usage + 102% pressure), node: node-2, pod: shop/web-93203b44-2, workload: Deployment
        shop/web, reason: node-2's CPU was full for 3 min. This pod uses 2.09 cores and requests 1, rail: limits, message: 'workload limit of 1 per 10 min in eviction.limits:
        1 used, next in 9.4 min', until: '2027-01-15T08:26:30.914950Z'}
    omitted: 0
    refusals: {veto: 1, limits: 1}
    rules: {expectedOverload: 2}
    troubles: {}
    topUsers:
    - {node: node-2, pod: shop/hog-0eedfb7b-2, resource: cpu, use: 8.723338552357564, requests: 1.0}
    - {node: node-2, pod: shop/web-93203b44-2, resource: cpu, use: 2.0949906524924797, requests: 1.0}
    overloads:
    - {node: node-2, resource: cpu, score: 2.384, since: '2027-01-15T08:11:00.000000Z'}
    overloadWait: 180.0
    interval: 15.0
  totals: {cycles: 29, refusals/cluster-overloaded: 11, refusals/veto: 10, refusals/bystander: 4, evictions/expectedOverload/surging: 1, refusals/in-flight: 1, refusals/ready-floor: 2,
    refusals/fresh-samples: 3, refusals/limits: 3, evictions/expectedOverload/evicted: 1, outcomes/expectedOverload/Moved: 1}
  state: acting
  cause: enforce has shop; other namespaces are observed
  causeKind: other
  pauseChecksum: ''
  conditions:
  - {type: Paused, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:10:05.000000Z'}
  - {type: PolicyRejected, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:10:05.000000Z'}
  - {type: NoRightToEvict, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:10:05.000000Z'}
  - {type: Blind, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:10:05.000000Z'}
  - {type: Stopped, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:10:05.000000Z'}
  - {type: Resting, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:10:05.000000Z'}
  - {type: Observing, status: 'False', reason: Acting, message: '', lastTransitionTime: '2027-01-15T08:10:05.000000Z'}
  - {type: Acting, status: 'True', reason: Acting, message: enforce has shop; other namespaces are observed, lastTransitionTime: '2027-01-15T08:10:05.000000Z'}
  updatedAt: '2027-01-15T08:17:05.000000Z'
  staleAt: '2027-01-15T08:27:05.000000Z'
  noPlan: {at: '2027-01-15T08:17:03.500000Z', trigger: scheduling-failure, reason: 'there is too little free capacity, or the pods in the way cannot move now; shop/web-93203b44-3
      stays: moved here by one move, in cool-down for another 9.5 min'}
