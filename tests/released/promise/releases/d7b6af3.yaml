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
    evicts: {traits: claim-and-small/app-0 claim/app-0 cool-has-pressure/app-0 cool-is-discouraged/app-0 cool-is-leaving/app-0 gang/app-0 inline-volume/app-0 negative/app-0
        paused-rollout/app-0 plain/app-0 pod-tolerates/app-0 small/app-0 source-tainted/app-0 stateful/app-0, placeholders: placeholder/app-0, mixed: ''}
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
    evicts: {traits: cool-has-pressure/app-0 cool-is-discouraged/app-0 cool-is-leaving/app-0 gang/app-0 inline-volume/app-0 negative/app-0 paused-rollout/app-0 plain/app-0
        pod-tolerates/app-0 small/app-0 source-tainted/app-0 stateful/app-0, placeholders: placeholder/app-0, mixed: ''}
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
    evicts: {traits: claim-and-small/app-0 claim/app-0 cool-has-pressure/app-0 cool-is-discouraged/app-0 cool-is-leaving/app-0 gang/app-0 inline-volume/app-0 negative/app-0
        paused-rollout/app-0 plain/app-0 pod-tolerates/app-0 small/app-0 source-tainted/app-0 stateful/app-0, placeholders: placeholder/app-0, mixed: ''}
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
    evicts: {traits: claim-and-small/app-0 claim/app-0 cool-has-pressure/app-0 cool-is-discouraged/app-0 cool-is-leaving/app-0 gang/app-0 inline-volume/app-0 negative/app-0
        paused-rollout/app-0 plain/app-0 pod-tolerates/app-0 small/app-0 source-tainted/app-0 stateful/app-0, placeholders: placeholder/app-0, mixed: ''}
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
        maxUnusableNodes: 100%
      steering: {avoidSource: 0s}
      plan:
        trigger: periodic
        mode: observe
        relief: false
        blocking: false
        interval: 8s
        stableFor: 8s
        timeLimit: 10s
        solver: released
        order: frozen
        evictForCount: true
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
          minReadyReplicas: 0
          minPodAge: 0s
          coolDown: {initial: 0s, factor: 1, max: 0s}
    evicts: {traits: apart-and-cool-is-leaving/app-0 apart/app-0 beside/app-0 claim-and-small/app-0 claim/app-0 compares-taint-and-template-tolerates/app-0 compares-taint/app-0
        cool-has-pressure/app-0 cool-is-discouraged/app-0 cool-is-leaving/app-0 cordoned/app-0 full-of-batch/app-0 full-of-leavers/app-0 full-of-nominated/app-0 full-of-shrinking/app-0
        full-of-unstarted/app-0 full/app-0 gang-and-full-of-nominated/app-0 gang/app-0 gpu/app-0 host-port/app-0 init-is-larger/app-0 inline-volume/app-0 negative/app-0
        one-replica/app-0 outranks/app-0 overhead/app-0 paused-rollout/app-0 pinned-and-whole-is-larger/app-0 pinned/app-0 plain/app-0 pod-is-larger/app-0 pod-pinned/app-0
        pod-selects/app-0 pod-tolerates/app-0 sidecar-is-larger/app-0 small/app-0 source-tainted/app-0 spread-by-revision/app-0 spread/app-0 stateful/app-0 tainted/app-0
        template-tolerates/app-0 two-replicas/app-0 unmeasured/app-0 unready-siblings/app-0 warm/app-0 whole-is-larger/app-0 zonal-claim/app-0, placeholders: full-of-idlers/app-0
        full-of-placeholders/app-0 placeholder/app-0, mixed: ''}
