apiVersion: bayplan.dev/v1alpha1
kind: EvictionHold
metadata: {name: e99caacd-6c45-5906-bd9f-b79e62f25963, namespace: bayplan-system, resourceVersion: '39', uid: 52524d6e-10dc-5261-aa36-8b2efcbaa5f0, creationTimestamp: '2027-01-15T09:00:05Z',
  generation: 5}
spec:
  pod: {namespace: default, name: blog-ef2f459e-00009}
  node: n1
  workload: {kind: Deployment, namespace: default, name: blog}
  caller: admin
  requestedAt: 1800003605.0
  retriedAt: 1800003615.0
  attempt: 1
  mode: enforce
status:
  phase: Surging
  changedAt: 1800003605.0
  drainer: kubectl
  deadline: 1800003905.0
  slowdown: 1
  message: its replacement blog-ef2f459e-00018 has been Ready for less than 30 s
  startedAt: 1800003605.0
  vetoUntil: 0.0
  replicas: 1
  replacement: {name: blog-ef2f459e-00018, uid: 91c274f2-9a0d-5ce6-ac3d-7529f452df21}
---
apiVersion: v1
kind: Pod
metadata:
  labels: {app: blog, pod-template-hash.bayplan.dev/detached: ef2f459e}
  annotations: {bayplan.dev/move: bayplan-system/hold-e99caacd-6c45-5906-bd9f-b79e62f25963, bayplan.dev/move-deadline: '2027-01-15T09:05:50.000000Z'}
  generateName: blog-ef2f459e-
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, controller: false, name: blog-ef2f459e, uid: a9f96b98-dd44-5216-ab0d-dbfc6b262edf}
  - {apiVersion: apps/v1, kind: Deployment, name: blog, uid: a6c4fc8f-6950-51de-a9ae-2c519c465071, controller: true}
  namespace: default
  name: blog-ef2f459e-00009
  resourceVersion: '24'
  uid: e99caacd-6c45-5906-bd9f-b79e62f25963
  creationTimestamp: '2027-01-15T08:00:00Z'
  generation: 1
spec:
  schedulerName: default-scheduler
  terminationGracePeriodSeconds: 30
  restartPolicy: Always
  containers:
  - name: main
    image: registry.invalid/main
    resources:
      requests: {cpu: 100m, memory: 102Mi}
    readinessProbe:
      tcpSocket: {port: 80}
  priority: 0
  preemptionPolicy: PreemptLowerPriority
  nodeName: n1
status:
  phase: Running
  qosClass: Burstable
  conditions:
  - {type: PodScheduled, status: 'True', lastTransitionTime: '2027-01-15T08:00:00Z'}
  - {type: Ready, status: 'True', lastTransitionTime: '2027-01-15T08:00:10Z'}
  startTime: '2027-01-15T08:00:10Z'
---
apiVersion: bayplan.dev/v1alpha1
kind: EvictionHold
metadata: {name: f10db7a2-6c45-5906-bd9f-b79e62f25963, namespace: bayplan-system, resourceVersion: '83', uid: c15b38c9-9a3e-543c-a703-dd742f25b4d5, creationTimestamp: '2027-01-15T09:00:05Z',
  generation: 9}
spec:
  pod: {namespace: default, name: forum-3bba982d-00009}
  node: n1
  workload: {kind: Deployment, namespace: default, name: forum}
  caller: admin
  requestedAt: 1800003605.0
  retriedAt: 1800003645.0
  attempt: 1
  mode: enforce
status:
  phase: Done
  changedAt: 1800003645.0
  drainer: kubectl
  deadline: 1800003905.0
  slowdown: 1
  message: its replacement was Ready first
  startedAt: 1800003605.0
  vetoUntil: 0.0
  replicas: 1
  replacement: {name: forum-3bba982d-00028, uid: db680066-c83d-5ed7-89a4-1d79466ea62d}
  gapSeconds: 0.0
---
apiVersion: v1
kind: Pod
metadata:
  uid: c2708a8b-120a-56f5-a30d-990048af87cc
  creationTimestamp: '2027-01-15T08:15:00Z'
  generation: 1
  labels: {app: web, pod-template-hash: a0db351b}
  annotations: {bayplan.dev/steered-to: calm}
  generateName: web-a0db351b-
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, controller: true, name: web-a0db351b, uid: e4d80b30-151e-51b5-9f4f-18a3b82718e6}
  namespace: shop
  name: web-a0db351b-0003e
  resourceVersion: '64'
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
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        preference:
          matchFields:
          - key: metadata.name
            operator: In
            values: [calm]
          - key: metadata.name
            operator: NotIn
            values: [added-by.bayplan.dev]
      - weight: 1
        preference:
          matchFields:
          - key: metadata.name
            operator: NotIn
            values: [hot]
          - key: metadata.name
            operator: NotIn
            values: [added-by.bayplan.dev]
  schedulingGates:
  - {name: bayplan.dev/steering}
status:
  phase: Pending
  qosClass: Burstable
  conditions:
  - {type: PodScheduled, status: 'False', lastTransitionTime: '2027-01-15T08:15:00Z', reason: SchedulingGated, message: Scheduling is blocked due to non-empty scheduling
      gates}
---
apiVersion: bayplan.dev/v1alpha1
kind: EvictionRecord
metadata:
  name: 0159d6c7-973f-5e7a-a9a0-d195d0ea6fe2
  namespace: bayplan-system
  labels: {bayplan.dev/period: '3000001'}
  resourceVersion: '67'
  uid: 4c507660-a83b-55c0-9b2b-83eccb07723d
  creationTimestamp: '2027-01-15T08:15:00Z'
  generation: 2
spec:
  pod: {namespace: shop, name: web-a0db351b-0000c, uid: 0159d6c7-973f-5e7a-a9a0-d195d0ea6fe2}
  node: hot
  workload: {kind: Deployment, namespace: shop, name: web}
  controller: {kind: ReplicaSet, namespace: shop, name: web-a0db351b}
  rule: expectedOverload
  reason: hot is at 169% of cpu (55% of it due to pressure; limit 100%) for 3 min; shop/web-a0db351b-0000c uses 37%; the expected time above 90% goes from 100% to
    0% on hot and from 0% to 0% on calm
  destination: calm
  alternatives: [calm]
  evidence: {headroom: -0.6941694561035059, pressure: 0.5534813331516084, workingSet: 536870912.0, node.cpu: 1.6941694561035059, node.io: 0.0, node.memory: 0.03289473684210526,
    pod.cpu: 0.37330193724251765, pod.memory: 0.01644736842105263, overload.gain: 2.0377016397229784, overload.price: 0.02, grace: 5.0, request.memory: 1073741824.0,
    request.cpu: 1000.0, request.pods: 1.0, destination.headroom: 0.5637447279881729, destination.reservedSeconds: 60.0}
  mode: enforce
  writer: descheduler-0-0
  policyHash: 2f48a79fc120
status:
  state: Intent
  answer: ''
  landing: Pending
  before: {headroom: -0.6941694561035059}
  after: {}
  surge: {phase: Detached, deadline: '2027-01-15T08:25:30.000000Z', generation: 1, plan: '', confined: false, cause: '', message: '', replicas: 1, added: 0, standby: false,
    calledAt: 0.0, stalled: false}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  uid: a1b9b633-da11-58be-b1a9-5cfa2848f186
  creationTimestamp: '2027-01-15T08:15:00Z'
  generation: 1
  name: bayplan-claims
  annotations: {bayplan.dev/claims: '{"0159d6c7-973f-5e7a-a9a0-d195d0ea6fe2":1800000960.0}'}
  namespace: bayplan-system
  resourceVersion: '63'
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  annotations: {bayplan.dev/schedulers: 'default-scheduler,gke.io/optimize-utilization-scheduler', bayplan.dev/reservations: 0159d6c7-973f-5e7a-a9a0-d195d0ea6fe2}
  name: bayplan-steering-steering-0
  namespace: bayplan-system
  labels: {app.kubernetes.io/name: bayplan, app.kubernetes.io/component: steering}
  resourceVersion: '60'
  uid: 66e549b7-01e2-5d07-98d5-430f74d8d3b2
  creationTimestamp: '2027-01-15T08:15:00Z'
  generation: 2
spec: {holderIdentity: steering-0, leaseDurationSeconds: 6, renewTime: '2027-01-15T08:15:01.000000Z'}
