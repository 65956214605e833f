written:
  EvictionRecord: {spec.pod.namespace: text, spec.pod.name: text, spec.pod.uid: text, spec.node: text, spec.workload.kind: text, spec.workload.namespace: text, spec.workload.name: text,
    spec.controller.kind: text, spec.controller.namespace: text, spec.controller.name: text, spec.rule: text, spec.reason: text, spec.destination: text, spec.alternatives: list,
    'spec.alternatives[]': text, spec.evidence: object, spec.mode: text, spec.writer: text, spec.policyHash: text, status.state: text, status.answer: text, status.landing: text,
    status.before.headroom: number, status.endedAt: number}
  DeschedulerReport: {status.lastRun.at: text, status.lastRun.duration: number, status.lastRun.mode: text, status.lastRun.policyHash: text, status.lastRun.summary: text,
    status.lastRun.decisions: list, 'status.lastRun.decisions[].decision': text, 'status.lastRun.decisions[].rule': text, 'status.lastRun.decisions[].trouble': text,
    'status.lastRun.decisions[].node': text, 'status.lastRun.decisions[].pod': text, 'status.lastRun.decisions[].workload': text, 'status.lastRun.decisions[].destination': text,
    'status.lastRun.decisions[].reason': text, 'status.lastRun.decisions[].answer': text, status.lastRun.omitted: number, status.lastRun.rules.buoyancy: number, status.lastRun.topUsers: list,
    'status.lastRun.topUsers[].node': text, 'status.lastRun.topUsers[].pod': text, 'status.lastRun.topUsers[].resource': text, 'status.lastRun.topUsers[].use': number,
    'status.lastRun.topUsers[].requests': number, status.totals.cycles: number, status.totals.evictions/buoyancy/observed: number, status.state: text, status.cause: text,
    status.conditions: list, 'status.conditions[].type': text, 'status.conditions[].status': text, 'status.conditions[].reason': text, 'status.conditions[].message': text,
    'status.conditions[].lastTransitionTime': text, status.updatedAt: text, status.staleAt: text, status.causeKind: text, status.pauseChecksum: text, status.lastRun.candidates: number,
    status.lastRun.evictable: number}
rewritten:
  EvictionRecord observed-uid-api-0:
    spec:
      pod: {namespace: default, name: api-0, uid: uid-api-0}
      node: n1
      workload: {kind: Deployment, namespace: default, name: api}
      controller: {kind: ReplicaSet, namespace: default, name: api-rs}
      rule: buoyancy
      reason: n1 has headroom -0.4, below 0, over cpu at 1.4 for 180 s; default/api-0 takes 0.65 of it
      destination: n2
      alternatives: [n2, n3]
      evidence: {headroom: -0.3999999999999999, node.cpu: 1.4, pod.cpu: 0.65, grace: 30.0, request.memory: 67108864.0, request.cpu: 100.0, request.pods: 1.0, destination.headroom: 0.25}
      mode: observe
      writer: descheduler-0_f641b05d-7b05-414c-8416-84e4bf5ddee6
      policyHash: 58532a91d698
    status:
      state: Observed
      answer: observed, not called
      endedAt: 1798267791.0000508
      landing: Pending
      replacement: null
      node: null
      readyAt: null
      before: {headroom: -0.3999999999999999}
      after: {}
  EvictionRecord uid-api-1:
    spec:
      pod: {namespace: default, name: api-1, uid: uid-api-1}
      node: n1
      workload: {kind: Deployment, namespace: default, name: api}
      controller: {kind: ReplicaSet, namespace: default, name: api-rs}
      rule: buoyancy
      reason: n1 has headroom -0.4, below 0, over cpu at 1.4 for 180 s; default/api-1 takes 0.65 of it
      destination: n2
      alternatives: [n2, n3]
      evidence: {destination.headroom: 0.25, grace: 30.0, headroom: -0.3999999999999999, node.cpu: 1.4, pod.cpu: 0.65, request.cpu: 100.0, request.memory: 67108864.0,
        request.pods: 1.0}
      mode: enforce
      writer: descheduler-0_f641b05d-7b05-414c-8416-84e4bf5ddee6
      policyHash: 58532a91d698
    status:
      state: Intent
      answer: ''
      endedAt: null
      landing: Pending
      replacement: null
      node: null
      readyAt: null
      before: {headroom: -0.3999999999999999}
      after: {}
      surge: {phase: Detached, deadline: '2026-12-26T18:31:26.497064Z', generation: 1, plan: '', confined: false, cause: '', message: waiting for the replacement,
        replicas: 0, added: 0, standby: false, calledAt: 0.0, stalled: false}
  EvictionHold e99caacd-6c45-5906-bd9f-b79e62f25963:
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
  EvictionHold f10db7a2-6c45-5906-bd9f-b79e62f25963:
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
  EvictionRecord 0159d6c7-973f-5e7a-a9a0-d195d0ea6fe2:
    spec:
      pod: {namespace: shop, name: web-a0db351b-0000c, uid: 0159d6c7-973f-5e7a-a9a0-d195d0ea6fe2}
      node: hot
      workload: {kind: Deployment, namespace: shop, name: web}
      controller: {kind: ReplicaSet, namespace: shop, name: web-a0db351b}
      rule: expectedOverload
      reason: hot is at 169% of cpu (55% of it due to pressure; limit 100%) for 3 min; shop/web-a0db351b-0000c uses 37%; the expected time above 90% goes from 100%
        to 0% on hot and from 0% to 0% on calm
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
      endedAt: null
      landing: Pending
      replacement: null
      node: null
      readyAt: null
      before: {headroom: -0.6941694561035059}
      after: {}
      surge: {phase: Detached, deadline: '2027-01-15T08:25:30.000000Z', generation: 1, plan: '', confined: false, cause: '', message: '', replicas: 1, added: 0, standby: false,
        calledAt: 0.0, stalled: false}
  EvictionRecord 52524d6e-10dc-5261-aa36-8b2efcbaa5f0:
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
        pod.cpu: 0.12190037829318771, pod.memory: 0.008223684210526315, forService.50bde84cc1.0bb4578b0a: 1.0, use.tolerated: 0.78, overload.gain: 6.50022806415062,
        overload.price: 0.02, grace: 5.0, request.cpu: 500.0, request.memory: 536870912.0, request.pods: 1.0, destination.headroom: 0.8780996217068123, destination.reservedSeconds: 60.0}
      mode: enforce
      writer: descheduler-0-0
      policyHash: f2b6d50c2dcc
    status:
      state: Accepted
      answer: 201 accepted
      endedAt: 1800000940.0
      landing: Moved
      replacement: {name: front-8a2137c7-0004b, uid: 604ed872-ae2d-5d91-8e3e-572f3a3aaaa5}
      node: n4
      readyAt: 1800000908.0
      before: {headroom: 0.14539393031777126, slack: -0.8552365192462188}
      after: {headroom: 0.26872183767315017, slack: 0.8595736819972155}
      benefit:
        verdict: Helped
        removed: {cpu: 0.0, memory: 0.0}
        seconds: 274.0
        at: 1800001214.0
        final: false
      surge: {phase: Done, deadline: '2027-01-15T08:25:30.000000Z', generation: 2, plan: '', confined: false, cause: '', message: '', replicas: 1, added: 0, standby: false,
        calledAt: 0.0, stalled: false}
  EvictionRecord observed-c2708a8b-120a-56f5-a30d-990048af87cc:
    spec:
      pod: {namespace: blog, name: posts-48dcd71e-0002c, uid: c2708a8b-120a-56f5-a30d-990048af87cc}
      node: n2
      workload: {kind: Deployment, namespace: blog, name: posts}
      controller: {kind: ReplicaSet, namespace: blog, name: posts-48dcd71e}
      rule: expectedOverload
      reason: n2 is at 164% of cpu (50% of it due to pressure; limit 100%) for 3 min; blog/posts-48dcd71e-0002c uses 35%; the expected time above 90% goes from 100%
        to 0% on n2 and from 0% to 0% on n5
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
      endedAt: 1800000900.0
      landing: Pending
      replacement: null
      node: null
      readyAt: null
      before: {headroom: -0.6361328653465816}
      after: {}
      surge: {phase: Observed, deadline: '2027-01-15T08:25:30.999500Z', generation: 1, plan: '', confined: false, cause: '', message: '', replicas: 1, added: 0, standby: false,
        calledAt: 0.0, stalled: false}
  EvictionRecord 0ff1e264-520d-543a-87dd-181a491e667e:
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
      endedAt: 1800000990.9149504
      landing: Moved
      replacement: {name: web-93203b44-3, uid: ed2305ae-e8f9-5387-b860-3d80ae6c02f7}
      node: node-3
      readyAt: 1800000957.0
      before: {headroom: -1.375110896497942}
      after: {}
      surge: {phase: Done, deadline: '2027-01-15T08:26:20.000000Z', generation: 1, plan: '', confined: false, cause: '', message: '', replicas: 2, added: 0, standby: false,
        calledAt: 0.0, stalled: false}
annotations:
  tolerances:
    at: 1800001499.98
    services:
      shop/front:
        objective: p99 <= 250ms
        worst: p99 35.3 ms against 250
        replicas: [1, 0, 0]
        tolerates: 0.747
        problem: ''
        oddSince: null
        curve:
        - [0.093, -1.386, 0.99]
        - [0.126, -1.386, 7.97]
        - [0.855, 0.618, 0.99]
      shop/search:
        objective: p95 <= 1000ms
        worst: p95 20.5 ms against 1,000
        replicas: [1, 0, 0]
        tolerates: 0.628
        problem: ''
        oddSince: null
        curve:
        - [0.062, -1.386, 10.95]
    suspects: {}
    slowSince: {}
    use: {}
  daily totals:
    closed: [30000014, 30000014]
    followed:
      at: 1800001454.98
      ended: {TsmhSdf8: 1800001455, zJ0loNCK: 1800001455}
      moves:
        52524d6e-10dc-5261-aa36-8b2efcbaa5f0:
          misses:
            shop/front: [cpu, 0.855]
          observed: false
          overloaded: false
          pod: 604ed872-ae2d-5d91-8e3e-572f3a3aaaa5
          times: [1800000900, 1800001050, 1800001455]
          use:
            cpu: [0.128, 0.128]
            memory: [0.008, 0.008]
          way: [n1, n4]
        observed-c2708a8b-120a-56f5-a30d-990048af87cc:
          misses: {}
          observed: true
          overloaded: true
          pod: c2708a8b-120a-56f5-a30d-990048af87cc
          times: [1800000900, 1800001035, 1800001455]
          use:
            cpu: [0.361, 1.113]
            memory: [0.016, 0.033]
          way: [n2, n5]
    keys: [CAdm7DOQ, sO6mvV2A]
    marks:
    - - 30000015
      - false
      - {moves: 1}
    - - 30000015
      - true
      - {moves: 1}
    rows:
    - - 20833
      - false
      - shop
      - {moves: 1, objectiveSeconds: 405, objectivesRestored: 1}
    - - 20833
      - true
      - blog
      - {moves: 1, overloadSeconds: 420, overloadsEnded: 1}
    since: 1800000900
annotations of 92ad70f0:
  tolerances: null
  daily totals:
    closed: [30000009, 30000009]
    followed:
      at: 1800001025.0
      ended: {}
      moves:
        0ff1e264-520d-543a-87dd-181a491e667e:
          misses: {}
          observed: false
          overloaded: true
          pod: ''
          times: [1800000950, 0, 1800000950]
          use: {}
          way: [node-1, node-3]
    keys: [DvcwNEsZ]
    marks:
    - - 30000016
      - false
      - {moves: 1}
    rows:
    - - 20833
      - false
      - shop
      - {moves: 1}
    since: 1800000600
waits:
  cluster-4ea31606.yaml:
    state: acting
    cause_kind: other
    has_lagging_replica: false
    cycle_at: 1800001499.98
    observing: false
    policy_hash: f2b6d50c2dcc
    interval: null
    overload_wait: null
    overloads: {}
    blocked:
    - rule: expectedOverload
      check: recorded
      message: its move was observed already, in the record observed-c2708a8b-120a-56f5-a30d-990048af87cc
      node: n2
      pod: blog/posts-48dcd71e-0002c
      texts: [n2 is at 162% of cpu (51% of it due to pressure; limit 100%), n2 is at 162% of cpu (51% of it due to pressure; limit 100%) for 3 min; blog/posts-48dcd71e-0002c
          uses 36%, Deployment blog/posts]
      until: null
    - rule: expectedOverload
      check: veto
      message: annotation bayplan.dev/no-evict='true' on the pod
      node: n2
      pod: blog/hog-aba4cbfe-00025
      texts: [n2 is at 162% of cpu (51% of it due to pressure; limit 100%), n2 is at 162% of cpu (51% of it due to pressure; limit 100%) for 3 min; blog/hog-aba4cbfe-00025
          uses 72%, Deployment blog/hog]
      until: null
    no_plan: null
    no_plan_at: null
  cluster-92ad70f0.yaml:
    state: acting
    cause_kind: other
    has_lagging_replica: false
    cycle_at: 1800001025.0
    observing: false
    policy_hash: c03e143cd67d
    interval: 15.0
    overload_wait: 180.0
    overloads:
      node-2: {resource: cpu, score: 2.384, since: 1800000660.0}
    blocked:
    - rule: expectedOverload
      check: veto
      message: annotation bayplan.dev/no-evict='true' on the pod
      node: node-2
      pod: shop/hog-0eedfb7b-2
      texts: [node-2's CPU is at 238% (136% usage + 102% pressure), node-2's CPU was full for 3 min. This pod uses 8.72 cores and requests 1, Deployment shop/hog]
      until: null
    - rule: expectedOverload
      check: limits
      message: 'workload limit of 1 per 10 min in eviction.limits: 1 used, next in 9.4 min'
      node: node-2
      pod: shop/web-93203b44-2
      texts: [node-2's CPU is at 238% (136% usage + 102% pressure), node-2's CPU was full for 3 min. This pod uses 2.09 cores and requests 1, Deployment shop/web]
      until: 1800001590.91495
    no_plan: 'there is too little free capacity, or the pods in the way cannot move now; shop/web-93203b44-3 stays: moved here by one move, in cool-down for another
      9.5 min'
    no_plan_at: 1800001023.5
