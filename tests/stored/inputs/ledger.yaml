apiVersion: bayplan.dev/v1alpha1
kind: EvictionRecord
metadata:
  name: observed-uid-api-0
  namespace: bayplan-system
  resourceVersion: '32'
  uid: 33677b87-bc8d-5ff6-9a25-fe60225e4bf0
  creationTimestamp: '2026-12-26T06:49:51Z'
  generation: 2
spec:
  pod:
    namespace: default
    name: api-0
    uid: uid-api-0
  node: n1
  workload:
    kind: Deployment
    namespace: default
    name: api
  controller:
    kind: ReplicaSet
    namespace: default
    name: api-rs
  rule: buoyancy
  reason: n1 has headroom -0.4, below 0, over cpu at 1.4 for 180 s; default/api-0
    takes 0.65 of it
  destination: n2
  alternatives:
  - n2
  - n3
  evidence:
    headroom: -0.3999999999999999
    node.cpu: 1.4
    pod.cpu: 0.65
    grace: 30.0
    request.memory: 67108864.0
    request.cpu: 100.0
    request.pods: 1.0
    destination.headroom: 0.25
  mode: observe
  writer: descheduler-0_f641b05d-7b05-414c-8416-84e4bf5ddee6
  policyHash: 58532a91d698
status:
  state: Observed
  answer: observed, not called
  landing: Pending
  before:
    headroom: -0.3999999999999999
  after: {}
  endedAt: 1798267791.0000508
---
apiVersion: bayplan.dev/v1alpha1
kind: DeschedulerReport
metadata:
  uid: 8f8173d9-2f8d-5636-a693-24d9f79ba651
  creationTimestamp: '2026-12-26T06:49:51Z'
  generation: 1
  name: descheduler
  namespace: bayplan-system
  resourceVersion: '35'
spec: {}
status:
  lastRun:
    at: '2026-12-26T06:49:53.372876Z'
    duration: 2.396
    mode: observe
    policyHash: 58532a91d698
    summary: 1 of 1 evictable
    decisions:
    - decision: observed
      rule: buoyancy
      trouble: n1 has headroom -0.4, below 0, over cpu at 1.4
      node: n1
      pod: default/api-0
      workload: Deployment default/api
      destination: n2
      reason: n1 has headroom -0.4, below 0, over cpu at 1.4 for 180 s; default/api-0
        takes 0.65 of it
      answer: observed, not called
    omitted: 0
    refusals: {}
    rules:
      buoyancy: 1
    troubles: {}
  totals:
    cycles: 1
    evictions/buoyancy/observed: 1
