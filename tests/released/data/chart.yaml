values:
  layout:
    type: enum
    choices: [base, control-plane-host, service, descheduler]
  image: {type: object}
  image.registry: {type: string}
  image.tag: {type: string}
  image.pullSecrets: {type: array}
  image.pullSecrets[]: {type: string}
  preset: {type: string}
  policyText: {type: string}
  policy: {type: object}
  policy.scope: {type: object}
  policy.scope.namespaces: {type: object}
  policy.scope.namespaces.include: {type: array}
  policy.scope.namespaces.include[]: {type: string}
  policy.scope.namespaces.exclude: {type: array}
  policy.scope.namespaces.exclude[]: {type: string}
  policy.scope.podSelector: {type: object}
  policy.scope.schedulerNames: {type: array}
  policy.scope.schedulerNames[]: {type: string}
  policy.signals: {type: object}
  policy.signals.source:
    type: enum
    choices: [prometheus, metrics-server, kubelet, none, null]
  policy.eviction: {type: object}
  policy.eviction.mode:
    type: enum
    choices: [observe, enforce, null]
  policy.eviction.scalableOwners: {type: array}
  policy.eviction.scalableOwners[]: {type: object}
  policy.plan: {type: object}
  policy.plan.mode:
    type: enum
    choices: [observe, enforce, null]
  policy.plan.nominate: {type: boolean}
  scheduler: {type: object}
  scheduler.repository: {type: string}
  scheduler.tag: {type: string}
  scheduler.resources: {type: object}
  scheduler.resources.requests: {type: object}
  scheduler.resources.limits: {type: object}
  extender: {type: object}
  extender.clusterIP: {type: string}
  extender.replicas: {type: integer}
  extender.resources: {type: object}
  extender.resources.requests: {type: object}
  extender.resources.limits: {type: object}
  extender.nodeSelector: {type: object}
  extender.nodeSelector.*: {type: string}
  extender.tolerations: {type: array}
  extender.tolerations[]: {type: object}
  descheduler: {type: object}
  descheduler.kind:
    type: enum
    choices: [CronJob, Deployment]
  descheduler.schedule: {type: string}
  descheduler.replicas: {type: integer}
  descheduler.resources: {type: object}
  descheduler.resources.requests: {type: object}
  descheduler.resources.limits: {type: object}
  descheduler.nodeSelector: {type: object}
  descheduler.nodeSelector.*: {type: string}
  descheduler.tolerations: {type: array}
  descheduler.tolerations[]: {type: object}
  extraVolumes: {type: array}
  extraVolumes[]: {type: object}
  extraVolumeMounts: {type: array}
  extraVolumeMounts[]: {type: object}
  podAnnotations: {type: object}
  podAnnotations.*: {type: string}
  page: {type: object}
  page.enabled: {type: boolean}
  fixedUser: {type: boolean}
  criticalPodsQuota: {type: boolean}
  networkPolicy: {type: object}
  networkPolicy.enabled: {type: boolean}
  networkPolicy.extraEgressPorts: {type: array}
  networkPolicy.extraEgressPorts[]: {type: object}
  networkPolicy.extraEgressPorts[].port: {type: integer, required: true}
  networkPolicy.extraEgressPorts[].protocol:
    type: enum
    choices: [TCP, UDP]
  monitoring: {type: object}
  monitoring.podMonitor: {type: object}
  monitoring.podMonitor.enabled: {type: boolean}
  monitoring.podMonitor.labels: {type: object}
  monitoring.podMonitor.labels.*: {type: string}
  monitoring.prometheusRule: {type: object}
  monitoring.prometheusRule.enabled: {type: boolean}
  monitoring.prometheusRule.labels: {type: object}
  monitoring.prometheusRule.labels.*: {type: string}
  monitoring.dashboard: {type: object}
  monitoring.dashboard.enabled: {type: boolean}
  monitoring.dashboard.labels: {type: object}
  monitoring.dashboard.labels.*: {type: string}
  global: {type: object}
  enabled: {type: boolean}
  kubelets:
    type: enum
    choices: ['', verified, unverified]
  extender.affinity: {type: object}
  extender.affinity.nodeAffinity: {type: object}
  extender.affinity.podAffinity: {type: object}
  extender.affinity.podAntiAffinity: {type: object}
  extender.priorityClassName: {type: string}
  descheduler.affinity: {type: object}
  descheduler.affinity.nodeAffinity: {type: object}
  descheduler.affinity.podAffinity: {type: object}
  descheduler.affinity.podAntiAffinity: {type: object}
  descheduler.priorityClassName: {type: string}
  extraEnv: {type: array}
  extraEnv[]: {type: object}
  extraEnv[].name: {type: string, required: true}
  extraEnv[].value: {type: string}
  sidecars: {type: array}
  sidecars[]: {type: object}
  podLabels: {type: object}
  podLabels.*: {type: string}
  commonLabels: {type: object}
  commonLabels.*: {type: string}
  serviceAccount: {type: object}
  serviceAccount.annotations: {type: object}
  serviceAccount.annotations.*: {type: string}
  surge: {type: object}
  surge.enabled:
    type: [boolean, 'null']
  enrolment: {type: object}
  enrolment.enabled:
    type: [boolean, 'null']
  consolidation: {type: object}
  consolidation.enabled: {type: boolean}
  diagnosticsAccess:
    type: enum
    choices: [loopback, any]
  policy.apiVersion:
    type: enum
    choices: [bayplan.dev/v1alpha1, null]
  policy.kind:
    type: enum
    choices: [Policy, null]
  policy.scope.podSelector.matchLabels: {type: object}
  policy.scope.podSelector.matchLabels.*:
    type: &id001 [string, 'null']
  policy.scope.podSelector.matchExpressions: {type: array}
  policy.scope.podSelector.matchExpressions[]: {type: object}
  policy.scope.podSelector.matchExpressions[].key:
    type: &id002 [string, 'null']
  policy.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: &id003 [In, NotIn, Exists, DoesNotExist, null]
  policy.scope.podSelector.matchExpressions[].values: {type: array}
  policy.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.scope.enrolment: {type: boolean}
  policy.scope.excludeNodes: {type: array}
  policy.scope.excludeNodes[]: {type: object}
  policy.scope.excludeNodes[].matchLabels: {type: object}
  policy.scope.excludeNodes[].matchLabels.*:
    type: *id001
  policy.scope.excludeNodes[].matchExpressions: {type: array}
  policy.scope.excludeNodes[].matchExpressions[]: {type: object}
  policy.scope.excludeNodes[].matchExpressions[].key:
    type: *id002
  policy.scope.excludeNodes[].matchExpressions[].operator:
    type: enum
    choices: *id003
  policy.scope.excludeNodes[].matchExpressions[].values: {type: array}
  policy.scope.excludeNodes[].matchExpressions[].values[]: {type: string}
  policy.scheduler: {type: object}
  policy.scheduler.ignoredResources: {type: array}
  policy.scheduler.ignoredResources[]: {type: string}
  policy.scheduler.ignoredResourceGroups: {type: array}
  policy.scheduler.ignoredResourceGroups[]: {type: string}
  policy.scheduler.profiles: {type: array}
  policy.scheduler.profiles[]: {type: object}
  policy.scheduler.profiles[].schedulerName:
    type: [string, 'null']
  policy.scheduler.profiles[].defaultConstraints: {type: array}
  policy.scheduler.profiles[].defaultConstraints[]: {type: object}
  policy.scheduler.profiles[].defaultConstraints[].topologyKey:
    type: [string, 'null']
  policy.scheduler.profiles[].defaultConstraints[].maxSkew:
    type: [integer, 'null']
  policy.scheduler.profiles[].defaultConstraints[].whenUnsatisfiable:
    type: enum
    choices: [DoNotSchedule, ScheduleAnyway, null]
  policy.scheduler.profiles[].defaultConstraints[].minDomains:
    type: [integer, 'null']
  policy.scheduler.profiles[].defaultConstraints[].nodeAffinityPolicy:
    type: enum
    choices: [Honor, Ignore, null]
  policy.scheduler.profiles[].defaultConstraints[].nodeTaintsPolicy:
    type: enum
    choices: [Honor, Ignore, null]
  policy.scheduler.profiles[].addedAffinity: {type: object}
  policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution: {type: object}
  policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms: {type: array}
  policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[]: {type: object}
  policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchExpressions: {type: array}
  policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchExpressions[]: {type: object}
  ? policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchExpressions[].key
  : type: &id004 [string, 'null']
  ? policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchExpressions[].operator
  : type: enum
    choices: &id005 [In, NotIn, Exists, DoesNotExist, Gt, Lt, null]
  ? policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchExpressions[].values
  : {type: array}
  ? policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchExpressions[].values[]
  : {type: string}
  policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchFields: {type: array}
  policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchFields[]: {type: object}
  policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchFields[].key:
    type: *id004
  ? policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchFields[].operator
  : type: enum
    choices: *id005
  ? policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchFields[].values
  : {type: array}
  ? policy.scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchFields[].values[]
  : {type: string}
  policy.signals.prometheus: {type: object}
  policy.signals.prometheus.url:
    type: [string, 'null']
  policy.signals.prometheus.selector:
    type: [string, 'null']
  policy.signals.prometheus.timeout:
    type: [string, integer, 'null']
  policy.signals.prometheus.bearerTokenFile:
    type: [string, 'null']
  policy.signals.prometheus.caFile:
    type: [string, 'null']
  policy.signals.prometheus.insecureSkipVerify: {type: boolean}
  policy.signals.prometheus.basicAuth: {type: any}
  policy.signals.prometheus.cloudAuth:
    type: enum
    choices: [aws, google, azure, null]
  policy.signals.prometheus.headers: {type: object}
  policy.signals.prometheus.headers.*:
    type: [string, 'null']
  policy.signals.kubelet: {type: object}
  policy.signals.kubelet.timeout:
    type: [string, integer, 'null']
  policy.signals.kubelet.caFile:
    type: [string, 'null']
  policy.signals.kubelet.insecureSkipVerify: {type: boolean}
  policy.signals.step:
    type: [string, integer, 'null']
  policy.signals.staleAfter:
    type: [string, integer, 'null']
  policy.signals.pinned: {type: array}
  policy.signals.pinned[]: {type: any}
  policy.signals.minCoverage:
    type: [string, number, 'null']
  policy.signals.nodeLabel: {type: array}
  policy.signals.nodeLabel[]: {type: string}
  policy.signals.podLabel: {type: array}
  policy.signals.podLabel[]: {type: string}
  policy.signals.namespaceLabel: {type: array}
  policy.signals.namespaceLabel[]: {type: string}
  policy.signals.workloadLabel: {type: array}
  policy.signals.workloadLabel[]: {type: string}
  policy.signals.resources: {type: object}
  policy.signals.resources.*: {type: any}
  policy.slos: {type: array}
  policy.slos[]: {type: object}
  policy.slos[].name:
    type: [string, 'null']
  policy.slos[].selector: {type: object}
  policy.slos[].selector.matchLabels: {type: object}
  policy.slos[].selector.matchLabels.*:
    type: *id001
  policy.slos[].selector.matchExpressions: {type: array}
  policy.slos[].selector.matchExpressions[]: {type: object}
  policy.slos[].selector.matchExpressions[].key:
    type: *id002
  policy.slos[].selector.matchExpressions[].operator:
    type: enum
    choices: *id003
  policy.slos[].selector.matchExpressions[].values: {type: array}
  policy.slos[].selector.matchExpressions[].values[]: {type: string}
  policy.slos[].namespaces: {type: array}
  policy.slos[].namespaces[]: {type: string}
  policy.slos[].indicator:
    type: [string, 'null']
  policy.slos[].age:
    type: [string, 'null']
  policy.slos[].per:
    type: enum
    choices: [pod, workload, null]
  policy.slos[].atMost:
    type: [string, number, 'null']
  policy.slos[].atLeast:
    type: [string, number, 'null']
  policy.slos[].window:
    type: [string, integer, 'null']
  policy.slos[].evictBelow:
    type: [string, number, 'null']
  policy.slos[].clearAbove:
    type: [string, number, 'null']
  policy.buoyancy: {type: object}
  policy.buoyancy.filterBelow:
    type: [string, number, 'null']
  policy.buoyancy.descheduleBelow:
    type: [string, number, 'null']
  policy.buoyancy.descheduleAfter:
    type: [string, integer, 'null']
  policy.buoyancy.clearAbove:
    type: [string, number, 'null']
  policy.buoyancy.includeSlack:
    type: enum
    choices: ['off', score, filter, false, null]
  policy.buoyancy.maxRefusedNodes:
    type: [string, number, 'null']
  policy.buoyancy.maxHold:
    type: [string, integer, 'null']
  policy.rules: {type: object}
  policy.rules.expectedOverload: {type: any}
  policy.rules.soft-slo: {type: any}
  policy.rules.buoyancy: {type: any}
  policy.rules.memory: {type: any}
  policy.rules.lowNodeUtilization: {type: any}
  policy.rules.preferNoSchedule: {type: any}
  policy.rules.preferredNodeAffinity: {type: any}
  policy.rules.preferredPodAffinity: {type: any}
  policy.rules.softTopologySpread: {type: any}
  policy.rules.duplicates: {type: any}
  policy.rules.tooManyRestarts: {type: any}
  policy.rules.failedPods: {type: any}
  policy.rules.podLifetime: {type: any}
  policy.rules.nodeTaints: {type: any}
  policy.rules.nodeAffinity: {type: any}
  policy.rules.nodeConditions: {type: any}
  policy.rules.podAntiAffinity: {type: any}
  policy.rules.podAffinity: {type: any}
  policy.rules.topologySpread: {type: any}
  policy.rules.*:
    type: [object, 'null']
  policy.eviction.paused: {type: boolean}
  policy.eviction.limits: {type: array}
  policy.eviction.limits[]: {type: object}
  policy.eviction.limits[].scope:
    type: enum
    choices: &id006 [workload, namespace, node, cluster, null]
  policy.eviction.limits[].max:
    type: &id007 [integer, 'null']
  policy.eviction.limits[].window:
    type: &id008 [string, integer, 'null']
  policy.eviction.limits[].orShare:
    type: &id009 [string, number, 'null']
  policy.eviction.victimsPerNode:
    type: [integer, 'null']
  policy.eviction.minReadyReplicas:
    type: [integer, 'null']
  policy.eviction.minPodAge:
    type: [string, integer, 'null']
  policy.eviction.readyFor:
    type: [string, integer, 'null']
  policy.eviction.consecutive:
    type: [integer, 'null']
  policy.eviction.coolDown: {type: object}
  policy.eviction.coolDown.initial:
    type: &id010 [string, integer, 'null']
  policy.eviction.coolDown.factor:
    type: &id011 [string, number, 'null']
  policy.eviction.coolDown.max:
    type: &id012 [string, integer, 'null']
  policy.eviction.restAfter:
    type: [integer, 'null']
  policy.eviction.onlyIfNodeBelow:
    type: [string, number, boolean, 'null']
  policy.eviction.maxBreachedShare:
    type: [string, number, 'null']
  policy.eviction.fallBack:
    type: enum
    choices: [next, none, null]
  policy.eviction.destination:
    type: enum
    choices: [required, 'off', false, null]
  policy.eviction.netGain:
    type: enum
    choices: [required, 'off', false, null]
  policy.eviction.minRelief:
    type: [string, number, 'null']
  policy.eviction.placeholderRoom: {type: boolean}
  policy.eviction.maxUnusableNodes:
    type: [string, number, 'null']
  policy.eviction.maxFailedWorkloads:
    type: [integer, 'null']
  policy.eviction.evictPodsWithClaims: {type: boolean}
  policy.eviction.protectedStorageClasses: {type: array}
  policy.eviction.protectedStorageClasses[]: {type: string}
  policy.eviction.evictPodsWithHostPaths: {type: boolean}
  policy.eviction.discardEmptyDirs: {type: object}
  policy.eviction.discardEmptyDirs.all: {type: boolean}
  policy.eviction.discardEmptyDirs.memory: {type: boolean}
  policy.eviction.discardEmptyDirs.maxSizeLimit:
    type: [string, boolean, 'null']
  policy.eviction.discardEmptyDirs.matching: {type: array}
  policy.eviction.discardEmptyDirs.matching[]: {type: object}
  policy.eviction.discardEmptyDirs.matching[].paths: {type: array}
  policy.eviction.discardEmptyDirs.matching[].paths[]: {type: string}
  policy.eviction.discardEmptyDirs.matching[].names: {type: array}
  policy.eviction.discardEmptyDirs.matching[].names[]: {type: string}
  policy.eviction.discardEmptyDirs.matching[].ownerKinds: {type: array}
  policy.eviction.discardEmptyDirs.matching[].ownerKinds[]: {type: string}
  policy.eviction.moveCost: {type: object}
  policy.eviction.moveCost.statefulSet:
    type: [integer, 'null']
  policy.eviction.moveCost.claims:
    type: [integer, 'null']
  policy.eviction.statefulSetsForLoad:
    type: enum
    choices: [always, opt-in, null]
  policy.eviction.deschedulerAnnotations: {type: object}
  policy.eviction.deschedulerAnnotations.evictLiftsRails: {type: boolean}
  policy.eviction.deschedulerAnnotations.noEvictionPolicy:
    type: enum
    choices: [Mandatory, Preferred, null]
  policy.eviction.surge: {type: object}
  policy.eviction.surge.enabled: {type: boolean}
  policy.eviction.surge.withoutProbe: {type: boolean}
  policy.eviction.scalableOwners[].apiVersion:
    type: [string, 'null']
  policy.eviction.scalableOwners[].kind:
    type: [string, 'null']
  policy.eviction.scalableOwners[].resource:
    type: [string, 'null']
  policy.eviction.protectedNamespaces: {type: array}
  policy.eviction.protectedNamespaces[]: {type: string}
  policy.eviction.retryFor:
    type: [string, integer, 'null']
  policy.eviction.landingTimeout:
    type: [string, integer, 'null']
  policy.eviction.maxRecords:
    type: [integer, 'null']
  policy.steering: {type: object}
  policy.steering.avoidSource:
    type: [string, integer, 'null']
  policy.steering.reserveDestination: {type: boolean}
  policy.steering.requireExtender: {type: boolean}
  policy.plan.trigger:
    type: enum
    choices: ['off', periodic, stable-queue, scheduling-failure, false, null]
  policy.plan.relief: {type: boolean}
  policy.plan.violations: {type: boolean}
  policy.plan.blocking: {type: boolean}
  policy.plan.repairs:
    type: [integer, 'null']
  policy.plan.blockFor:
    type: [string, integer, 'null']
  policy.plan.interval:
    type: [string, integer, 'null']
  policy.plan.stableFor:
    type: [string, integer, 'null']
  policy.plan.timeLimit:
    type: [string, integer, 'null']
  policy.plan.solver:
    type: enum
    choices: [bayplan, released, repaired, command, null]
  policy.plan.command: {type: array}
  policy.plan.command[]: {type: string}
  policy.plan.order:
    type: enum
    choices: [placement-first, frozen, null]
  policy.plan.evictForCount: {type: boolean}
  policy.plan.forNegativePriority: {type: boolean}
  policy.plan.price:
    type: [string, integer, 'null']
  policy.plan.maxDisruptions:
    type: [integer, 'null']
  policy.plan.maxGrace:
    type: [string, integer, 'null']
  policy.plan.hold:
    type: enum
    choices: [reservations, all, null]
  policy.plan.maxHeld:
    type: [integer, 'null']
  policy.plan.beforePreemption:
    type: [string, integer, 'null']
  policy.plan.realiseWithin:
    type: [string, integer, 'null']
  policy.plan.keepRoom: {type: array}
  policy.plan.keepRoom[]: {type: object}
  policy.plan.keepRoom[].requests: {type: object}
  policy.plan.keepRoom[].requests.*:
    type: [string, number, 'null']
  policy.plan.keepRoom[].count:
    type: [integer, 'null']
  policy.plan.keepRoom[].nodeSelector: {type: object}
  policy.plan.keepRoom[].nodeSelector.*:
    type: [string, 'null']
  policy.plan.keepRoom[].tolerations: {type: array}
  policy.plan.keepRoom[].tolerations[]: {type: object}
  policy.plan.keepRoom[].tolerations[].key:
    type: [string, 'null']
  policy.plan.keepRoom[].tolerations[].operator:
    type: enum
    choices: [Equal, Exists, null]
  policy.plan.keepRoom[].tolerations[].value:
    type: [string, 'null']
  policy.plan.keepRoom[].tolerations[].effect:
    type: enum
    choices: ['', NoSchedule, PreferNoSchedule, NoExecute, null]
  policy.plan.room: {type: object}
  policy.plan.room.quietFor:
    type: [string, integer, 'null']
  policy.plan.room.maxMoves:
    type: [integer, 'null']
  policy.plan.room.maxMovesPerDay:
    type: [integer, 'null']
  policy.plan.consolidation: {type: object}
  policy.plan.consolidation.mode:
    type: enum
    choices: ['off', observe, enforce, false, null]
  policy.plan.consolidation.nodeSelector: {type: object}
  policy.plan.consolidation.nodeSelector.matchLabels: {type: object}
  policy.plan.consolidation.nodeSelector.matchLabels.*:
    type: *id001
  policy.plan.consolidation.nodeSelector.matchExpressions: {type: array}
  policy.plan.consolidation.nodeSelector.matchExpressions[]: {type: object}
  policy.plan.consolidation.nodeSelector.matchExpressions[].key:
    type: *id002
  policy.plan.consolidation.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id003
  policy.plan.consolidation.nodeSelector.matchExpressions[].values: {type: array}
  policy.plan.consolidation.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.plan.consolidation.requestedBelow: {type: object}
  policy.plan.consolidation.requestedBelow.*:
    type: [string, number, 'null']
  policy.plan.consolidation.margin:
    type: [string, number, 'null']
  policy.plan.consolidation.peakWindow:
    type: [string, integer, 'null']
  policy.plan.consolidation.prices: {type: object}
  policy.plan.consolidation.prices.*:
    type: [string, number, 'null']
  policy.plan.consolidation.quietFor:
    type: [string, integer, 'null']
  policy.plan.consolidation.maxNodes:
    type: [integer, 'null']
  policy.plan.consolidation.limits: {type: array}
  policy.plan.consolidation.limits[]: {type: object}
  policy.plan.consolidation.limits[].scope:
    type: enum
    choices: *id006
  policy.plan.consolidation.limits[].max:
    type: *id007
  policy.plan.consolidation.limits[].window:
    type: *id008
  policy.plan.consolidation.limits[].orShare:
    type: *id009
  policy.plan.consolidation.removeWithin:
    type: [string, integer, 'null']
  policy.plan.eviction: {type: object}
  policy.plan.eviction.limits: {type: array}
  policy.plan.eviction.limits[]: {type: object}
  policy.plan.eviction.limits[].scope:
    type: enum
    choices: *id006
  policy.plan.eviction.limits[].max:
    type: *id007
  policy.plan.eviction.limits[].window:
    type: *id008
  policy.plan.eviction.limits[].orShare:
    type: *id009
  policy.plan.eviction.victimsPerWorkload:
    type: [string, integer, 'null']
  policy.plan.eviction.minReadyReplicas:
    type: [integer, 'null']
  policy.plan.eviction.minPodAge:
    type: [string, integer, 'null']
  policy.plan.eviction.coolDown: {type: object}
  policy.plan.eviction.coolDown.initial:
    type: *id010
  policy.plan.eviction.coolDown.factor:
    type: *id011
  policy.plan.eviction.coolDown.max:
    type: *id012
defaults: {layout: '"base"', image.registry: '""', image.tag: '""', image.pullSecrets: '[]', preset: '"kubelet-psi"', policyText: '""', policy: '{}', scheduler.repository: '"registry.k8s.io/kube-scheduler"',
  scheduler.tag: '""', scheduler.resources: '{}', extender.replicas: '2', extender.clusterIP: '"10.96.99.99"', extender.resources: '{}', extender.nodeSelector: '{}',
  extender.tolerations: '[]', descheduler.kind: '"CronJob"', descheduler.schedule: '"*/2 * * * *"', descheduler.replicas: '2', descheduler.resources: '{}', descheduler.nodeSelector: '{}',
  descheduler.tolerations: '[]', extraVolumes: '[]', extraVolumeMounts: '[]', podAnnotations: '{}', fixedUser: 'true', criticalPodsQuota: 'false', page.enabled: 'false',
  networkPolicy.enabled: 'true', networkPolicy.extraEgressPorts: '[]', monitoring.podMonitor.enabled: 'false', monitoring.podMonitor.labels: '{}', monitoring.prometheusRule.enabled: 'false',
  monitoring.prometheusRule.labels: '{}', monitoring.dashboard.enabled: 'false', monitoring.dashboard.labels.grafana_dashboard: '"1"', kubelets: '""', extender.affinity: '{}',
  extender.priorityClassName: '""', descheduler.affinity: '{}', descheduler.priorityClassName: '""', extraEnv: '[]', sidecars: '[]', podLabels: '{}', serviceAccount.annotations: '{}',
  commonLabels: '{}', surge.enabled: 'null', enrolment.enabled: 'null', consolidation.enabled: 'false', diagnosticsAccess: '"loopback"'}
components: [descheduler-deployment, page, plan-nominate, scalable-owners, consolidation, enrolment, kubelet-stats, open-diagnostics, surge]
