--version: {exit: 0}
unknown: {exit: 2}
policy check: {exit: 2}
policy check missing.yaml: {exit: 2}
policy check policy.yaml --unknown: {exit: 2}
policy check policy.yaml --output json:
  exit: 0
  json:
    valid: true
    errors: []
    hash: a hash
    warnings:
    - {file: policy.yaml, line: 8, path: eviction.mode, message: a text}
    - {file: policy.yaml, line: 9, path: plan.eviction.minReadyReplicas, message: a text}
    policy:
      apiVersion: bayplan.dev/v1alpha1
      kind: Policy
      scope:
        namespaces:
          include: []
          exclude: [kube-system]
        podSelector:
          matchLabels: {}
          matchExpressions: []
        schedulerNames: [bayplan-scheduler]
        enrolment: false
        excludeNodes: []
      signals:
        source: prometheus
        prometheus:
          url: an address
          timeout: 5s
          insecureSkipVerify: false
          headers: {}
        step: 15s
        staleAfter: 1m
        minCoverage: a number
        nodeLabel: [node, instance, kubernetes_node]
        podLabel: [pod]
        namespaceLabel: [namespace]
        workloadLabel: [workload, deployment, statefulset]
        resources:
          cpu: {node: node_cpu, gate: a number, pod: pod_cpu, podPer: allocatable, age: age_by_node, podAge: age_by_pod, zero: a number, full: a number, rateWindow: 1m,
            additive: true}
        pinned: []
        kubelet: {timeout: 5s, insecureSkipVerify: false}
        calmStep: 1m
      slos: []
      buoyancy: {filterBelow: a number, descheduleBelow: a number, descheduleAfter: 3m, clearAbove: a number, includeSlack: score, maxRefusedNodes: a number, maxHold: 5m}
      eviction:
        paused: false
        limits:
        - {scope: workload, max: 1, window: 10m}
        - {scope: namespace, max: 5, window: 10m}
        - {scope: node, max: 1, window: 3m}
        - {scope: cluster, max: 10, window: 10m}
        victimsPerNode: 1
        minReadyReplicas: 2
        minPodAge: 5m
        readyFor: 30s
        consecutive: 3
        coolDown: {initial: 10m, factor: a number, max: 1d}
        onlyIfNodeBelow: a number
        maxBreachedShare: a number
        fallBack: next
        destination: required
        netGain: required
        maxUnusableNodes: a number
        evictPodsWithClaims: true
        protectedNamespaces: [kube-system, bayplan-system, monitoring]
        retryFor: 30s
        landingTimeout: 10m
        maxRecords: 5000
        discardEmptyDirs:
          all: false
          memory: false
          maxSizeLimit: 'off'
          matching: []
          injected: false
        scalableOwners: []
        restAfter: 5
        minRelief: a number
        maxFailedWorkloads: 1
        protectedStorageClasses: []
        evictPodsWithHostPaths: false
        moveCost: {statefulSet: 4, claims: 3}
        statefulSetsForLoad: opt-in
        deschedulerAnnotations: {evictLiftsRails: false, noEvictionPolicy: Mandatory}
        surge: {enabled: false, withoutProbe: false, argoRollouts: false}
        likeRollingUpdate: false
      steering: {avoidSource: 10m, reserveDestination: true, requireExtender: true, by: extender, gates: false}
      plan:
        trigger: 'off'
        mode: enforce
        relief: false
        blocking: false
        interval: 8s
        stableFor: 8s
        timeLimit: 5s
        solver: repaired
        command: []
        order: placement-first
        evictForCount: false
        price: 8
        maxDisruptions: 20
        maxGrace: 1m
        hold: reservations
        maxHeld: 50
        beforePreemption: 0s
        realiseWithin: 30s
        nominate: false
        eviction:
          limits:
          - {scope: workload, max: 1, window: 10m}
          - {scope: node, max: 5, window: 10m}
          - {scope: cluster, max: 40, window: 10m}
          minReadyReplicas: 0
          minPodAge: 0s
          coolDown: {initial: 10m, factor: a number, max: 1d}
          victimsPerWorkload: 1
        repairs: 2
        blockFor: 2s
        keepRoom: []
        room: {quietFor: 5m, maxMoves: 4, maxMovesPerDay: 12}
        violations: false
        forNegativePriority: false
        consolidation:
          mode: 'off'
          nodeSelector:
            matchLabels: {}
            matchExpressions: []
          requestedBelow: {}
          margin: a number
          peakWindow: 1h
          prices: {}
          quietFor: 10m
          maxNodes: 2
          limits:
          - {scope: workload, max: 3, window: 10m}
          - {scope: cluster, max: 60, window: 10m}
          removeWithin: 30m
          keepZones: true
          lastPods: pin
          pack: false
        waitForSlowPods: 10m
        waitForJobs: 15m
        waitForAutoscaler: 10m
        keeper: false
      scheduler:
        ignoredResources: []
        ignoredResourceGroups: []
        profiles: []
      rules: {}
      drains:
        enabled: false
        namespaceSelector:
          matchLabels: {}
          matchExpressions: []
        deadline: 90s
        longDeadline: 5m
        patientCallers: ['eks:node-manager', aksService, '*@container-engine-robot.iam.gserviceaccount.com']
        maxSurges: 250
        heldCallers: []
        exemptCallers: []
        fullCapacity: false
        quiet: false
      objectives:
        namespaces: []
        latency: {}
        histograms: {}
    name: policy.yaml
    mayAct:
      namespaces:
        include: []
        exclude: [kube-system]
        protected: [kube-system, bayplan-system, monitoring]
      paused: false
      powers:
      - name: a text
        mode: observe
        by: [buoyancy]
        detail: a text
      - name: repairs
        mode: 'off'
        by: []
        detail: ''
      - name: clean-ups
        mode: 'off'
        by: []
        detail: ''
      - name: surges
        mode: 'off'
        by: []
        detail: ''
      - name: plans
        mode: 'off'
        by: []
        detail: ''
      - name: consolidation
        mode: 'off'
        by: []
        detail: ''
      - name: enrolment
        mode: 'off'
        by: []
        detail: ''
      - name: drains
        mode: 'off'
        by: []
        detail: ''
      rightsNeeded: []
      lists:
        enforce: []
        drains: []
policy check invalid.yaml: {exit: 3}
policy check invalid.yaml --output json:
  exit: 3
  json:
    valid: false
    errors:
    - {file: invalid.yaml, line: 3, path: buoyancy.maxHold, message: a text}
    - {file: invalid.yaml, line: 4, path: unknown, message: a text}
    warnings: []
policy check --preset unknown: {exit: 2}
policy preset: {exit: 0}
policy preset unknown: {exit: 2}
policy schema: {exit: 0}
snapshot save missing/saved.json: {exit: 2}
snapshot save saved.json --policy policy.yaml: {exit: 0}
snapshot save saved.json --kubeconfig nowhere.yaml: {exit: 5}
plan solve: {exit: 2}
plan solve missing.json: {exit: 2}
plan solve problem.json: {exit: 6}
plan solve snapshot.json --price much: {exit: 2}
plan solve snapshot.json --policy invalid.yaml: {exit: 3}
plan solve snapshot.json --policy policy.yaml --output json:
  exit: 0
  json:
    plan:
    - {action: move, pod: default/pod3, from: n2, to: n1, priority: 0, reason: a text}
    - {action: place, pod: default/pod4, from: null, to: n2, priority: 0, reason: a text}
    why: a text
    proof: improved-proven
    solver: repaired
    seconds: a number
    vector:
    - {name: 'V[0]', meaning: a text, plan: 0, nothing: 0, bound: 0, gap: a number}
    - {name: 'U[0]', meaning: a text, plan: 0, nothing: 1, bound: 0, gap: a number}
    - {name: D, meaning: a text, plan: 1, nothing: 0, bound: 1, gap: a number}
    timings: {build: a number, solve: a number, check: a number, search: a number}
    counts: a number
    troubles: []
    curve:
    - {price: 3, placed: 1, disruptions: 1, moved: 1, evicted: 0, proof: improved-proven, seconds: a number}
    - {price: 6, placed: 1, disruptions: 1, moved: 1, evicted: 0, proof: improved-proven, seconds: a number}
    - {price: 12, placed: 1, disruptions: 1, moved: 1, evicted: 0, proof: improved-proven, seconds: a number}
    - {price: any, placed: 1, disruptions: 1, moved: 1, evicted: 0, proof: improved-proven, seconds: a number}
    waiting: []
    leftOut: []
    fixed: {}
    fixedExample: {}
    forbidden: null
plan solve saved.json --policy policy.yaml --output json --no-curve:
  exit: 0
  json:
    plan:
    - {action: place, pod: default/late-0, from: null, to: n3, priority: 0, reason: a text}
    why: a text
    proof: improved-proven
    solver: repaired
    seconds: a number
    vector:
    - {name: 'V[0]', meaning: a text, plan: 0, nothing: 0, bound: 0, gap: a number}
    - {name: 'U[0]', meaning: a text, plan: 0, nothing: 1, bound: 0, gap: a number}
    - {name: D, meaning: a text, plan: 0, nothing: 0, bound: 0, gap: a number}
    timings: {build: a number, solve: a number, check: a number, search: a number}
    counts: a number
    troubles: []
    curve: []
    waiting: []
    leftOut: [a text]
    fixed: {}
    fixedExample: {}
    forbidden: null
plan solve --live --policy policy.yaml --output json --no-curve --solver released:
  exit: 0
  json:
    plan:
    - {action: place, pod: default/late-0, from: null, to: n3, priority: 0, reason: a text}
    why: a text
    proof: improved-proven
    solver: released
    seconds: a number
    vector:
    - {name: 'V[0]', meaning: a text, plan: 0, nothing: 0, bound: 0, gap: a number}
    - {name: 'U[0]', meaning: a text, plan: 0, nothing: 1, bound: 0, gap: a number}
    - {name: D, meaning: a text, plan: 0, nothing: 0, bound: 0, gap: a number}
    timings: {build: a number, solve: a number, check: a number, search: a number}
    counts: a number
    troubles: []
    curve: []
    waiting: []
    leftOut: [a text]
    fixed: {}
    fixedExample: {}
    forbidden: null
plan replay problem.json --solver repaired: {exit: 0}
plan replay snapshot.json: {exit: 6}
plan show --output json:
  exit: 0
  json:
  - name: plan-2
    phase: Evicting
    mode: enforce
    trigger: ''
    reason: ''
    placed: 0/1
    moved: 0/1
    evicted: 0/0
    finishedAt: null
    vector: {}
    policyHash: a hash
    conditions:
    - {type: Installed, status: 'True', reason: Acknowledged, message: '', lastTransitionTime: a time}
    entries:
    - {action: move, pod: default/web-0, uid: u1, from: n2, to: n1, workload: null, reason: a text}
    - {action: place, pod: default/late-0, uid: u2, from: null, to: n2, workload: null, reason: ''}
  - name: plan-1
    phase: Aborted
    mode: enforce
    trigger: periodic
    reason: a text
    placed: 0/1
    moved: 0/1
    evicted: 0/0
    finishedAt: a time
    vector: {}
    policyHash: a hash
    conditions: []
    entries:
    - {action: move, pod: default/web-0, uid: u1, from: n2, to: n1, workload: null, reason: a text}
    - {action: place, pod: default/late-0, uid: u2, from: null, to: n2, workload: null, reason: ''}
plan show plan-1 --output json:
  exit: 0
  json:
  - name: plan-1
    phase: Aborted
    mode: enforce
    trigger: periodic
    reason: a text
    placed: 0/1
    moved: 0/1
    evicted: 0/0
    finishedAt: a time
    vector: {}
    policyHash: a hash
    conditions: []
    entries:
    - {action: move, pod: default/web-0, uid: u1, from: n2, to: n1, workload: null, reason: a text}
    - {action: place, pod: default/late-0, uid: u2, from: null, to: n2, workload: null, reason: ''}
plan show unknown: {exit: 2}
plan show --kubeconfig nowhere.yaml: {exit: 5}
plan abort plan-1: {exit: 2}
plan abort: {exit: 0}
plan abort --kubeconfig nowhere.yaml: {exit: 5}
descheduler run --once --policy policy.yaml --output json:
  exit: 0
  json:
    at: a time
    mode: observe
    leading: true
    policyHash: a hash
    duration: a number
    summary: a text
    decisions:
    - decision: observed
      rule: buoyancy
      trouble: a text
      node: n1
      pod: default/api-0
      workload: a text
      destination: n2
      reason: a text
      rail: null
      message: null
      answer: a text
      evidence: {headroom: a number, node.cpu: a number, pod.cpu: a number}
    landings: []
    troubles: {}
    surges: []
    state: observing
    cause: a text
descheduler run --once --policy invalid.yaml: {exit: 3}
descheduler run --once --policy policy.yaml --interval 15: {exit: 2}
descheduler run --once --policy policy.yaml --kubeconfig nowhere.yaml: {exit: 5}
extender run --policy invalid.yaml: {exit: 3}
extender run --policy policy.yaml --host 10.0.0.7: {exit: 2}
extender run --policy policy.yaml --port 8889: {exit: 2}
extender run --policy policy.yaml --kubeconfig nowhere.yaml: {exit: 5}
policy check short-policy.yaml --output json:
  exit: 3
  json:
    valid: false
    errors: []
    warnings: []
policy import descheduler-policy.yaml: {exit: 0}
policy import policy.yaml: {exit: 3}
policy check presets-92ad70f0/kubelet-psi.yaml: {exit: 0}
