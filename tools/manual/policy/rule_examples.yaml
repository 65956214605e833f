# For each rule, what a user might write under `rules`.
memory: |
  memory: {after: 2m}
expectedOverload: |
  expectedOverload: {price: 0.05}
nodeTaints: |
  nodeTaints: {excludedTaints: [example.com/maintenance]}
nodeAffinity: |
  nodeAffinity: {withoutDestination: true}
podAntiAffinity: |
  podAntiAffinity: {scope: {onlyWithPdb: true}}
podAffinity: |
  podAffinity: off
topologySpread: |
  topologySpread:
    windows: [{start: "01:00", end: "05:00"}]
tooManyRestarts: |
  tooManyRestarts: {threshold: 10}
objectives: |
  objectives: {price: 0.05}
evenOut: |
  evenOut:
    limits: [{scope: cluster, max: 10, window: 10m}]
soft-slo: |
  soft-slo: {scope: {minReplicas: 3}}
buoyancy: |
  buoyancy: {scope: {priorityBelow: 1000}}
lowNodeUtilization: |
  lowNodeUtilization:
    thresholds: {cpu: 30%}
    targetThresholds: {cpu: 70%}
preferNoSchedule: |
  preferNoSchedule: {}
preferredNodeAffinity: |
  preferredNodeAffinity: {}
preferredPodAffinity: |
  preferredPodAffinity: {}
softTopologySpread: |
  softTopologySpread: {}
duplicates: |
  duplicates: {}
failedPods: |
  failedPods: {olderThan: 1d, reasons: [Evicted]}
podLifetime: |
  podLifetime: {olderThan: 7d, states: [Running]}
nodeConditions: |
  nodeConditions:
    conditions: [{type: KernelDeadlock, for: 10m}]
