apiVersion: bayplan.dev/v1alpha1
kind: Policy
enforce:
- shop
adaptToSingleRuns: true
scope:
  namespaces:
    include: []
    exclude:
    - kube-system
    - bayplan-system
    - monitoring
  podSelector:
    matchLabels: {}
    matchExpressions: []
  schedulerNames:
  - bayplan-scheduler
  enrolment: true
  excludeNodes: []
scheduler:
  ignoredResources: []
  ignoredResourceGroups: []
  profiles: []
signals:
  source: prometheus
  prometheus:
    url: http://prometheus.monitoring:9090
    timeout: 5s
    insecureSkipVerify: false
    headers: {}
  kubelet:
    timeout: 5s
    insecureSkipVerify: false
  step: 15s
  calmStep: 1m
  staleAfter: 1m
  pinned: []
  minCoverage: 0.8
  estimatePressure: false
  countUnmeasurableNodes: false
  nodeLabel:
  - node
  - instance
  - kubernetes_node
  podLabel:
  - pod
  namespaceLabel:
  - namespace
  workloadLabel:
  - workload
  - deployment
  - statefulset
  resources:
    cpu:
      node: 1 - max by (node, instance) ( avg by (node, instance) (sum without (mode) ( rate(node_cpu_seconds_total{mode=~"idle|iowait",$selector}[$rateWindow])))
        or label_replace(avg by (node, instance) (sum without (mode) ( deriv(node_cpu_seconds_total{mode=~"idle|iowait",$selector}[$rateWindow]))),
        "of", "slope", "", ""))
      pressure: max by (node, instance) (rate(node_pressure_cpu_waiting_seconds_total{$selector}[$rateWindow]) or
        label_replace( deriv(node_pressure_cpu_waiting_seconds_total{$selector}[$rateWindow]), "of", "slope", "",
        ""))
      gate: 0.7
      pod: max by (namespace, pod) ( rate(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow])
        or label_replace( deriv(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow]),
        "of", "slope", "", "") or sum by (namespace, pod) (max by (namespace, pod, container) ( rate(container_cpu_usage_seconds_total{container!="",container!="POD",pod!="",$selector}[$rateWindow]))))
      podPer: allocatable
      workload: sum by (namespace, workload) (label_replace(label_replace( max by (namespace, pod) ( rate(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow])
        or sum by (namespace, pod) (max by (namespace, pod, container) ( rate(container_cpu_usage_seconds_total{container!="",container!="POD",pod!="",$selector}[$rateWindow])))),
        "workload", "$1", "pod", "(.+)"), "workload", "$1$2", "pod", "(.+?)(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|[0-9]{1,5})|(.{47,58}?)(?:-[bcdfghjklmnpqrstvwxz2456789]{1,10})?[bcdfghjklmnpqrstvwxz2456789]{5}"))
      history: avg by (namespace, workload) (label_replace(label_replace( max by (namespace, pod) ( rate(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow])
        or sum by (namespace, pod) (max by (namespace, pod, container) ( rate(container_cpu_usage_seconds_total{container!="",container!="POD",pod!="",$selector}[$rateWindow])))),
        "workload", "$1", "pod", "(.+)"), "workload", "$1$2", "pod", "(.+?)(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|[0-9]{1,5})|(.{47,58}?)(?:-[bcdfghjklmnpqrstvwxz2456789]{1,10})?[bcdfghjklmnpqrstvwxz2456789]{5}"))
      age: time() - min by (node, instance) ( label_replace(max by (node, instance) (max_over_time(timestamp( node_cpu_seconds_total{cpu="0",mode="idle",$selector})[5m:15s])),
        "of", "use", "", "") or label_replace(max by (node, instance) (max_over_time(timestamp( node_pressure_cpu_waiting_seconds_total{$selector})[5m:15s])),
        "of", "pressure", "", ""))
      podAge: time() - max by (namespace, pod) (max_over_time(timestamp( container_cpu_usage_seconds_total{pod!="",$selector})[2m:15s]))
      zero: 0.0
      full: 1.0
      rateWindow: 1m
      additive: true
    memory:
      node: max by (node, instance) (last_over_time( container_memory_working_set_bytes{id=~".*/kubepods(.slice)?",$selector}[$rateWindow]))
        or sum by (node, instance) (max by (node, instance, namespace, pod) (last_over_time( container_memory_working_set_bytes{container="",pod!="",$selector}[$rateWindow]))
        or sum by (node, instance, namespace, pod) (max by (node, instance, namespace, pod, container) (last_over_time(
        container_memory_working_set_bytes{container!="",container!="POD",pod!="",$selector}[$rateWindow]))))
      nodePer: allocatable
      available: min by (node, instance) ( node_memory_MemTotal_bytes{$selector} - node_memory_Active_bytes{$selector}
        - node_memory_Inactive_anon_bytes{$selector} - node_memory_Unevictable_bytes{$selector}) - 100 * 2^20
      cache: max by (node, instance) (last_over_time( container_memory_total_active_file_bytes{id=~".*/kubepods(.slice)?",$selector}[$rateWindow]))
        or sum by (node, instance) (max by (node, instance, namespace, pod) (last_over_time( container_memory_total_active_file_bytes{container="",pod!="",$selector}[$rateWindow]))
        or sum by (node, instance, namespace, pod) (max by (node, instance, namespace, pod, container) (last_over_time(
        container_memory_total_active_file_bytes{container!="",container!="POD",pod!="",$selector}[$rateWindow]))))
      gate: 0.7
      pod: max by (namespace, pod) (last_over_time( container_memory_working_set_bytes{container="",pod!="",$selector}[$rateWindow]))
        or sum by (namespace, pod) (max by (namespace, pod, container) (last_over_time( container_memory_working_set_bytes{container!="",container!="POD",pod!="",$selector}[$rateWindow])))
      podPer: allocatable
      age: time() - max by (node, instance) (max_over_time(timestamp(machine_memory_bytes{$selector})[5m:15s]))
      podAge: time() - max by (namespace, pod) (max_over_time(timestamp( container_memory_working_set_bytes{pod!="",$selector})[2m:15s]))
      zero: 0.0
      full: 0.95
      rateWindow: 1m
      additive: true
    io:
      node: min by (node, instance) (max without (of) (rate(node_pressure_io_waiting_seconds_total{$selector}[$rateWindow])
        or label_replace( deriv(node_pressure_io_waiting_seconds_total{$selector}[$rateWindow]), "of", "slope",
        "", "")) or label_replace(sum without (device) ( rate(node_disk_io_time_seconds_total{$selector}[$rateWindow])),
        "of", "disks", "", ""))
      gate: 0.7
      pod: max by (namespace, pod) (rate(container_pressure_io_waiting_seconds_total{pod!="",$selector}[$rateWindow])
        or label_replace( deriv(container_pressure_io_waiting_seconds_total{pod!="",$selector}[$rateWindow]), "of",
        "slope", "", ""))
      podPer: one
      age: time() - max by (node, instance) (max_over_time(timestamp( node_pressure_io_waiting_seconds_total{$selector})[5m:15s]))
      podAge: time() - max by (namespace, pod) (max_over_time(timestamp( container_pressure_io_waiting_seconds_total{pod!="",$selector})[2m:15s]))
      zero: 0.0
      full: 1.0
      rateWindow: 1m
      additive: false
slos: []
objectives:
  namespaces:
  - '*'
  latency: {}
  histograms: {}
buoyancy:
  filterBelow: 0.1
  descheduleBelow: 0.0
  descheduleAfter: 3m
  clearAbove: 0.05
  includeSlack: score
  maxRefusedNodes: 0.5
  maxHold: 5m
rules:
  memory:
    type: memory
    enabled: true
    scope:
      namespaces:
        include: []
        exclude: []
      namespaceSelector:
        matchLabels: {}
        matchExpressions: []
      podSelector:
        matchLabels: {}
        matchExpressions: []
      nodeSelector:
        matchLabels: {}
        matchExpressions: []
      ownerKinds:
        include: []
        exclude: []
      minReplicas: 0
      minPodAge: 0s
      onlyWithPdb: false
    limits: []
    windows: []
    withoutDestination: false
    after: 45s
  expectedOverload:
    type: expectedOverload
    enabled: true
    scope:
      namespaces:
        include: []
        exclude: []
      namespaceSelector:
        matchLabels: {}
        matchExpressions: []
      podSelector:
        matchLabels: {}
        matchExpressions: []
      nodeSelector:
        matchLabels: {}
        matchExpressions: []
      ownerKinds:
        include: []
        exclude: []
      minReplicas: 0
      minPodAge: 0s
      onlyWithPdb: false
    limits: []
    windows: []
    withoutDestination: false
    price: 0.02
    swaps: true
  nodeTaints:
    type: nodeTaints
    enabled: true
    scope:
      namespaces:
        include: []
        exclude: []
      namespaceSelector:
        matchLabels: {}
        matchExpressions: []
      podSelector:
        matchLabels: {}
        matchExpressions: []
      nodeSelector:
        matchLabels: {}
        matchExpressions: []
      ownerKinds:
        include: []
        exclude: []
      minReplicas: 0
      minPodAge: 0s
      onlyWithPdb: false
    limits: []
    windows: []
    withoutDestination: false
    includedTaints: []
    excludedTaints: []
  nodeAffinity:
    type: nodeAffinity
    enabled: true
    scope:
      namespaces:
        include: []
        exclude: []
      namespaceSelector:
        matchLabels: {}
        matchExpressions: []
      podSelector:
        matchLabels: {}
        matchExpressions: []
      nodeSelector:
        matchLabels: {}
        matchExpressions: []
      ownerKinds:
        include: []
        exclude: []
      minReplicas: 0
      minPodAge: 0s
      onlyWithPdb: false
    limits: []
    windows: []
    withoutDestination: false
  podAntiAffinity:
    type: podAntiAffinity
    enabled: true
    scope:
      namespaces:
        include: []
        exclude: []
      namespaceSelector:
        matchLabels: {}
        matchExpressions: []
      podSelector:
        matchLabels: {}
        matchExpressions: []
      nodeSelector:
        matchLabels: {}
        matchExpressions: []
      ownerKinds:
        include: []
        exclude: []
      minReplicas: 0
      minPodAge: 0s
      onlyWithPdb: false
    limits: []
    windows: []
    withoutDestination: false
  podAffinity:
    type: podAffinity
    enabled: true
    scope:
      namespaces:
        include: []
        exclude: []
      namespaceSelector:
        matchLabels: {}
        matchExpressions: []
      podSelector:
        matchLabels: {}
        matchExpressions: []
      nodeSelector:
        matchLabels: {}
        matchExpressions: []
      ownerKinds:
        include: []
        exclude: []
      minReplicas: 0
      minPodAge: 0s
      onlyWithPdb: false
    limits: []
    windows: []
    withoutDestination: false
  topologySpread:
    type: topologySpread
    enabled: true
    scope:
      namespaces:
        include: []
        exclude: []
      namespaceSelector:
        matchLabels: {}
        matchExpressions: []
      podSelector:
        matchLabels: {}
        matchExpressions: []
      nodeSelector:
        matchLabels: {}
        matchExpressions: []
      ownerKinds:
        include: []
        exclude: []
      minReplicas: 0
      minPodAge: 0s
      onlyWithPdb: false
    limits: []
    windows: []
    withoutDestination: false
  tooManyRestarts:
    type: tooManyRestarts
    enabled: true
    scope:
      namespaces:
        include: []
        exclude: []
      namespaceSelector:
        matchLabels: {}
        matchExpressions: []
      podSelector:
        matchLabels: {}
        matchExpressions: []
      nodeSelector:
        matchLabels: {}
        matchExpressions: []
      ownerKinds:
        include: []
        exclude: []
      minReplicas: 0
      minPodAge: 0s
      onlyWithPdb: false
    limits: []
    windows: []
    withoutDestination: false
    threshold: 100
    states:
    - CrashLoopBackOff
    includeInitContainers: true
  objectives:
    type: objectives
    enabled: true
    scope:
      namespaces:
        include: []
        exclude: []
      namespaceSelector:
        matchLabels: {}
        matchExpressions: []
      podSelector:
        matchLabels: {}
        matchExpressions: []
      nodeSelector:
        matchLabels: {}
        matchExpressions: []
      ownerKinds:
        include: []
        exclude: []
      minReplicas: 0
      minPodAge: 0s
      onlyWithPdb: false
    limits: []
    windows: []
    withoutDestination: false
    price: 0.02
  evenOut:
    type: evenOut
    enabled: true
    scope:
      namespaces:
        include: []
        exclude: []
      namespaceSelector:
        matchLabels: {}
        matchExpressions: []
      podSelector:
        matchLabels: {}
        matchExpressions: []
      nodeSelector:
        matchLabels: {}
        matchExpressions: []
      ownerKinds:
        include: []
        exclude: []
      minReplicas: 0
      minPodAge: 0s
      onlyWithPdb: false
    limits:
    - scope: cluster
      max: 50
      window: 10m
    windows: []
    withoutDestination: false
eviction:
  mode: enforce
  paused: false
  limits:
  - scope: workload
    max: 1
    window: 10m
  - scope: namespace
    max: 5
    window: 10m
  - scope: node
    max: 1
    window: 3m
  - scope: cluster
    max: 10
    window: 10m
    orShare: 0.01
  victimsPerNode: 1
  minReadyReplicas: 2
  minPodAge: 5m
  readyFor: 30s
  consecutive: 3
  coolDown:
    initial: 10m
    factor: 2.0
    max: 1d
  restAfter: 5
  onlyIfNodeBelow: 0.3
  maxBreachedShare: 0.5
  fallBack: next
  destination: required
  netGain: required
  minRelief: 0.5
  placeholderRoom: true
  maxUnusableNodes: 0.35
  maxFailedWorkloads: 1
  evictPodsWithClaims: true
  protectedStorageClasses: []
  evictPodsWithHostPaths: false
  discardEmptyDirs:
    all: false
    memory: false
    injected: false
    maxSizeLimit: off
    matching:
    - paths:
      - /tmp
      - /var/tmp
      - /tmp/nginx
      - /dev/shm
      - /run
      - /run/*
      - /var/run
      - /var/run/*
      - /opt/bitnami/*/tmp
      - /opt/bitnami/*/var/run
      names: []
      ownerKinds: []
    - paths: []
      names:
      - istio-envoy
      - istio-data
      - workload-socket
      - credential-socket
      - workload-certs
      - linkerd-identity-end-entity
      - linkerd-proxy-init-xtables-lock
      ownerKinds: []
    - paths:
      - /cache
      - /var/cache
      - /var/cache/*
      - /.cache
      - /root/.cache
      - /home/*/.cache
      names: []
      ownerKinds:
      - Deployment
    - paths:
      - /opt/bitnami/*/conf
      - /opt/bitnami/*/etc
      - /bitnami/*/conf
      - /bitnami/*/rendered-conf
      - /opt/bitnami/*/logs
      - /opt/bitnami/*/log
      - /emptydir
      - /certs
      - /etc/ssl/certs
      - /app/config/gpg/keys
      - /opt/bitnami/metrics-server/apiserver.local.config
      - /etc/nginx
      - /nginx
      - /ingress-controller
      - /etc/ingress-controller
      - /etc/ingress-controller/telemetry
      - /usr/local/apisix
      - /opt/bitnami/kong/server
      - /.config
      - /.console
      - /.mongodb
      names:
      - empty-dir
      ownerKinds:
      - Deployment
  likeRollingUpdate: true
  moveCost:
    statefulSet: 4
    claims: 3
  statefulSetsForLoad: opt-in
  deschedulerAnnotations:
    evictLiftsRails: false
    noEvictionPolicy: Mandatory
  surge:
    enabled: true
    withoutProbe: false
    argoRollouts: false
  scalableOwners: []
  protectedNamespaces:
  - kube-system
  - bayplan-system
  - monitoring
  retryFor: 30s
  landingTimeout: 10m
  maxRecords: 5000
steering:
  by: extender
  gates: false
  avoidSource: 10m
  reserveDestination: true
  sampleNodes: true
  requireExtender: true
plan:
  trigger: scheduling-failure
  mode: enforce
  relief: false
  violations: false
  blocking: false
  repairs: 2
  blockFor: 2s
  interval: 8s
  stableFor: 8s
  timeLimit: 10s
  solver: bayplan
  command: []
  order: placement-first
  evictForCount: false
  forNegativePriority: false
  alsoFor:
  - other-schedulers
  - daemon-sets
  - resizes
  - devices
  price: 8
  maxDisruptions: 20
  maxGrace: 1m
  waitForSlowPods: 10m
  waitForJobs: 15m
  waitForAutoscaler: 10m
  hold: reservations
  maxHeld: 50
  beforePreemption: 0s
  realiseWithin: 30s
  nominate: false
  keeper: false
  keepRoom: []
  room:
    quietFor: 5m
    maxMoves: 4
    maxMovesPerDay: 12
  consolidation:
    mode: off
    nodeSelector:
      matchLabels: {}
      matchExpressions: []
    requestedBelow: {}
    margin: 0.1
    peakWindow: 1h
    prices: {}
    keepZones: true
    lastPods: pin
    pack: false
    quietFor: 10m
    maxNodes: 2
    limits:
    - scope: workload
      max: 3
      window: 10m
    - scope: cluster
      max: 60
      window: 10m
    removeWithin: 30m
  eviction:
    limits:
    - scope: workload
      max: 8
      window: 10m
      orShare: 1.0
    - scope: node
      max: 16
      window: 10m
    - scope: cluster
      max: 40
      window: 10m
    victimsPerWorkload: rolling-update
    minReadyReplicas: 1
    minPodAge: 5m
    coolDown:
      initial: 10m
      factor: 2.0
      max: 1d
drains:
  enabled: true
  namespaceSelector:
    matchLabels: {}
    matchExpressions: []
  deadline: 90s
  longDeadline: 5m
  patientCallers:
  - eks:node-manager
  - aksService
  - '*@container-engine-robot.iam.gserviceaccount.com'
  heldCallers: []
  exemptCallers: []
  fullCapacity: false
  maxSurges: 250
  quiet: false
