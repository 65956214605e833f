cases: plain bare static daemon job stateful custom-owner critical other-scheduler one-replica two-replicas paused-rollout unready-siblings budget gang negative small
  veto veto-on-workload veto-on-node veto-mistyped preference unsafe evict-with-data permits-false permits-expired permits-evict permits-safe tmp data memory-volume
  host-path inline-volume claim local-claim zonal-claim device full full-of-batch full-of-leavers full-of-unstarted full-of-nominated full-of-shrinking outranks warm
  unmeasured cordoned tainted pod-tolerates template-tolerates pinned pod-pinned pod-selects pod-is-larger init-is-larger sidecar-is-larger whole-is-larger overhead
  cool-is-leaving cool-has-pressure cool-is-discouraged compares-taint gpu host-port apart beside spread spread-by-revision source-cordoned source-tainted source-windows
  apart-and-cool-is-leaving bare-and-cool-is-leaving claim-and-small compares-taint-and-template-tolerates gang-and-full-of-nominated host-port-and-job job-and-daemon
  job-and-source-windows permits-safe-and-budget pinned-and-whole-is-larger veto-on-workload-and-one-replica zonal-claim-and-memory-volume placeholder full-of-placeholders
  full-of-idlers beside-unmeasured-nodes
presets:
  cadvisor-resctrl-perf:
    settings:
      apiVersion: bayplan.dev/v1alpha1
      kind: Policy
      scope:
        namespaces:
          exclude: [kube-system, bayplan-system, monitoring]
        podSelector: {}
        schedulerNames: [bayplan-scheduler]
      signals:
        source: prometheus
        prometheus: {url: 'http://prometheus.monitoring:9090', timeout: 5s}
        step: 15s
        staleAfter: 60s
        minCoverage: 80%
        nodeLabel: [node, instance, kubernetes_node]
        resources:
          cpu: {node: node_cpu, pod: pod_cpu, podPer: allocatable, workload: workload_cpu, age: age_cpu, podAge: podAge_cpu, zero: 0, full: 1, rateWindow: 1m, additive: true}
          llc: {node: node_llc, pod: pod_llc, podPer: one, age: age_llc, podAge: podAge_llc, zero: 0.1, full: 0.6, rateWindow: 1m, additive: false}
          memory-bandwidth: {node: node_memory-bandwidth, pod: pod_memory-bandwidth, podPer: one, age: age_memory-bandwidth, podAge: podAge_memory-bandwidth, zero: 0,
            full: 80000000000.0, rateWindow: 1m, additive: true}
      slos: []
      buoyancy: {filterBelow: 0.1, descheduleBelow: 0, descheduleAfter: 3m, clearAbove: 0.05, includeSlack: score, maxRefusedNodes: 50%, maxHold: 5m}
      eviction:
        mode: observe
        paused: false
        limits:
        - {scope: cluster, max: 1000, window: 1d}
        minReadyReplicas: 2
        minPodAge: 5m
        consecutive: 3
        coolDown: {initial: 10m, factor: 2, max: 24h}
        onlyIfNodeBelow: 0.3
        maxBreachedShare: 50%
      steering: {avoidSource: 10m}
      plan:
        trigger: 'off'
        mode: observe
        relief: false
        blocking: false
        price: 8
        maxDisruptions: 20
        maxGrace: 60s
        hold: reservations
        beforePreemption: 0s
        eviction:
          limits:
          - {scope: workload, max: 1, window: 10m}
          - {scope: node, max: 5, window: 10m}
          - {scope: cluster, max: 40, window: 10m}
          minReadyReplicas: 1
          minPodAge: 5m
          coolDown: {initial: 10m, factor: 2, max: 24h}
    evicts: {traits: claim/app-0 compares-taint/app-0 cool-has-pressure/app-0 cool-is-discouraged/app-0 cool-is-leaving/app-0 negative/app-0 paused-rollout/app-0
        permits-evict/app-0 permits-expired/app-0 permits-false/app-0 permits-safe/app-0 plain/app-0 pod-tolerates/app-0 source-tainted/app-0 stateful/app-0, placeholders: '',
      mixed: ''}
  cautious:
    settings:
      apiVersion: bayplan.dev/v1alpha1
      kind: Policy
      scope:
        namespaces:
          exclude: [kube-system, bayplan-system, monitoring]
        podSelector: {}
        schedulerNames: [bayplan-scheduler]
      signals:
        source: prometheus
        prometheus: {url: 'http://prometheus.monitoring:9090', timeout: 5s}
        step: 15s
        staleAfter: 60s
        minCoverage: 80%
        nodeLabel: [node, instance, kubernetes_node]
        resources:
          cpu: {node: node_cpu, pressure: pressure_cpu, gate: 0.7, pod: pod_cpu, podPer: allocatable, workload: workload_cpu, age: age_cpu, podAge: podAge_cpu, zero: 0,
            full: 1, rateWindow: 1m, additive: true}
          memory: {node: node_memory, pod: pod_memory, podPer: one, age: age_memory, podAge: podAge_memory, zero: 0, full: 1, rateWindow: 1m, additive: false}
          io: {node: node_io, pod: pod_io, podPer: one, age: age_io, podAge: podAge_io, zero: 0, full: 1, rateWindow: 1m, additive: false}
      slos: []
      buoyancy: {filterBelow: 0.05, descheduleBelow: -0.1, descheduleAfter: 10m, clearAbove: 0.05, includeSlack: score, maxRefusedNodes: 20%, maxHold: 5m}
      eviction:
        mode: observe
        paused: false
        limits:
        - {scope: cluster, max: 1000, window: 1d}
        victimsPerNode: 1
        minReadyReplicas: 3
        minPodAge: 30m
        readyFor: 2m
        consecutive: 8
        coolDown: {initial: 1h, factor: 2, max: 24h}
        onlyIfNodeBelow: 0.15
        maxBreachedShare: 34%
        fallBack: next
        destination: required
        netGain: required
        maxUnusableNodes: 20%
        evictPodsWithClaims: false
      steering: {avoidSource: 30m}
      plan:
        trigger: 'off'
        mode: observe
        relief: false
        blocking: false
        price: 3
        maxDisruptions: 8
        maxGrace: 60s
        hold: reservations
        beforePreemption: 0s
        eviction:
          limits:
          - {scope: workload, max: 1, window: 1h}
          - {scope: namespace, max: 3, window: 1h}
          - {scope: node, max: 2, window: 15m}
          - {scope: cluster, max: 8, window: 1h}
          minReadyReplicas: 2
          minPodAge: 30m
          coolDown: {initial: 1h, factor: 2, max: 24h}
    evicts: {traits: compares-taint/app-0 cool-has-pressure/app-0 cool-is-discouraged/app-0 cool-is-leaving/app-0 negative/app-0 paused-rollout/app-0 permits-evict/app-0
        permits-expired/app-0 permits-false/app-0 permits-safe/app-0 plain/app-0 pod-tolerates/app-0 source-tainted/app-0 stateful/app-0, placeholders: '', mixed: ''}
  kubelet-psi:
    settings:
      apiVersion: bayplan.dev/v1alpha1
      kind: Policy
      scope:
        namespaces:
          exclude: [kube-system, bayplan-system, monitoring]
        podSelector: {}
        schedulerNames: [bayplan-scheduler]
      signals:
        source: prometheus
        prometheus: {url: 'http://prometheus.monitoring:9090', timeout: 5s}
        step: 15s
        staleAfter: 60s
        minCoverage: 80%
        nodeLabel: [node, instance, kubernetes_node]
        resources:
          cpu: {node: node_cpu, pressure: pressure_cpu, gate: 0.7, pod: pod_cpu, podPer: allocatable, workload: workload_cpu, age: age_cpu, podAge: podAge_cpu, zero: 0,
            full: 1, rateWindow: 1m, additive: true}
          memory: {node: node_memory, pod: pod_memory, podPer: one, age: age_memory, podAge: podAge_memory, zero: 0, full: 1, rateWindow: 1m, additive: false}
          io: {node: node_io, pod: pod_io, podPer: one, age: age_io, podAge: podAge_io, zero: 0, full: 1, rateWindow: 1m, additive: false}
      slos: []
      buoyancy: {filterBelow: 0.1, descheduleBelow: 0, descheduleAfter: 3m, clearAbove: 0.05, includeSlack: score, maxRefusedNodes: 50%, maxHold: 5m}
      eviction:
        mode: observe
        paused: false
        limits:
        - {scope: cluster, max: 1000, window: 1d}
        minReadyReplicas: 2
        minPodAge: 5m
        consecutive: 3
        coolDown: {initial: 10m, factor: 2, max: 24h}
        onlyIfNodeBelow: 0.3
        maxBreachedShare: 50%
      steering: {avoidSource: 10m}
      plan:
        trigger: 'off'
        mode: observe
        relief: false
        blocking: false
        price: 8
        maxDisruptions: 20
        maxGrace: 60s
        hold: reservations
        beforePreemption: 0s
        eviction:
          limits:
          - {scope: workload, max: 1, window: 10m}
          - {scope: node, max: 5, window: 10m}
          - {scope: cluster, max: 40, window: 10m}
          minReadyReplicas: 1
          minPodAge: 5m
          coolDown: {initial: 10m, factor: 2, max: 24h}
    evicts: {traits: claim/app-0 compares-taint/app-0 cool-has-pressure/app-0 cool-is-discouraged/app-0 cool-is-leaving/app-0 negative/app-0 paused-rollout/app-0
        permits-evict/app-0 permits-expired/app-0 permits-false/app-0 permits-safe/app-0 plain/app-0 pod-tolerates/app-0 source-tainted/app-0 stateful/app-0, placeholders: '',
      mixed: ''}
  metrics-server:
    settings:
      apiVersion: bayplan.dev/v1alpha1
      kind: Policy
      scope:
        namespaces:
          exclude: [kube-system, bayplan-system, monitoring]
        podSelector: {}
        schedulerNames: [bayplan-scheduler]
      signals:
        source: prometheus
        step: 15s
        staleAfter: 60s
        minCoverage: 80%
        resources:
          cpu: {podPer: allocatable, zero: 0, full: 0.85, rateWindow: 1m, additive: true, node: node_cpu, pod: pod_cpu, age: age_cpu, podAge: podAge_cpu}
          memory: {podPer: allocatable, zero: 0, full: 0.85, rateWindow: 1m, additive: true, node: node_memory, pod: pod_memory, age: age_memory, podAge: podAge_memory}
      slos: []
      buoyancy: {filterBelow: 0.1, descheduleBelow: 0, descheduleAfter: 3m, clearAbove: 0.05, includeSlack: score, maxRefusedNodes: 50%, maxHold: 5m}
      eviction:
        mode: observe
        paused: false
        limits:
        - {scope: cluster, max: 1000, window: 1d}
        minReadyReplicas: 2
        minPodAge: 5m
        consecutive: 1
        coolDown: {initial: 10m, factor: 2, max: 24h}
      steering: {avoidSource: 10m}
      plan:
        trigger: 'off'
        mode: observe
        relief: false
        blocking: false
        price: 8
        maxDisruptions: 20
        maxGrace: 60s
        hold: reservations
        beforePreemption: 0s
        eviction:
          limits:
          - {scope: workload, max: 1, window: 10m}
          - {scope: node, max: 5, window: 10m}
          - {scope: cluster, max: 40, window: 10m}
          minReadyReplicas: 1
          minPodAge: 5m
          coolDown: {initial: 10m, factor: 2, max: 24h}
    evicts: {traits: claim/app-0 compares-taint/app-0 cool-has-pressure/app-0 cool-is-discouraged/app-0 cool-is-leaving/app-0 negative/app-0 paused-rollout/app-0
        permits-evict/app-0 permits-expired/app-0 permits-false/app-0 permits-safe/app-0 plain/app-0 pod-tolerates/app-0 source-tainted/app-0 stateful/app-0, placeholders: '',
      mixed: ''}
  paper:
    settings:
      apiVersion: bayplan.dev/v1alpha1
      kind: Policy
      scope:
        namespaces:
          exclude: [kube-system, bayplan-system, monitoring]
        podSelector: {}
        schedulerNames: [bayplan-scheduler]
      signals:
        source: prometheus
        prometheus: {url: 'http://prometheus.monitoring:9090', timeout: 5s}
        step: 15s
        staleAfter: 60s
        minCoverage: 80%
        nodeLabel: [node, instance, kubernetes_node]
        resources:
          cpu: {node: node_cpu, pod: pod_cpu, podPer: allocatable, workload: workload_cpu, age: age_cpu, podAge: podAge_cpu, zero: 0, full: 1, rateWindow: 1m, additive: true}
          llc: {node: node_llc, pod: pod_llc, podPer: one, age: age_llc, podAge: podAge_llc, zero: 0.1, full: 0.6, rateWindow: 1m, additive: false}
          memory-bandwidth: {node: node_memory-bandwidth, pod: pod_memory-bandwidth, podPer: one, age: age_memory-bandwidth, podAge: podAge_memory-bandwidth, zero: 0,
            full: 80000000000.0, rateWindow: 1m, additive: true}
      slos: []
      buoyancy: {filterBelow: 0.1, descheduleBelow: 0, descheduleAfter: 0s, clearAbove: 0, includeSlack: filter, maxRefusedNodes: 100%, maxHold: 5m}
      eviction:
        mode: observe
        paused: false
        limits:
        - {scope: cluster, max: 1000, window: 1d}
        victimsPerNode: 1
        minReadyReplicas: 0
        minPodAge: 0s
        readyFor: 0s
        consecutive: 1
        coolDown: {initial: 0s, factor: 1, max: 0s}
        onlyIfNodeBelow: 'off'
        maxBreachedShare: 100%
        fallBack: none
        destination: 'off'
        netGain: 'off'
        placeholderRoom: false
        maxUnusableNodes: 100%
      steering: {avoidSource: 0s}
      plan:
        trigger: periodic
        mode: observe
        relief: false
        blocking: false
        repairs: 0
        blockFor: 11s
        interval: 8s
        stableFor: 8s
        timeLimit: 10s
        solver: released
        order: frozen
        evictForCount: true
        forNegativePriority: true
        price: any
        maxDisruptions: 500
        maxGrace: 1h
        hold: all
        maxHeld: 100000
        beforePreemption: 0s
        realiseWithin: 4s
        nominate: false
        eviction:
          limits: []
          victimsPerWorkload: any
          minReadyReplicas: 0
          minPodAge: 0s
          coolDown: {initial: 0s, factor: 1, max: 0s}
    evicts: {traits: apart-and-cool-is-leaving/app-0 apart/app-0 beside/app-0 claim-and-small/app-0 claim/app-0 compares-taint-and-template-tolerates/app-0 compares-taint/app-0
        cool-has-pressure/app-0 cool-is-discouraged/app-0 cool-is-leaving/app-0 cordoned/app-0 full-of-batch/app-0 full-of-leavers/app-0 full-of-nominated/app-0 full-of-shrinking/app-0
        full-of-unstarted/app-0 full/app-0 gpu/app-0 host-port/app-0 init-is-larger/app-0 negative/app-0 one-replica/app-0 outranks/app-0 overhead/app-0 paused-rollout/app-0
        permits-evict/app-0 permits-expired/app-0 permits-false/app-0 permits-safe/app-0 pinned-and-whole-is-larger/app-0 pinned/app-0 plain/app-0 pod-is-larger/app-0
        pod-pinned/app-0 pod-selects/app-0 pod-tolerates/app-0 sidecar-is-larger/app-0 small/app-0 source-tainted/app-0 spread-by-revision/app-0 spread/app-0 stateful/app-0
        tainted/app-0 template-tolerates/app-0 two-replicas/app-0 unmeasured/app-0 unready-siblings/app-0 warm/app-0 whole-is-larger/app-0 zonal-claim/app-0, placeholders: full-of-idlers/app-0
        full-of-placeholders/app-0, mixed: ''}
  recommended-v2:
    settings:
      apiVersion: bayplan.dev/v1alpha1
      kind: Policy
      scope:
        namespaces:
          exclude: [kube-system, bayplan-system, monitoring]
        podSelector: {}
        schedulerNames: [bayplan-scheduler]
        enrolment: true
      signals:
        source: prometheus
        prometheus: {url: 'http://prometheus.monitoring:9090', timeout: 5s}
        step: 15s
        staleAfter: 60s
        minCoverage: 80%
        countUnmeasurableNodes: false
        nodeLabel: [node, instance, kubernetes_node]
        resources:
          cpu: {node: node_cpu, pressure: pressure_cpu, gate: 0.7, pod: pod_cpu, podPer: allocatable, workload: workload_cpu, history: history_cpu, age: age_cpu,
            podAge: podAge_cpu, zero: 0, full: 1, rateWindow: 1m, additive: true}
          memory: {node: node_memory, nodePer: allocatable, available: available_memory, cache: 'max by (node, instance) (last_over_time( container_memory_total_active_file_bytes{id=~".*/kubepods(.slice)?",$selector}[$rateWindow]))
              or sum by (node, instance) (max by (node, instance, namespace, pod) (last_over_time( container_memory_total_active_file_bytes{container="",pod!="",$selector}[$rateWindow]))
              or sum by (node, instance, namespace, pod) (max by (node, instance, namespace, pod, container) (last_over_time( container_memory_total_active_file_bytes{container!="",container!="POD",pod!="",$selector}[$rateWindow]))))',
            pod: pod_memory, podPer: allocatable, age: age_memory, podAge: podAge_memory, zero: 0, full: 0.95, rateWindow: 1m, additive: true}
          io: {node: node_io, pod: pod_io, podPer: one, age: age_io, podAge: podAge_io, zero: 0, full: 1, rateWindow: 1m, additive: false}
        calmStep: 1m
      slos: []
      buoyancy: {filterBelow: 0.1, descheduleBelow: 0, descheduleAfter: 3m, clearAbove: 0.05, includeSlack: score, maxRefusedNodes: 50%, maxHold: 5m}
      rules:
        memory: {}
        expectedOverload: {enabled: true}
        nodeTaints: {enabled: true}
        nodeAffinity: {enabled: true}
        podAntiAffinity: {enabled: true}
        podAffinity: {enabled: true}
        topologySpread: {enabled: true}
        tooManyRestarts:
          threshold: 100
          states: [CrashLoopBackOff]
          includeInitContainers: true
        objectives: {enabled: true}
        evenOut: {enabled: true}
      eviction:
        mode: observe
        paused: false
        limits:
        - {scope: cluster, max: 1000, window: 1d}
        minReadyReplicas: 2
        minPodAge: 5m
        consecutive: 3
        coolDown: {initial: 10m, factor: 2, max: 24h}
        restAfter: 5
        onlyIfNodeBelow: 0.3
        maxBreachedShare: 50%
        surge: {enabled: true}
        placeholderRoom: true
        statefulSetsForLoad: opt-in
        moveCost: {statefulSet: 4, claims: 3}
        discardEmptyDirs:
          matching:
          - paths: [/tmp, /var/tmp, /tmp/nginx, /dev/shm, /run, /run/*, /var/run, /var/run/*, /opt/bitnami/*/tmp, /opt/bitnami/*/var/run]
          - names: [istio-envoy, istio-data, workload-socket, credential-socket, workload-certs, linkerd-identity-end-entity, linkerd-proxy-init-xtables-lock]
          - paths: [/cache, /var/cache, /var/cache/*, /.cache, /root/.cache, /home/*/.cache]
            ownerKinds: [Deployment]
          - paths: [/opt/bitnami/*/conf, /opt/bitnami/*/etc, /bitnami/*/conf, /bitnami/*/rendered-conf, /opt/bitnami/*/logs, /opt/bitnami/*/log, /emptydir, /certs,
              /etc/ssl/certs, /app/config/gpg/keys, /opt/bitnami/metrics-server/apiserver.local.config, /etc/nginx, /nginx, /ingress-controller, /etc/ingress-controller,
              /etc/ingress-controller/telemetry, /usr/local/apisix, /opt/bitnami/kong/server, /.config, /.console, /.mongodb]
            names: [empty-dir]
            ownerKinds: [Deployment]
        likeRollingUpdate: true
      steering: {avoidSource: 10m, reserveDestination: true, sampleNodes: true}
      plan:
        trigger: scheduling-failure
        mode: enforce
        relief: false
        blocking: false
        price: 8
        maxDisruptions: 20
        maxGrace: 60s
        hold: reservations
        beforePreemption: 0s
        eviction:
          limits:
          - {scope: workload, max: 8, orShare: 100%, window: 10m}
          - {scope: node, max: 16, window: 10m}
          - {scope: cluster, max: 40, window: 10m}
          minReadyReplicas: 1
          minPodAge: 5m
          coolDown: {initial: 10m, factor: 2, max: 24h}
          victimsPerWorkload: rolling-update
        alsoFor: [other-schedulers, daemon-sets, resizes, devices]
        waitForSlowPods: 10m
        waitForAutoscaler: 10m
        waitForJobs: 15m
      adaptToSingleRuns: true
      objectives:
        namespaces: ['*']
      drains: {enabled: true}
    evicts: {traits: claim/app-0 compares-taint/app-0 cool-has-pressure/app-0 cool-is-discouraged/app-0 cool-is-leaving/app-0 negative/app-0 paused-rollout/app-0
        permits-evict/app-0 permits-expired/app-0 permits-false/app-0 permits-safe/app-0 plain/app-0 pod-tolerates/app-0 pod-tolerates/app-1 pod-tolerates/app-2 pod-tolerates/app-3
        source-tainted/app-0 tmp/app-0, placeholders: full-of-idlers/app-0 full-of-placeholders/app-0, mixed: beside-unmeasured-nodes/app-0}
  recommended:
    settings:
      apiVersion: bayplan.dev/v1alpha1
      kind: Policy
      scope:
        namespaces:
          exclude: [kube-system, bayplan-system, monitoring]
        podSelector: {}
        schedulerNames: [bayplan-scheduler]
        enrolment: true
      signals:
        source: prometheus
        prometheus: {url: 'http://prometheus.monitoring:9090', timeout: 5s}
        step: 15s
        staleAfter: 60s
        minCoverage: 80%
        countUnmeasurableNodes: false
        nodeLabel: [node, instance, kubernetes_node]
        resources:
          cpu: {node: node_cpu, pressure: pressure_cpu, gate: 0.7, pod: pod_cpu, podPer: allocatable, workload: workload_cpu, history: history_cpu, age: age_cpu,
            podAge: podAge_cpu, zero: 0, full: 1, rateWindow: 1m, additive: true}
          memory: {node: node_memory, nodePer: allocatable, available: available_memory, cache: 'max by (node, instance) (last_over_time( container_memory_total_active_file_bytes{id=~".*/kubepods(.slice)?",$selector}[$rateWindow]))
              or sum by (node, instance) (max by (node, instance, namespace, pod) (last_over_time( container_memory_total_active_file_bytes{container="",pod!="",$selector}[$rateWindow]))
              or sum by (node, instance, namespace, pod) (max by (node, instance, namespace, pod, container) (last_over_time( container_memory_total_active_file_bytes{container!="",container!="POD",pod!="",$selector}[$rateWindow]))))',
            pod: pod_memory, podPer: allocatable, age: age_memory, podAge: podAge_memory, zero: 0, full: 0.95, rateWindow: 1m, additive: true}
          io: {node: node_io, pod: pod_io, podPer: one, age: age_io, podAge: podAge_io, zero: 0, full: 1, rateWindow: 1m, additive: false}
      slos: []
      buoyancy: {filterBelow: 0.1, descheduleBelow: 0, descheduleAfter: 3m, clearAbove: 0.05, includeSlack: score, maxRefusedNodes: 50%, maxHold: 5m}
      rules:
        memory: {}
        expectedOverload: {enabled: true}
        nodeTaints: {enabled: true}
        nodeAffinity: {enabled: true}
        podAntiAffinity: {enabled: true}
        podAffinity: {enabled: true}
        topologySpread: {enabled: true}
        tooManyRestarts:
          threshold: 100
          states: [CrashLoopBackOff]
          includeInitContainers: true
      eviction:
        mode: observe
        paused: false
        limits:
        - {scope: cluster, max: 1000, window: 1d}
        minReadyReplicas: 2
        minPodAge: 5m
        consecutive: 3
        coolDown: {initial: 10m, factor: 2, max: 24h}
        restAfter: 5
        onlyIfNodeBelow: 0.3
        maxBreachedShare: 50%
        surge: {enabled: true}
        placeholderRoom: true
        statefulSetsForLoad: opt-in
        moveCost: {statefulSet: 4, claims: 3}
        discardEmptyDirs:
          matching:
          - paths: [/tmp, /var/tmp, /tmp/nginx, /dev/shm, /run, /run/*, /var/run, /var/run/*, /opt/bitnami/*/tmp, /opt/bitnami/*/var/run]
          - names: [istio-envoy, istio-data, workload-socket, credential-socket, workload-certs, linkerd-identity-end-entity, linkerd-proxy-init-xtables-lock]
          - paths: [/cache, /var/cache, /var/cache/*, /.cache, /root/.cache, /home/*/.cache]
            ownerKinds: [Deployment]
          - paths: [/opt/bitnami/*/conf, /opt/bitnami/*/etc, /bitnami/*/conf, /bitnami/*/rendered-conf, /opt/bitnami/*/logs, /opt/bitnami/*/log, /emptydir, /certs,
              /etc/ssl/certs, /app/config/gpg/keys, /opt/bitnami/metrics-server/apiserver.local.config, /etc/nginx, /nginx, /ingress-controller, /etc/ingress-controller,
              /etc/ingress-controller/telemetry, /usr/local/apisix, /opt/bitnami/kong/server, /.config, /.console, /.mongodb]
            names: [empty-dir]
            ownerKinds: [Deployment]
      steering: {avoidSource: 10m, reserveDestination: true}
      plan:
        trigger: 'off'
        mode: observe
        relief: false
        blocking: false
        price: 8
        maxDisruptions: 20
        maxGrace: 60s
        hold: reservations
        beforePreemption: 0s
        eviction:
          limits:
          - {scope: workload, max: 1, window: 10m}
          - {scope: node, max: 5, window: 10m}
          - {scope: cluster, max: 40, window: 10m}
          minReadyReplicas: 1
          minPodAge: 5m
          coolDown: {initial: 10m, factor: 2, max: 24h}
    evicts: {traits: claim/app-0 compares-taint/app-0 cool-has-pressure/app-0 cool-is-discouraged/app-0 cool-is-leaving/app-0 negative/app-0 paused-rollout/app-0
        permits-evict/app-0 permits-expired/app-0 permits-false/app-0 permits-safe/app-0 plain/app-0 pod-tolerates/app-0 pod-tolerates/app-1 pod-tolerates/app-2 pod-tolerates/app-3
        source-tainted/app-0 tmp/app-0, placeholders: full-of-idlers/app-0 full-of-placeholders/app-0, mixed: beside-unmeasured-nodes/app-0}
  standalone:
    settings:
      apiVersion: bayplan.dev/v1alpha1
      kind: Policy
      signals: {source: none}
      rules:
        nodeTaints: {enabled: true}
        nodeAffinity: {enabled: true}
        podAntiAffinity: {enabled: true}
        podAffinity: {enabled: true}
        topologySpread: {enabled: true}
        tooManyRestarts:
          threshold: 100
          states: [CrashLoopBackOff]
          includeInitContainers: true
        failedPods:
          olderThan: 1d
          scope:
            ownerKinds:
              exclude: [Job]
      eviction:
        mode: observe
        surge: {enabled: false}
        limits:
        - {scope: cluster, max: 1000, window: 1d}
    evicts: {traits: beside/app-1 beside/app-2 beside/app-3 compares-taint-and-template-tolerates/app-1 compares-taint-and-template-tolerates/app-2 compares-taint-and-template-tolerates/app-3
        pinned/app-1 pinned/app-2 pinned/app-3 pod-tolerates/app-1 pod-tolerates/app-2 pod-tolerates/app-3 source-tainted/app-0 source-windows/app-0 spread/app-1
        tainted/app-1 tainted/app-2 tainted/app-3 template-tolerates/app-1 template-tolerates/app-2 template-tolerates/app-3, placeholders: '', mixed: ''}
rights:
  always: ['any address: connect 443/TCP', 'any address: connect 53/TCP', 'any address: connect 53/UDP', 'any address: connect 6443/TCP', 'any address: connect 9090/TCP',
    'bayplan-descheduler in *: get pods', 'bayplan-descheduler in *: list csidrivers.storage.k8s.io', 'bayplan-descheduler in *: list csinodes.storage.k8s.io', 'bayplan-descheduler
      in *: list daemonsets.apps', 'bayplan-descheduler in *: list deployments.apps', 'bayplan-descheduler in *: list deviceclasses.resource.k8s.io', 'bayplan-descheduler
      in *: list jobs.batch', 'bayplan-descheduler in *: list namespaces', 'bayplan-descheduler in *: list nodes', 'bayplan-descheduler in *: list persistentvolumeclaims',
    'bayplan-descheduler in *: list persistentvolumes', 'bayplan-descheduler in *: list poddisruptionbudgets.policy', 'bayplan-descheduler in *: list podgroups.scheduling.k8s.io',
    'bayplan-descheduler in *: list podgroups.scheduling.x-k8s.io', 'bayplan-descheduler in *: list pods', 'bayplan-descheduler in *: list replicasets.apps', 'bayplan-descheduler
      in *: list statefulsets.apps', 'bayplan-descheduler in *: list storageclasses.storage.k8s.io', 'bayplan-descheduler in *: list volumeattachments.storage.k8s.io',
    'bayplan-descheduler in *: watch csidrivers.storage.k8s.io', 'bayplan-descheduler in *: watch csinodes.storage.k8s.io', 'bayplan-descheduler in *: watch daemonsets.apps',
    'bayplan-descheduler in *: watch deployments.apps', 'bayplan-descheduler in *: watch deviceclasses.resource.k8s.io', 'bayplan-descheduler in *: watch jobs.batch',
    'bayplan-descheduler in *: watch namespaces', 'bayplan-descheduler in *: watch nodes', 'bayplan-descheduler in *: watch persistentvolumeclaims', 'bayplan-descheduler
      in *: watch persistentvolumes', 'bayplan-descheduler in *: watch poddisruptionbudgets.policy', 'bayplan-descheduler in *: watch podgroups.scheduling.k8s.io',
    'bayplan-descheduler in *: watch podgroups.scheduling.x-k8s.io', 'bayplan-descheduler in *: watch pods', 'bayplan-descheduler in *: watch replicasets.apps', 'bayplan-descheduler
      in *: watch statefulsets.apps', 'bayplan-descheduler in *: watch storageclasses.storage.k8s.io', 'bayplan-descheduler in *: watch volumeattachments.storage.k8s.io',
    'bayplan-descheduler in bayplan-system: create deschedulerreports.bayplan.dev', 'bayplan-descheduler in bayplan-system: create evictionrecords.bayplan.dev', 'bayplan-descheduler
      in bayplan-system: create leases.coordination.k8s.io', 'bayplan-descheduler in bayplan-system: delete evictionrecords.bayplan.dev', 'bayplan-descheduler in
      bayplan-system: get deschedulerreports.bayplan.dev', 'bayplan-descheduler in bayplan-system: get evictionrecords.bayplan.dev', 'bayplan-descheduler in bayplan-system:
      get leases.coordination.k8s.io bayplan-descheduler', 'bayplan-descheduler in bayplan-system: get placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system:
      get planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-descheduler in bayplan-system: list leases.coordination.k8s.io',
    'bayplan-descheduler in bayplan-system: list placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: patch evictionrecords.bayplan.dev', 'bayplan-descheduler
      in bayplan-system: patch placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: update deschedulerreports.bayplan.dev', 'bayplan-descheduler in
      bayplan-system: update leases.coordination.k8s.io bayplan-descheduler', 'bayplan-descheduler in bayplan-system: update planslots.bayplan.dev', 'bayplan-descheduler
      in bayplan-system: watch evictionrecords.bayplan.dev']
  with:
    defaults: &id002 ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: get events', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler
        in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        delete placementplans.bayplan.dev', 'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender
        in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io', 'bayplan-extender in bayplan-system:
        delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender
        in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-scheduler in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler',
      'bayplan-scheduler in *: get pods', 'bayplan-scheduler in *: list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler
        in *: watch pods', 'bayplan-scheduler in bayplan-system: create leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: delete leases.coordination.k8s.io',
      'bayplan-scheduler in bayplan-system: get leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list deschedulerreports.bayplan.dev',
      'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list placementplans.bayplan.dev',
      'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-scheduler
        in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system: update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system:
        watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch
        leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system:
        act as extension-apiserver-authentication-reader']
    control-plane-host: &id001 ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: get events', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler
        in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        delete placementplans.bayplan.dev', 'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender
        in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io', 'bayplan-extender in bayplan-system:
        delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender
        in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: watch planslots.bayplan.dev']
    service: *id001
    descheduler: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: get events', 'bayplan-descheduler in *: patch events']
    cautious: *id002
    metrics-server: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: get events', 'bayplan-descheduler in *: list nodes.metrics.k8s.io', 'bayplan-descheduler
        in *: list pods.metrics.k8s.io', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-extender in *: get
        pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in *: list nodes.metrics.k8s.io', 'bayplan-extender in *: list pods', 'bayplan-extender in *:
        list pods.metrics.k8s.io', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io',
      'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender
        in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender
        in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system:
        patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-scheduler
        in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler in *:
        list nodes', 'bayplan-scheduler in *: list nodes.metrics.k8s.io', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: list pods.metrics.k8s.io',
      'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in bayplan-system: create leases.coordination.k8s.io', 'bayplan-scheduler
        in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: get leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: list placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        patch leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system: update leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch evictionrecords.bayplan.dev',
      'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch planslots.bayplan.dev',
      'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader']
    paper: *id002
    recommended: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: delete pods', 'bayplan-descheduler in *: get events', 'bayplan-descheduler
        in *: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in *: list resourcequotas', 'bayplan-descheduler in *: list services', 'bayplan-descheduler
        in *: patch events', 'bayplan-descheduler in *: patch pods', 'bayplan-descheduler in bayplan-system: create enrolments.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        delete placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: get enrolments.bayplan.dev enrolment', 'bayplan-descheduler in bayplan-system:
        update enrolments.bayplan.dev enrolment', 'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender
        in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io', 'bayplan-extender in bayplan-system:
        delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender
        in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-give-back in *: get pods', 'bayplan-give-back in *: list pods', 'bayplan-give-back
        in *: patch pods', 'bayplan-give-back in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-give-back in bayplan-system: patch evictionrecords.bayplan.dev',
      'bayplan-scheduler in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler
        in *: list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in
        bayplan-system: create leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system:
        get leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system:
        list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler
        in bayplan-system: update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler
        in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler
        in bayplan-system: watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler
        in bayplan-system: watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader']
    standalone: *id002
    loop with page: *id002
    enforcing: &id003 ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: create pods/eviction', 'bayplan-descheduler in *: get events', 'bayplan-descheduler
        in *: patch events', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev',
      'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender
        in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io',
      'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender
        in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender
        in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system:
        patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-scheduler
        in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler in *:
        list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in bayplan-system:
        create leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: get leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev',
      'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system:
        update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system:
        watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader']
    enforcing in shop: ['bayplan-descheduler in bayplan-system: create events', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        get events', 'bayplan-descheduler in bayplan-system: patch events', 'bayplan-descheduler in default: create events', 'bayplan-descheduler in default: get
        events', 'bayplan-descheduler in default: patch events', 'bayplan-descheduler in shop: create events', 'bayplan-descheduler in shop: create pods/eviction',
      'bayplan-descheduler in shop: get events', 'bayplan-descheduler in shop: patch events', 'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes',
      'bayplan-extender in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io',
      'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender
        in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender
        in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system:
        patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-scheduler
        in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler in *:
        list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in bayplan-system:
        create leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: get leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev',
      'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system:
        update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system:
        watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader']
    optional rights: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: get clonesets/scale.apps.kruise.io', 'bayplan-descheduler in *: get clusters/scale.postgresql.cnpg.io',
      'bayplan-descheduler in *: get events', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler in *: patch pods/status', 'bayplan-descheduler in bayplan-system:
        create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete
        placementplans.bayplan.dev', 'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender
        in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io', 'bayplan-extender in bayplan-system:
        delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender
        in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-scheduler in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler',
      'bayplan-scheduler in *: get pods', 'bayplan-scheduler in *: list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler
        in *: watch pods', 'bayplan-scheduler in bayplan-system: create leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: delete leases.coordination.k8s.io',
      'bayplan-scheduler in bayplan-system: get leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list deschedulerreports.bayplan.dev',
      'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list placementplans.bayplan.dev',
      'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-scheduler
        in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system: update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system:
        watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch
        leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system:
        act as extension-apiserver-authentication-reader']
    lists dropped: *id002
    another Prometheus: ['any address: connect 8428/TCP', 'bayplan-descheduler in *: create events', 'bayplan-descheduler in *: get events', 'bayplan-descheduler
        in *: patch events', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev',
      'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender
        in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io',
      'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender
        in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender
        in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system:
        patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-scheduler
        in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler in *:
        list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in bayplan-system:
        create leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: get leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev',
      'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system:
        update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system:
        watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader']
    whole policy: *id003
    quick start: ['any address: connect 10250/TCP', 'bayplan-descheduler in *: create events', 'bayplan-descheduler in *: delete pods', 'bayplan-descheduler in *:
        get events', 'bayplan-descheduler in *: get nodes/stats', 'bayplan-descheduler in *: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in *: list
        resourcequotas', 'bayplan-descheduler in *: list services', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler in *: patch pods', 'bayplan-descheduler
        in bayplan-system: create enrolments.bayplan.dev', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: create serviceaccounts/token bayplan-kubelet-stats', 'bayplan-descheduler in bayplan-system:
        delete placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: get enrolments.bayplan.dev enrolment', 'bayplan-descheduler in bayplan-system:
        update enrolments.bayplan.dev enrolment', 'bayplan-extender in *: get nodes/stats', 'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes',
      'bayplan-extender in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io',
      'bayplan-extender in bayplan-system: create serviceaccounts/token bayplan-kubelet-stats', 'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io',
      'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender
        in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender
        in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system:
        patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-give-back in *: get pods', 'bayplan-give-back in *: list pods', 'bayplan-give-back
        in *: patch pods', 'bayplan-give-back in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-give-back in bayplan-system: patch evictionrecords.bayplan.dev',
      'bayplan-kubelet-stats in *: get nodes/stats', 'bayplan-scheduler in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler',
      'bayplan-scheduler in *: get nodes/stats', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler in *: list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler
        in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in bayplan-system: create leases.coordination.k8s.io', 'bayplan-scheduler in
        bayplan-system: create serviceaccounts/token bayplan-kubelet-stats', 'bayplan-scheduler in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler
        in bayplan-system: get leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler
        in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler
        in bayplan-system: list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list placementplans.bayplan.dev', 'bayplan-scheduler
        in bayplan-system: list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system:
        patch pods', 'bayplan-scheduler in bayplan-system: update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch deschedulerreports.bayplan.dev',
      'bayplan-scheduler in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev',
      'bayplan-scheduler in bayplan-system: watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader']
    quick start, enforcing in shop: ['any address: connect 10250/TCP', 'bayplan-descheduler in *: get nodes/stats', 'bayplan-descheduler in bayplan-system: create
        enrolments.bayplan.dev', 'bayplan-descheduler in bayplan-system: create events', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev',
      'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: create serviceaccounts/token bayplan-kubelet-stats',
      'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: get enrolments.bayplan.dev enrolment', 'bayplan-descheduler
        in bayplan-system: get events', 'bayplan-descheduler in bayplan-system: patch events', 'bayplan-descheduler in bayplan-system: update enrolments.bayplan.dev
        enrolment', 'bayplan-descheduler in default: create events', 'bayplan-descheduler in default: get events', 'bayplan-descheduler in default: patch events',
      'bayplan-descheduler in shop: create events', 'bayplan-descheduler in shop: create pods/eviction', 'bayplan-descheduler in shop: delete pods', 'bayplan-descheduler
        in shop: get events', 'bayplan-descheduler in shop: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in shop: list resourcequotas', 'bayplan-descheduler
        in shop: list services', 'bayplan-descheduler in shop: patch events', 'bayplan-descheduler in shop: patch pods', 'bayplan-extender in *: get nodes/stats',
      'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender
        in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: create serviceaccounts/token
        bayplan-kubelet-stats', 'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-extender in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in
        bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-give-back
        in *: get pods', 'bayplan-give-back in *: list pods', 'bayplan-give-back in *: patch pods', 'bayplan-give-back in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-give-back in bayplan-system: patch evictionrecords.bayplan.dev', 'bayplan-kubelet-stats in *: get nodes/stats', 'bayplan-scheduler in *: act as system:kube-scheduler',
      'bayplan-scheduler in *: act as system:volume-scheduler', 'bayplan-scheduler in *: get nodes/stats', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler
        in *: list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in
        bayplan-system: create leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: create serviceaccounts/token bayplan-kubelet-stats', 'bayplan-scheduler
        in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: get leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: list placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        patch leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system: update leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch evictionrecords.bayplan.dev',
      'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch planslots.bayplan.dev',
      'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader']
    kubelets for a named preset: ['any address: connect 10250/TCP', 'bayplan-descheduler in *: create events', 'bayplan-descheduler in *: get events', 'bayplan-descheduler
        in *: get nodes/stats', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: create serviceaccounts/token bayplan-kubelet-stats', 'bayplan-descheduler
        in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-extender in *: get nodes/stats', 'bayplan-extender in *: get pods', 'bayplan-extender in *:
        list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system:
        create leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: create serviceaccounts/token bayplan-kubelet-stats', 'bayplan-extender in bayplan-system:
        delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender
        in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-kubelet-stats in *: get nodes/stats', 'bayplan-scheduler in *: act as system:kube-scheduler',
      'bayplan-scheduler in *: act as system:volume-scheduler', 'bayplan-scheduler in *: get nodes/stats', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler
        in *: list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in
        bayplan-system: create leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: create serviceaccounts/token bayplan-kubelet-stats', 'bayplan-scheduler
        in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: get leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: list placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        patch leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system: update leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch evictionrecords.bayplan.dev',
      'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch planslots.bayplan.dev',
      'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader']
    alone and surging: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: create pods/eviction', 'bayplan-descheduler in *: get events', 'bayplan-descheduler
        in *: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in *: list resourcequotas', 'bayplan-descheduler in *: list services', 'bayplan-descheduler
        in *: patch events', 'bayplan-descheduler in *: patch pods', 'bayplan-give-back in *: get pods', 'bayplan-give-back in *: list pods', 'bayplan-give-back in
        *: patch pods', 'bayplan-give-back in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-give-back in bayplan-system: patch evictionrecords.bayplan.dev']
    consolidation: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: delete pods', 'bayplan-descheduler in *: get events', 'bayplan-descheduler
        in *: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in *: list resourcequotas', 'bayplan-descheduler in *: list services', 'bayplan-descheduler
        in *: patch events', 'bayplan-descheduler in *: patch nodes', 'bayplan-descheduler in *: patch pods', 'bayplan-descheduler in bayplan-system: create enrolments.bayplan.dev',
      'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: get enrolments.bayplan.dev enrolment', 'bayplan-descheduler
        in bayplan-system: update enrolments.bayplan.dev enrolment', 'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in
        *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io',
      'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender
        in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender
        in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system:
        patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-give-back
        in *: get pods', 'bayplan-give-back in *: list pods', 'bayplan-give-back in *: patch pods', 'bayplan-give-back in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-give-back in bayplan-system: patch evictionrecords.bayplan.dev', 'bayplan-open-nodes in *: list nodes', 'bayplan-open-nodes in *: patch nodes', 'bayplan-scheduler
        in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler in *:
        list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in bayplan-system:
        create leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: get leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev',
      'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system:
        update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system:
        watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader']
    extended fence: ['bayplan-descheduler in *: get validatingadmissionpolicies.admissionregistration.k8s.io bayplan-surge', 'bayplan-descheduler in bayplan-system:
        create enrolments.bayplan.dev', 'bayplan-descheduler in bayplan-system: create events', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev',
      'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: get enrolments.bayplan.dev enrolment', 'bayplan-descheduler in bayplan-system: get events', 'bayplan-descheduler in bayplan-system: patch
        events', 'bayplan-descheduler in bayplan-system: update enrolments.bayplan.dev enrolment', 'bayplan-descheduler in default: create events', 'bayplan-descheduler
        in default: get events', 'bayplan-descheduler in default: patch events', 'bayplan-descheduler in shop: create events', 'bayplan-descheduler in shop: create
        pods/eviction', 'bayplan-descheduler in shop: delete pods', 'bayplan-descheduler in shop: get events', 'bayplan-descheduler in shop: list horizontalpodautoscalers.autoscaling',
      'bayplan-descheduler in shop: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in shop: list resourcequotas', 'bayplan-descheduler in shop: list
        rollouts.argoproj.io', 'bayplan-descheduler in shop: list services', 'bayplan-descheduler in shop: patch events', 'bayplan-descheduler in shop: patch pods',
      'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender
        in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io',
      'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender
        in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender
        in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system:
        patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-reattach in *: delete pods', 'bayplan-reattach in *: get pods', 'bayplan-reattach
        in *: list pods', 'bayplan-reattach in *: list replicasets.apps', 'bayplan-reattach in *: patch pods', 'bayplan-reattach in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-reattach in bayplan-system: patch evictionrecords.bayplan.dev', 'bayplan-scheduler in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act
        as system:volume-scheduler', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler in *: list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler
        in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in bayplan-system: create leases.coordination.k8s.io', 'bayplan-scheduler in
        bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: get leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: list placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        patch leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system: update leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch evictionrecords.bayplan.dev',
      'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch planslots.bayplan.dev',
      'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader']
    drains: ['bayplan-descheduler in *: get nodes', 'bayplan-descheduler in *: get validatingadmissionpolicies.admissionregistration.k8s.io bayplan-surge', 'bayplan-descheduler
        in bayplan-system: create events', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create
        planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev',
      'bayplan-descheduler in bayplan-system: get events', 'bayplan-descheduler in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        list evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: patch events', 'bayplan-descheduler in bayplan-system: patch evictionholds.bayplan.dev',
      'bayplan-descheduler in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-descheduler in default: create events', 'bayplan-descheduler in default:
        get events', 'bayplan-descheduler in default: patch events', 'bayplan-descheduler in shop: create events', 'bayplan-descheduler in shop: create pods/eviction',
      'bayplan-descheduler in shop: delete pods', 'bayplan-descheduler in shop: get events', 'bayplan-descheduler in shop: list horizontalpodautoscalers.autoscaling',
      'bayplan-descheduler in shop: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in shop: list resourcequotas', 'bayplan-descheduler in shop: list
        rollouts.argoproj.io', 'bayplan-descheduler in shop: list services', 'bayplan-descheduler in shop: patch events', 'bayplan-descheduler in shop: patch pods',
      'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender
        in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io',
      'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-extender
        in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender
        in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system:
        patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender
        in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender
        in bayplan-system: watch planslots.bayplan.dev', 'bayplan-reattach in *: delete pods', 'bayplan-reattach in *: get pods', 'bayplan-reattach in *: list pods',
      'bayplan-reattach in *: list replicasets.apps', 'bayplan-reattach in *: patch pods', 'bayplan-reattach in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-reattach in bayplan-system: patch evictionrecords.bayplan.dev', 'bayplan-scheduler in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act
        as system:volume-scheduler', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler in *: list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler
        in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in bayplan-system: create leases.coordination.k8s.io', 'bayplan-scheduler in
        bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: get leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system:
        list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler
        in bayplan-system: update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler
        in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system:
        act as extension-apiserver-authentication-reader', 'bayplan-webhook in *: get validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains',
      'bayplan-webhook in *: list deployments.apps', 'bayplan-webhook in *: list namespaces', 'bayplan-webhook in *: list nodes', 'bayplan-webhook in *: list persistentvolumeclaims',
      'bayplan-webhook in *: list poddisruptionbudgets.policy', 'bayplan-webhook in *: list pods', 'bayplan-webhook in *: list replicasets.apps', 'bayplan-webhook
        in *: patch validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains', 'bayplan-webhook in *: watch deployments.apps', 'bayplan-webhook
        in *: watch namespaces', 'bayplan-webhook in *: watch nodes', 'bayplan-webhook in *: watch persistentvolumeclaims', 'bayplan-webhook in *: watch poddisruptionbudgets.policy',
      'bayplan-webhook in *: watch pods', 'bayplan-webhook in *: watch replicasets.apps', 'bayplan-webhook in bayplan-system: create evictionholds.bayplan.dev', 'bayplan-webhook
        in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: get secrets bayplan-webhook-tls', 'bayplan-webhook in bayplan-system:
        list evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: list leases.coordination.k8s.io', 'bayplan-webhook in bayplan-system: patch evictionholds.bayplan.dev',
      'bayplan-webhook in bayplan-system: patch secrets bayplan-webhook-tls', 'bayplan-webhook in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-webhook
        in bayplan-system: watch leases.coordination.k8s.io']
    drains with cert-manager: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: delete pods', 'bayplan-descheduler in *: get events', 'bayplan-descheduler
        in *: get nodes', 'bayplan-descheduler in *: get validatingadmissionpolicies.admissionregistration.k8s.io bayplan-surge', 'bayplan-descheduler in *: list
        horizontalpodautoscalers.autoscaling', 'bayplan-descheduler in *: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in *: list resourcequotas',
      'bayplan-descheduler in *: list rollouts.argoproj.io', 'bayplan-descheduler in *: list services', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler
        in *: patch pods', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev',
      'bayplan-descheduler in bayplan-system: delete evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        patch evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-extender in *: get pods', 'bayplan-extender
        in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system:
        create leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender
        in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender
        in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system:
        patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionholds.bayplan.dev',
      'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-reattach
        in *: delete pods', 'bayplan-reattach in *: get pods', 'bayplan-reattach in *: list pods', 'bayplan-reattach in *: list replicasets.apps', 'bayplan-reattach
        in *: patch pods', 'bayplan-reattach in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-reattach in bayplan-system: patch evictionrecords.bayplan.dev',
      'bayplan-scheduler in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler
        in *: list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in
        bayplan-system: create leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system:
        get leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        list evictionholds.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io
        bayplan-descheduler', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list
        placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io',
      'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system: update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system:
        watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader', 'bayplan-webhook in *: list deployments.apps',
      'bayplan-webhook in *: list namespaces', 'bayplan-webhook in *: list nodes', 'bayplan-webhook in *: list persistentvolumeclaims', 'bayplan-webhook in *: list
        poddisruptionbudgets.policy', 'bayplan-webhook in *: list pods', 'bayplan-webhook in *: list replicasets.apps', 'bayplan-webhook in *: watch deployments.apps',
      'bayplan-webhook in *: watch namespaces', 'bayplan-webhook in *: watch nodes', 'bayplan-webhook in *: watch persistentvolumeclaims', 'bayplan-webhook in *:
        watch poddisruptionbudgets.policy', 'bayplan-webhook in *: watch pods', 'bayplan-webhook in *: watch replicasets.apps', 'bayplan-webhook in bayplan-system:
        create evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: list evictionholds.bayplan.dev',
      'bayplan-webhook in bayplan-system: list leases.coordination.k8s.io', 'bayplan-webhook in bayplan-system: patch evictionholds.bayplan.dev', 'bayplan-webhook
        in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: watch leases.coordination.k8s.io']
    webhook: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: get events', 'bayplan-descheduler in *: list networkpolicies.networking.k8s.io',
      'bayplan-descheduler in *: list resourcequotas', 'bayplan-descheduler in *: list services', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler in
        *: patch pods', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev',
      'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-give-back in *: get pods', 'bayplan-give-back in *: list pods', 'bayplan-give-back
        in *: patch pods', 'bayplan-give-back in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-give-back in bayplan-system: patch evictionrecords.bayplan.dev',
      'bayplan-steering in *: get mutatingwebhookconfigurations.admissionregistration.k8s.io bayplan-steering', 'bayplan-steering in *: patch mutatingwebhookconfigurations.admissionregistration.k8s.io
        bayplan-steering', 'bayplan-steering in bayplan-system: create leases.coordination.k8s.io', 'bayplan-steering in bayplan-system: delete leases.coordination.k8s.io',
      'bayplan-steering in bayplan-system: get leases.coordination.k8s.io', 'bayplan-steering in bayplan-system: get pods', 'bayplan-steering in bayplan-system: get
        secrets bayplan-steering-tls', 'bayplan-steering in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-steering in bayplan-system: patch leases.coordination.k8s.io',
      'bayplan-steering in bayplan-system: patch secrets bayplan-steering-tls', 'bayplan-steering in bayplan-system: watch evictionrecords.bayplan.dev']
    gates and page: ['bayplan-descheduler in bayplan-system: create events', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        get events', 'bayplan-descheduler in bayplan-system: patch events', 'bayplan-descheduler in default: create events', 'bayplan-descheduler in default: get
        events', 'bayplan-descheduler in default: patch events', 'bayplan-descheduler in shop: create events', 'bayplan-descheduler in shop: create pods/eviction',
      'bayplan-descheduler in shop: get events', 'bayplan-descheduler in shop: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in shop: list resourcequotas',
      'bayplan-descheduler in shop: list services', 'bayplan-descheduler in shop: patch events', 'bayplan-descheduler in shop: patch pods', 'bayplan-extender in *:
        get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch pods',
      'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender
        in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender
        in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system:
        watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system:
        watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-give-back in *: get pods', 'bayplan-give-back
        in *: list pods', 'bayplan-give-back in *: patch pods', 'bayplan-give-back in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-give-back in bayplan-system:
        patch evictionrecords.bayplan.dev', 'bayplan-steering in *: get mutatingwebhookconfigurations.admissionregistration.k8s.io bayplan-steering', 'bayplan-steering
        in *: list pods', 'bayplan-steering in *: patch mutatingwebhookconfigurations.admissionregistration.k8s.io bayplan-steering', 'bayplan-steering in *: patch
        pods', 'bayplan-steering in *: patch pods/status', 'bayplan-steering in *: watch pods', 'bayplan-steering in bayplan-system: create leases.coordination.k8s.io',
      'bayplan-steering in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-steering in bayplan-system: get leases.coordination.k8s.io', 'bayplan-steering
        in bayplan-system: get pods', 'bayplan-steering in bayplan-system: get secrets bayplan-steering-tls', 'bayplan-steering in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-steering in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-steering in bayplan-system: patch secrets bayplan-steering-tls', 'bayplan-steering
        in bayplan-system: watch evictionrecords.bayplan.dev']
    v2 observing: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: delete pods', 'bayplan-descheduler in *: get configmaps cluster-autoscaler-status',
      'bayplan-descheduler in *: get events', 'bayplan-descheduler in *: get nodes', 'bayplan-descheduler in *: get validatingadmissionpolicies.admissionregistration.k8s.io
        bayplan-surge', 'bayplan-descheduler in *: list devicetaintrules.resource.k8s.io', 'bayplan-descheduler in *: list events', 'bayplan-descheduler in *: list
        horizontalpodautoscalers.autoscaling', 'bayplan-descheduler in *: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in *: list nodeclaims.karpenter.sh',
      'bayplan-descheduler in *: list nodepools.karpenter.sh', 'bayplan-descheduler in *: list resourceclaims.resource.k8s.io', 'bayplan-descheduler in *: list resourceclaimtemplates.resource.k8s.io',
      'bayplan-descheduler in *: list resourcequotas', 'bayplan-descheduler in *: list resourceslices.resource.k8s.io', 'bayplan-descheduler in *: list rollouts.argoproj.io',
      'bayplan-descheduler in *: list services', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler in *: patch pods', 'bayplan-descheduler in *: watch
        devicetaintrules.resource.k8s.io', 'bayplan-descheduler in *: watch resourceclaims.resource.k8s.io', 'bayplan-descheduler in *: watch resourceclaimtemplates.resource.k8s.io',
      'bayplan-descheduler in *: watch resourceslices.resource.k8s.io', 'bayplan-descheduler in bayplan-system: create enrolments.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        delete evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: get
        enrolments.bayplan.dev enrolment', 'bayplan-descheduler in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: list evictionholds.bayplan.dev',
      'bayplan-descheduler in bayplan-system: patch evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: update enrolments.bayplan.dev enrolment',
      'bayplan-descheduler in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender
        in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io',
      'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender
        in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system:
        list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender in bayplan-system:
        list planslots.bayplan.dev', 'bayplan-extender in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: patch pods', 'bayplan-extender
        in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-extender in bayplan-system:
        watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system:
        watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-reattach in *: delete pods', 'bayplan-reattach
        in *: get pods', 'bayplan-reattach in *: list pods', 'bayplan-reattach in *: list replicasets.apps', 'bayplan-reattach in *: patch pods', 'bayplan-reattach
        in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-reattach in bayplan-system: patch evictionrecords.bayplan.dev', 'bayplan-scheduler in *: act
        as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler in *: list nodes',
      'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in bayplan-system: create
        leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: get leases.coordination.k8s.io
        bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionholds.bayplan.dev',
      'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list placementplans.bayplan.dev',
      'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-scheduler
        in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system: update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system:
        watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch
        evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system:
        watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader', 'bayplan-webhook in *: get validatingwebhookconfigurations.admissionregistration.k8s.io
        bayplan-drains', 'bayplan-webhook in *: list deployments.apps', 'bayplan-webhook in *: list namespaces', 'bayplan-webhook in *: list nodes', 'bayplan-webhook
        in *: list persistentvolumeclaims', 'bayplan-webhook in *: list poddisruptionbudgets.policy', 'bayplan-webhook in *: list pods', 'bayplan-webhook in *: list
        replicasets.apps', 'bayplan-webhook in *: patch validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains', 'bayplan-webhook in *: watch
        deployments.apps', 'bayplan-webhook in *: watch namespaces', 'bayplan-webhook in *: watch nodes', 'bayplan-webhook in *: watch persistentvolumeclaims', 'bayplan-webhook
        in *: watch poddisruptionbudgets.policy', 'bayplan-webhook in *: watch pods', 'bayplan-webhook in *: watch replicasets.apps', 'bayplan-webhook in bayplan-system:
        create evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: get secrets bayplan-webhook-tls',
      'bayplan-webhook in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: list leases.coordination.k8s.io', 'bayplan-webhook
        in bayplan-system: patch evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: patch secrets bayplan-webhook-tls', 'bayplan-webhook in bayplan-system:
        watch evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: watch leases.coordination.k8s.io']
    v2 in shop, base: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: delete pods', 'bayplan-descheduler in *: get configmaps cluster-autoscaler-status',
      'bayplan-descheduler in *: get events', 'bayplan-descheduler in *: get nodes', 'bayplan-descheduler in *: get validatingadmissionpolicies.admissionregistration.k8s.io
        bayplan-surge', 'bayplan-descheduler in *: list devicetaintrules.resource.k8s.io', 'bayplan-descheduler in *: list events', 'bayplan-descheduler in *: list
        horizontalpodautoscalers.autoscaling', 'bayplan-descheduler in *: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in *: list nodeclaims.karpenter.sh',
      'bayplan-descheduler in *: list nodepools.karpenter.sh', 'bayplan-descheduler in *: list resourceclaims.resource.k8s.io', 'bayplan-descheduler in *: list resourceclaimtemplates.resource.k8s.io',
      'bayplan-descheduler in *: list resourcequotas', 'bayplan-descheduler in *: list resourceslices.resource.k8s.io', 'bayplan-descheduler in *: list rollouts.argoproj.io',
      'bayplan-descheduler in *: list services', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler in *: patch pods', 'bayplan-descheduler in *: watch
        devicetaintrules.resource.k8s.io', 'bayplan-descheduler in *: watch resourceclaims.resource.k8s.io', 'bayplan-descheduler in *: watch resourceclaimtemplates.resource.k8s.io',
      'bayplan-descheduler in *: watch resourceslices.resource.k8s.io', 'bayplan-descheduler in bayplan-system: create enrolments.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        delete evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: get
        enrolments.bayplan.dev enrolment', 'bayplan-descheduler in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: list evictionholds.bayplan.dev',
      'bayplan-descheduler in bayplan-system: patch evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: update enrolments.bayplan.dev enrolment',
      'bayplan-descheduler in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-descheduler in shop: create pods/eviction', 'bayplan-extender in *: get pods',
      'bayplan-extender in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender
        in bayplan-system: create leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system:
        list deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev',
      'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender
        in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionholds.bayplan.dev',
      'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-reattach
        in *: delete pods', 'bayplan-reattach in *: get pods', 'bayplan-reattach in *: list pods', 'bayplan-reattach in *: list replicasets.apps', 'bayplan-reattach
        in *: patch pods', 'bayplan-reattach in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-reattach in bayplan-system: patch evictionrecords.bayplan.dev',
      'bayplan-scheduler in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler
        in *: list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in
        bayplan-system: create leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system:
        get leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        list evictionholds.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io
        bayplan-descheduler', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list
        placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system: list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io',
      'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler in bayplan-system: update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler
        in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system:
        watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader', 'bayplan-webhook in *: get validatingwebhookconfigurations.admissionregistration.k8s.io
        bayplan-drains', 'bayplan-webhook in *: list deployments.apps', 'bayplan-webhook in *: list namespaces', 'bayplan-webhook in *: list nodes', 'bayplan-webhook
        in *: list persistentvolumeclaims', 'bayplan-webhook in *: list poddisruptionbudgets.policy', 'bayplan-webhook in *: list pods', 'bayplan-webhook in *: list
        replicasets.apps', 'bayplan-webhook in *: patch validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains', 'bayplan-webhook in *: watch
        deployments.apps', 'bayplan-webhook in *: watch namespaces', 'bayplan-webhook in *: watch nodes', 'bayplan-webhook in *: watch persistentvolumeclaims', 'bayplan-webhook
        in *: watch poddisruptionbudgets.policy', 'bayplan-webhook in *: watch pods', 'bayplan-webhook in *: watch replicasets.apps', 'bayplan-webhook in bayplan-system:
        create evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: get secrets bayplan-webhook-tls',
      'bayplan-webhook in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: list leases.coordination.k8s.io', 'bayplan-webhook
        in bayplan-system: patch evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: patch secrets bayplan-webhook-tls', 'bayplan-webhook in bayplan-system:
        watch evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: watch leases.coordination.k8s.io']
    v2 in shop, control-plane-host: &id004 ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: delete pods', 'bayplan-descheduler in *: get configmaps
        cluster-autoscaler-status', 'bayplan-descheduler in *: get events', 'bayplan-descheduler in *: get nodes', 'bayplan-descheduler in *: get validatingadmissionpolicies.admissionregistration.k8s.io
        bayplan-surge', 'bayplan-descheduler in *: list devicetaintrules.resource.k8s.io', 'bayplan-descheduler in *: list events', 'bayplan-descheduler in *: list
        horizontalpodautoscalers.autoscaling', 'bayplan-descheduler in *: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in *: list nodeclaims.karpenter.sh',
      'bayplan-descheduler in *: list nodepools.karpenter.sh', 'bayplan-descheduler in *: list resourceclaims.resource.k8s.io', 'bayplan-descheduler in *: list resourceclaimtemplates.resource.k8s.io',
      'bayplan-descheduler in *: list resourcequotas', 'bayplan-descheduler in *: list resourceslices.resource.k8s.io', 'bayplan-descheduler in *: list rollouts.argoproj.io',
      'bayplan-descheduler in *: list services', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler in *: patch pods', 'bayplan-descheduler in *: watch
        devicetaintrules.resource.k8s.io', 'bayplan-descheduler in *: watch resourceclaims.resource.k8s.io', 'bayplan-descheduler in *: watch resourceclaimtemplates.resource.k8s.io',
      'bayplan-descheduler in *: watch resourceslices.resource.k8s.io', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        delete placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: list evictionholds.bayplan.dev',
      'bayplan-descheduler in bayplan-system: patch evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-descheduler
        in shop: create pods/eviction', 'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender
        in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: create leases.coordination.k8s.io', 'bayplan-extender in bayplan-system:
        delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionholds.bayplan.dev',
      'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-extender in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in
        bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender
        in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender
        in bayplan-system: watch planslots.bayplan.dev', 'bayplan-reattach in *: delete pods', 'bayplan-reattach in *: get pods', 'bayplan-reattach in *: list pods',
      'bayplan-reattach in *: list replicasets.apps', 'bayplan-reattach in *: patch pods', 'bayplan-reattach in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-reattach in bayplan-system: patch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-scheduler
        in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-webhook in *: get validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains',
      'bayplan-webhook in *: list deployments.apps', 'bayplan-webhook in *: list namespaces', 'bayplan-webhook in *: list nodes', 'bayplan-webhook in *: list persistentvolumeclaims',
      'bayplan-webhook in *: list poddisruptionbudgets.policy', 'bayplan-webhook in *: list pods', 'bayplan-webhook in *: list replicasets.apps', 'bayplan-webhook
        in *: patch validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains', 'bayplan-webhook in *: watch deployments.apps', 'bayplan-webhook
        in *: watch namespaces', 'bayplan-webhook in *: watch nodes', 'bayplan-webhook in *: watch persistentvolumeclaims', 'bayplan-webhook in *: watch poddisruptionbudgets.policy',
      'bayplan-webhook in *: watch pods', 'bayplan-webhook in *: watch replicasets.apps', 'bayplan-webhook in bayplan-system: create evictionholds.bayplan.dev', 'bayplan-webhook
        in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: get secrets bayplan-webhook-tls', 'bayplan-webhook in bayplan-system:
        list evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: list leases.coordination.k8s.io', 'bayplan-webhook in bayplan-system: patch evictionholds.bayplan.dev',
      'bayplan-webhook in bayplan-system: patch secrets bayplan-webhook-tls', 'bayplan-webhook in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-webhook
        in bayplan-system: watch leases.coordination.k8s.io']
    v2 in shop, service: *id004
    v2 in shop, webhook: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: delete pods', 'bayplan-descheduler in *: get configmaps cluster-autoscaler-status',
      'bayplan-descheduler in *: get events', 'bayplan-descheduler in *: get nodes', 'bayplan-descheduler in *: get validatingadmissionpolicies.admissionregistration.k8s.io
        bayplan-surge', 'bayplan-descheduler in *: list devicetaintrules.resource.k8s.io', 'bayplan-descheduler in *: list events', 'bayplan-descheduler in *: list
        horizontalpodautoscalers.autoscaling', 'bayplan-descheduler in *: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in *: list nodeclaims.karpenter.sh',
      'bayplan-descheduler in *: list nodepools.karpenter.sh', 'bayplan-descheduler in *: list resourceclaims.resource.k8s.io', 'bayplan-descheduler in *: list resourceclaimtemplates.resource.k8s.io',
      'bayplan-descheduler in *: list resourcequotas', 'bayplan-descheduler in *: list resourceslices.resource.k8s.io', 'bayplan-descheduler in *: list rollouts.argoproj.io',
      'bayplan-descheduler in *: list services', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler in *: patch pods', 'bayplan-descheduler in *: watch
        devicetaintrules.resource.k8s.io', 'bayplan-descheduler in *: watch resourceclaims.resource.k8s.io', 'bayplan-descheduler in *: watch resourceclaimtemplates.resource.k8s.io',
      'bayplan-descheduler in *: watch resourceslices.resource.k8s.io', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        delete placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: list evictionholds.bayplan.dev',
      'bayplan-descheduler in bayplan-system: patch evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-descheduler
        in shop: create pods/eviction', 'bayplan-extender in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender
        in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system:
        list evictionholds.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: list leases.coordination.k8s.io
        bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: list planslots.bayplan.dev',
      'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-extender
        in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender
        in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-reattach in *: delete pods',
      'bayplan-reattach in *: get pods', 'bayplan-reattach in *: list pods', 'bayplan-reattach in *: list replicasets.apps', 'bayplan-reattach in *: patch pods',
      'bayplan-reattach in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-reattach in bayplan-system: patch evictionrecords.bayplan.dev', 'bayplan-scheduler
        in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-steering in *: get mutatingwebhookconfigurations.admissionregistration.k8s.io
        bayplan-steering', 'bayplan-steering in *: patch mutatingwebhookconfigurations.admissionregistration.k8s.io bayplan-steering', 'bayplan-steering in bayplan-system:
        create leases.coordination.k8s.io', 'bayplan-steering in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-steering in bayplan-system: get leases.coordination.k8s.io',
      'bayplan-steering in bayplan-system: get pods', 'bayplan-steering in bayplan-system: get secrets bayplan-steering-tls', 'bayplan-steering in bayplan-system:
        list evictionrecords.bayplan.dev', 'bayplan-steering in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-steering in bayplan-system: patch secrets
        bayplan-steering-tls', 'bayplan-steering in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-webhook in *: get validatingwebhookconfigurations.admissionregistration.k8s.io
        bayplan-drains', 'bayplan-webhook in *: list deployments.apps', 'bayplan-webhook in *: list namespaces', 'bayplan-webhook in *: list nodes', 'bayplan-webhook
        in *: list persistentvolumeclaims', 'bayplan-webhook in *: list poddisruptionbudgets.policy', 'bayplan-webhook in *: list pods', 'bayplan-webhook in *: list
        replicasets.apps', 'bayplan-webhook in *: patch validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains', 'bayplan-webhook in *: watch
        deployments.apps', 'bayplan-webhook in *: watch namespaces', 'bayplan-webhook in *: watch nodes', 'bayplan-webhook in *: watch persistentvolumeclaims', 'bayplan-webhook
        in *: watch poddisruptionbudgets.policy', 'bayplan-webhook in *: watch pods', 'bayplan-webhook in *: watch replicasets.apps', 'bayplan-webhook in bayplan-system:
        create evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: get secrets bayplan-webhook-tls',
      'bayplan-webhook in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: list leases.coordination.k8s.io', 'bayplan-webhook
        in bayplan-system: patch evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: patch secrets bayplan-webhook-tls', 'bayplan-webhook in bayplan-system:
        watch evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: watch leases.coordination.k8s.io']
    v2 in shop, descheduler: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: delete pods', 'bayplan-descheduler in *: get events', 'bayplan-descheduler
        in *: get nodes', 'bayplan-descheduler in *: get validatingadmissionpolicies.admissionregistration.k8s.io bayplan-surge', 'bayplan-descheduler in *: list
        horizontalpodautoscalers.autoscaling', 'bayplan-descheduler in *: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in *: list resourcequotas',
      'bayplan-descheduler in *: list rollouts.argoproj.io', 'bayplan-descheduler in *: list services', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler
        in *: patch pods', 'bayplan-descheduler in bayplan-system: delete evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: get evictionholds.bayplan.dev',
      'bayplan-descheduler in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: patch evictionholds.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-descheduler in shop: create pods/eviction', 'bayplan-reattach in *: delete pods', 'bayplan-reattach
        in *: get pods', 'bayplan-reattach in *: list pods', 'bayplan-reattach in *: list replicasets.apps', 'bayplan-reattach in *: patch pods', 'bayplan-reattach
        in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-reattach in bayplan-system: patch evictionrecords.bayplan.dev', 'bayplan-webhook in *: get
        validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains', 'bayplan-webhook in *: list deployments.apps', 'bayplan-webhook in *: list namespaces',
      'bayplan-webhook in *: list nodes', 'bayplan-webhook in *: list persistentvolumeclaims', 'bayplan-webhook in *: list poddisruptionbudgets.policy', 'bayplan-webhook
        in *: list pods', 'bayplan-webhook in *: list replicasets.apps', 'bayplan-webhook in *: patch validatingwebhookconfigurations.admissionregistration.k8s.io
        bayplan-drains', 'bayplan-webhook in *: watch deployments.apps', 'bayplan-webhook in *: watch namespaces', 'bayplan-webhook in *: watch nodes', 'bayplan-webhook
        in *: watch persistentvolumeclaims', 'bayplan-webhook in *: watch poddisruptionbudgets.policy', 'bayplan-webhook in *: watch pods', 'bayplan-webhook in *:
        watch replicasets.apps', 'bayplan-webhook in bayplan-system: create evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: get evictionholds.bayplan.dev',
      'bayplan-webhook in bayplan-system: get secrets bayplan-webhook-tls', 'bayplan-webhook in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-webhook
        in bayplan-system: list leases.coordination.k8s.io', 'bayplan-webhook in bayplan-system: patch evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system:
        patch secrets bayplan-webhook-tls', 'bayplan-webhook in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: watch leases.coordination.k8s.io']
    v2 everywhere, from kubelets: ['any address: connect 10250/TCP', 'bayplan-descheduler in *: create events', 'bayplan-descheduler in *: create pods/eviction',
      'bayplan-descheduler in *: delete pods', 'bayplan-descheduler in *: get configmaps cluster-autoscaler-status', 'bayplan-descheduler in *: get events', 'bayplan-descheduler
        in *: get nodes', 'bayplan-descheduler in *: get nodes/stats', 'bayplan-descheduler in *: get validatingadmissionpolicies.admissionregistration.k8s.io bayplan-surge',
      'bayplan-descheduler in *: list devicetaintrules.resource.k8s.io', 'bayplan-descheduler in *: list events', 'bayplan-descheduler in *: list horizontalpodautoscalers.autoscaling',
      'bayplan-descheduler in *: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in *: list nodeclaims.karpenter.sh', 'bayplan-descheduler in *: list
        nodepools.karpenter.sh', 'bayplan-descheduler in *: list resourceclaims.resource.k8s.io', 'bayplan-descheduler in *: list resourceclaimtemplates.resource.k8s.io',
      'bayplan-descheduler in *: list resourcequotas', 'bayplan-descheduler in *: list resourceslices.resource.k8s.io', 'bayplan-descheduler in *: list rollouts.argoproj.io',
      'bayplan-descheduler in *: list services', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler in *: patch pods', 'bayplan-descheduler in *: watch
        devicetaintrules.resource.k8s.io', 'bayplan-descheduler in *: watch resourceclaims.resource.k8s.io', 'bayplan-descheduler in *: watch resourceclaimtemplates.resource.k8s.io',
      'bayplan-descheduler in *: watch resourceslices.resource.k8s.io', 'bayplan-descheduler in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system: create serviceaccounts/token bayplan-kubelet-stats', 'bayplan-descheduler
        in bayplan-system: delete evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: delete placementplans.bayplan.dev', 'bayplan-descheduler in
        bayplan-system: get evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        patch evictionholds.bayplan.dev', 'bayplan-descheduler in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-extender in *: get nodes/stats', 'bayplan-extender
        in *: get pods', 'bayplan-extender in *: list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch
        pods', 'bayplan-extender in bayplan-system: create serviceaccounts/token bayplan-kubelet-stats', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender
        in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-extender in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender
        in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-extender in bayplan-system:
        watch evictionholds.bayplan.dev', 'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io
        bayplan-descheduler', 'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev',
      'bayplan-kubelet-stats in *: get nodes/stats', 'bayplan-reattach in *: delete pods', 'bayplan-reattach in *: get pods', 'bayplan-reattach in *: list pods',
      'bayplan-reattach in *: list replicasets.apps', 'bayplan-reattach in *: patch pods', 'bayplan-reattach in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-reattach in bayplan-system: patch evictionrecords.bayplan.dev', 'bayplan-scheduler in *: get nodes/stats', 'bayplan-scheduler in bayplan-system: create
        serviceaccounts/token bayplan-kubelet-stats', 'bayplan-scheduler in bayplan-system: list evictionholds.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        watch evictionholds.bayplan.dev', 'bayplan-steering in *: get mutatingwebhookconfigurations.admissionregistration.k8s.io bayplan-steering', 'bayplan-steering
        in *: patch mutatingwebhookconfigurations.admissionregistration.k8s.io bayplan-steering', 'bayplan-steering in bayplan-system: create leases.coordination.k8s.io',
      'bayplan-steering in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-steering in bayplan-system: get leases.coordination.k8s.io', 'bayplan-steering
        in bayplan-system: get pods', 'bayplan-steering in bayplan-system: get secrets bayplan-steering-tls', 'bayplan-steering in bayplan-system: list evictionrecords.bayplan.dev',
      'bayplan-steering in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-steering in bayplan-system: patch secrets bayplan-steering-tls', 'bayplan-steering
        in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-webhook in *: get validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains',
      'bayplan-webhook in *: list deployments.apps', 'bayplan-webhook in *: list namespaces', 'bayplan-webhook in *: list nodes', 'bayplan-webhook in *: list persistentvolumeclaims',
      'bayplan-webhook in *: list poddisruptionbudgets.policy', 'bayplan-webhook in *: list pods', 'bayplan-webhook in *: list replicasets.apps', 'bayplan-webhook
        in *: patch validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains', 'bayplan-webhook in *: watch deployments.apps', 'bayplan-webhook
        in *: watch namespaces', 'bayplan-webhook in *: watch nodes', 'bayplan-webhook in *: watch persistentvolumeclaims', 'bayplan-webhook in *: watch poddisruptionbudgets.policy',
      'bayplan-webhook in *: watch pods', 'bayplan-webhook in *: watch replicasets.apps', 'bayplan-webhook in bayplan-system: create evictionholds.bayplan.dev', 'bayplan-webhook
        in bayplan-system: get evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: get secrets bayplan-webhook-tls', 'bayplan-webhook in bayplan-system:
        list evictionholds.bayplan.dev', 'bayplan-webhook in bayplan-system: list leases.coordination.k8s.io', 'bayplan-webhook in bayplan-system: patch evictionholds.bayplan.dev',
      'bayplan-webhook in bayplan-system: patch secrets bayplan-webhook-tls', 'bayplan-webhook in bayplan-system: watch evictionholds.bayplan.dev', 'bayplan-webhook
        in bayplan-system: watch leases.coordination.k8s.io']
    v2 as a CronJob: ['bayplan-descheduler in *: create events', 'bayplan-descheduler in *: delete pods', 'bayplan-descheduler in *: get configmaps cluster-autoscaler-status',
      'bayplan-descheduler in *: get events', 'bayplan-descheduler in *: get validatingadmissionpolicies.admissionregistration.k8s.io bayplan-surge', 'bayplan-descheduler
        in *: list devicetaintrules.resource.k8s.io', 'bayplan-descheduler in *: list events', 'bayplan-descheduler in *: list horizontalpodautoscalers.autoscaling',
      'bayplan-descheduler in *: list networkpolicies.networking.k8s.io', 'bayplan-descheduler in *: list nodeclaims.karpenter.sh', 'bayplan-descheduler in *: list
        nodepools.karpenter.sh', 'bayplan-descheduler in *: list resourceclaims.resource.k8s.io', 'bayplan-descheduler in *: list resourceclaimtemplates.resource.k8s.io',
      'bayplan-descheduler in *: list resourcequotas', 'bayplan-descheduler in *: list resourceslices.resource.k8s.io', 'bayplan-descheduler in *: list rollouts.argoproj.io',
      'bayplan-descheduler in *: list services', 'bayplan-descheduler in *: patch events', 'bayplan-descheduler in *: patch pods', 'bayplan-descheduler in *: watch
        devicetaintrules.resource.k8s.io', 'bayplan-descheduler in *: watch resourceclaims.resource.k8s.io', 'bayplan-descheduler in *: watch resourceclaimtemplates.resource.k8s.io',
      'bayplan-descheduler in *: watch resourceslices.resource.k8s.io', 'bayplan-descheduler in bayplan-system: create enrolments.bayplan.dev', 'bayplan-descheduler
        in bayplan-system: create placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: create planslots.bayplan.dev', 'bayplan-descheduler in bayplan-system:
        delete placementplans.bayplan.dev', 'bayplan-descheduler in bayplan-system: get enrolments.bayplan.dev enrolment', 'bayplan-descheduler in bayplan-system:
        update enrolments.bayplan.dev enrolment', 'bayplan-descheduler in shop: create pods/eviction', 'bayplan-extender in *: get pods', 'bayplan-extender in *:
        list nodes', 'bayplan-extender in *: list pods', 'bayplan-extender in *: watch nodes', 'bayplan-extender in *: watch pods', 'bayplan-extender in bayplan-system:
        create leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: list deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-extender in bayplan-system: list placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: list planslots.bayplan.dev', 'bayplan-extender in
        bayplan-system: patch leases.coordination.k8s.io', 'bayplan-extender in bayplan-system: patch pods', 'bayplan-extender in bayplan-system: watch deschedulerreports.bayplan.dev',
      'bayplan-extender in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-extender in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler',
      'bayplan-extender in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-extender in bayplan-system: watch planslots.bayplan.dev', 'bayplan-reattach
        in *: delete pods', 'bayplan-reattach in *: get pods', 'bayplan-reattach in *: list pods', 'bayplan-reattach in *: list replicasets.apps', 'bayplan-reattach
        in *: patch pods', 'bayplan-reattach in bayplan-system: list evictionrecords.bayplan.dev', 'bayplan-reattach in bayplan-system: patch evictionrecords.bayplan.dev',
      'bayplan-scheduler in *: act as system:kube-scheduler', 'bayplan-scheduler in *: act as system:volume-scheduler', 'bayplan-scheduler in *: get pods', 'bayplan-scheduler
        in *: list nodes', 'bayplan-scheduler in *: list pods', 'bayplan-scheduler in *: watch nodes', 'bayplan-scheduler in *: watch pods', 'bayplan-scheduler in
        bayplan-system: create leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: delete leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system:
        get leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list deschedulerreports.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        list evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: list leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler in bayplan-system:
        list leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: list placementplans.bayplan.dev', 'bayplan-scheduler in bayplan-system:
        list planslots.bayplan.dev', 'bayplan-scheduler in bayplan-system: patch leases.coordination.k8s.io', 'bayplan-scheduler in bayplan-system: patch pods', 'bayplan-scheduler
        in bayplan-system: update leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch deschedulerreports.bayplan.dev', 'bayplan-scheduler
        in bayplan-system: watch evictionrecords.bayplan.dev', 'bayplan-scheduler in bayplan-system: watch leases.coordination.k8s.io bayplan-descheduler', 'bayplan-scheduler
        in bayplan-system: watch leases.coordination.k8s.io bayplan-scheduler', 'bayplan-scheduler in bayplan-system: watch placementplans.bayplan.dev', 'bayplan-scheduler
        in bayplan-system: watch planslots.bayplan.dev', 'bayplan-scheduler in kube-system: act as extension-apiserver-authentication-reader']
digests:
  cadvisor-resctrl-perf: {cpu.node: ef1cf425c26320e7, cpu.pod: 8f7e155c8b8b795f, cpu.workload: 8e6263be85edd3fe, cpu.age: 81256947fa75c495, cpu.pod_age: 3b6f0102760ee2cb,
    llc.node: 478740a14a21946b, llc.pod: 26c393e1b12bf835, llc.age: db5645a9c7d8c4e5, llc.pod_age: 9dccd33ff6f0da4d, memory-bandwidth.node: c4d1b72b757c8108, memory-bandwidth.pod: ae24ee0243fcbb11,
    memory-bandwidth.age: 52b429972ffa3fc2, memory-bandwidth.pod_age: af5d11ad0844529e}
  cautious: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb,
    memory.node: c3e9bf303117fcde, memory.pod: 8bf881aab806043b, memory.age: 05cb546205d1bc8c, memory.pod_age: 11d1f00cf0d50af5, io.node: d514575136ac6b4e, io.pod: e1887defe6bfe359,
    io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  kubelet-psi: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.age: dde31ea4d88abc68,
    cpu.pod_age: 3b6f0102760ee2cb, memory.node: c3e9bf303117fcde, memory.pod: 8bf881aab806043b, memory.age: 05cb546205d1bc8c, memory.pod_age: 11d1f00cf0d50af5, io.node: d514575136ac6b4e,
    io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  metrics-server: {cpu.node: edc4d7b8ebc08ccd, cpu.pod: 52ce92659276b03f, cpu.age: 043e6c9f60d5ef75, cpu.pod_age: 0cec26e660dd2c9a, memory.node: e3b8cf90dbb2d317,
    memory.pod: b36c10f4d5451205, memory.age: 33d6c199ea54c6b2, memory.pod_age: 407dcabdcd0e7100}
  paper: {cpu.node: ef1cf425c26320e7, cpu.pod: 8f7e155c8b8b795f, cpu.workload: 8e6263be85edd3fe, cpu.age: 81256947fa75c495, cpu.pod_age: 3b6f0102760ee2cb, llc.node: 478740a14a21946b,
    llc.pod: 26c393e1b12bf835, llc.age: db5645a9c7d8c4e5, llc.pod_age: 9dccd33ff6f0da4d, memory-bandwidth.node: c4d1b72b757c8108, memory-bandwidth.pod: ae24ee0243fcbb11,
    memory-bandwidth.age: 52b429972ffa3fc2, memory-bandwidth.pod_age: af5d11ad0844529e}
  recommended: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.history: fb4e55050d407681,
    cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb, memory.node: 700b2debd45058fa, memory.available: 90b215d3fc2a9192, memory.cache: 1af06c3b0cc1aad3, memory.pod: c66322903b6e92d8,
    memory.age: 3c885ee1ce5262d2, memory.pod_age: b66ecbe8957ad4e4, io.node: d514575136ac6b4e, io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  recommended-v2: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.history: fb4e55050d407681,
    cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb, memory.node: 700b2debd45058fa, memory.available: 90b215d3fc2a9192, memory.cache: 1af06c3b0cc1aad3, memory.pod: c66322903b6e92d8,
    memory.age: 3c885ee1ce5262d2, memory.pod_age: b66ecbe8957ad4e4, io.node: d514575136ac6b4e, io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  standalone: {}
