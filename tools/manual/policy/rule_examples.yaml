# For each rule, what a user might write under `rules`.
nodeTaints: |
  nodeTaints: {excludedTaints: [example.com/maintenance]}
lowNodeUtilization: |
  lowNodeUtilization:
    thresholds: {cpu: 30%}
    targetThresholds: {cpu: 70%}
failedPods: |
  failedPods: {olderThan: 1d, reasons: [Evicted]}
podLifetime: |
  podLifetime: {olderThan: 7d, states: [Running]}
nodeConditions: |
  nodeConditions:
    conditions: [{type: KernelDeadlock, for: 10m}]
