values:
  layout:
    type: enum
    choices: [base, control-plane-host, service, descheduler, webhook]
    required: true
  image: {type: object, required: true}
  image.registry: {type: string, required: true}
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
  descheduler: {type: object, required: true}
  descheduler.kind:
    type: enum
    choices: [CronJob, Deployment, '']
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
  networkPolicy: {type: object, required: true}
  networkPolicy.enabled: {type: boolean}
  networkPolicy.extraEgressPorts: {type: array}
  networkPolicy.extraEgressPorts[]: {type: object}
  networkPolicy.extraEgressPorts[].port: {type: integer, required: true}
  networkPolicy.extraEgressPorts[].protocol:
    type: enum
    choices: [TCP, UDP]
  monitoring: {type: object, required: true}
  monitoring.podMonitor: {type: object, required: true}
  monitoring.podMonitor.enabled: {type: boolean}
  monitoring.podMonitor.labels: {type: object}
  monitoring.podMonitor.labels.*: {type: string}
  monitoring.prometheusRule: {type: object, required: true}
  monitoring.prometheusRule.enabled: {type: boolean}
  monitoring.prometheusRule.labels: {type: object}
  monitoring.prometheusRule.labels.*: {type: string}
  monitoring.dashboard: {type: object, required: true}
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
  surge.fence:
    type: enum
    choices: [basic, extended, '']
  drains: {type: object}
  drains.replicas: {type: integer}
  drains.resources: {type: object}
  drains.resources.requests: {type: object}
  drains.resources.limits: {type: object}
  drains.nodeSelector: {type: object}
  drains.nodeSelector.*: {type: string}
  drains.tolerations: {type: array}
  drains.tolerations[]: {type: object}
  drains.affinity: {type: object}
  drains.affinity.nodeAffinity: {type: object}
  drains.affinity.podAffinity: {type: object}
  drains.affinity.podAntiAffinity: {type: object}
  drains.priorityClassName: {type: string}
  drains.certManager: {type: boolean}
  drains.port: {type: integer}
  drains.hostNetwork: {type: boolean}
  drains.allowFrom: {type: array}
  drains.allowFrom[]: {type: object}
  drains.enabled: {type: boolean}
  steering: {type: object}
  steering.replicas: {type: integer}
  steering.resources: {type: object}
  steering.resources.requests: {type: object}
  steering.resources.limits: {type: object}
  steering.nodeSelector: {type: object}
  steering.nodeSelector.*: {type: string}
  steering.tolerations: {type: array}
  steering.tolerations[]: {type: object}
  steering.affinity: {type: object}
  steering.affinity.nodeAffinity: {type: object}
  steering.affinity.podAffinity: {type: object}
  steering.affinity.podAntiAffinity: {type: object}
  steering.priorityClassName: {type: string}
  steering.certManager: {type: boolean}
  steering.port: {type: integer}
  steering.hostNetwork: {type: boolean}
  steering.allowFrom: {type: array}
  steering.allowFrom[]: {type: object}
  steering.gates: {type: boolean}
  valuesVersion:
    type: any
    choices: [2, 3]
  policy.signals.prometheus.basicAuth.username:
    type: [string, 'null']
  policy.signals.prometheus.basicAuth.passwordFile:
    type: [string, 'null']
  policy.signals.estimatePressure:
    type: [boolean, 'null']
  policy.signals.countUnmeasurableNodes:
    type: [boolean, 'null']
  policy.signals.resources.*.node:
    type: [string, 'null']
  policy.signals.resources.*.nodePer:
    type: enum
    choices: [allocatable, null]
  policy.signals.resources.*.available:
    type: [string, 'null']
  policy.signals.resources.*.cache:
    type: [string, 'null']
  policy.signals.resources.*.pressure:
    type: [string, 'null']
  policy.signals.resources.*.gate:
    type: [string, number, 'null']
  policy.signals.resources.*.pod:
    type: [string, 'null']
  policy.signals.resources.*.podPer:
    type: enum
    choices: [allocatable, one, null]
  policy.signals.resources.*.workload:
    type: [string, 'null']
  policy.signals.resources.*.history:
    type: [string, 'null']
  policy.signals.resources.*.age:
    type: [string, 'null']
  policy.signals.resources.*.podAge:
    type: [string, 'null']
  policy.signals.resources.*.zero:
    type: [string, number, 'null']
  policy.signals.resources.*.full:
    type: [string, number, 'null']
  policy.signals.resources.*.rateWindow:
    type: [string, integer, 'null']
  policy.signals.resources.*.additive:
    type: [boolean, 'null']
  policy.rules.expectedOverload.type:
    type: enum
    choices: [expectedOverload, null]
  policy.rules.expectedOverload.enabled:
    type: [boolean, 'null']
  policy.rules.expectedOverload.scope: {type: object}
  policy.rules.expectedOverload.scope.namespaces: {type: object}
  policy.rules.expectedOverload.scope.namespaces.include:
    type: &id019 [array, 'null']
  policy.rules.expectedOverload.scope.namespaces.include[]: {type: string}
  policy.rules.expectedOverload.scope.namespaces.exclude:
    type: &id020 [array, 'null']
  policy.rules.expectedOverload.scope.namespaces.exclude[]: {type: string}
  policy.rules.expectedOverload.scope.namespaceSelector: {type: object}
  policy.rules.expectedOverload.scope.namespaceSelector.matchLabels:
    type: &id013 [object, 'null']
  policy.rules.expectedOverload.scope.namespaceSelector.matchLabels.*:
    type: &id014 [string, 'null']
  policy.rules.expectedOverload.scope.namespaceSelector.matchExpressions:
    type: &id015 [array, 'null']
  policy.rules.expectedOverload.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.expectedOverload.scope.namespaceSelector.matchExpressions[].key:
    type: &id016 [string, 'null']
  policy.rules.expectedOverload.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: &id017 [In, NotIn, Exists, DoesNotExist, null]
  policy.rules.expectedOverload.scope.namespaceSelector.matchExpressions[].values:
    type: &id018 [array, 'null']
  policy.rules.expectedOverload.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.expectedOverload.scope.podSelector: {type: object}
  policy.rules.expectedOverload.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.expectedOverload.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.expectedOverload.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.expectedOverload.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.expectedOverload.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.expectedOverload.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.expectedOverload.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.expectedOverload.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.expectedOverload.scope.nodeSelector: {type: object}
  policy.rules.expectedOverload.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.expectedOverload.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.expectedOverload.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.expectedOverload.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.expectedOverload.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.expectedOverload.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.expectedOverload.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.expectedOverload.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.expectedOverload.scope.ownerKinds: {type: object}
  policy.rules.expectedOverload.scope.ownerKinds.include:
    type: &id021 [array, 'null']
  policy.rules.expectedOverload.scope.ownerKinds.include[]: {type: string}
  policy.rules.expectedOverload.scope.ownerKinds.exclude:
    type: &id022 [array, 'null']
  policy.rules.expectedOverload.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.expectedOverload.scope.priorityBelow: {type: any}
  policy.rules.expectedOverload.scope.minReplicas:
    type: &id023 [integer, 'null']
  policy.rules.expectedOverload.scope.minPodAge:
    type: &id024 [string, integer, 'null']
  policy.rules.expectedOverload.scope.onlyWithPdb:
    type: &id025 [boolean, 'null']
  policy.rules.expectedOverload.limits:
    type: [array, 'null']
  policy.rules.expectedOverload.limits[]: {type: object}
  policy.rules.expectedOverload.limits[].scope:
    type: enum
    choices: &id026 [workload, namespace, node, cluster, null]
  policy.rules.expectedOverload.limits[].max:
    type: &id027 [integer, 'null']
  policy.rules.expectedOverload.limits[].window:
    type: &id028 [string, integer, 'null']
  policy.rules.expectedOverload.limits[].orShare:
    type: &id029 [string, number, 'null']
  policy.rules.expectedOverload.windows:
    type: [array, 'null']
  policy.rules.expectedOverload.windows[]: {type: object}
  policy.rules.expectedOverload.windows[].days:
    type: &id030 [array, 'null']
  policy.rules.expectedOverload.windows[].days[]: {type: any}
  policy.rules.expectedOverload.windows[].start:
    type: &id031 [string, 'null']
  policy.rules.expectedOverload.windows[].end:
    type: &id032 [string, 'null']
  policy.rules.expectedOverload.windows[].timeZone:
    type: &id033 [string, 'null']
  policy.rules.expectedOverload.withoutDestination:
    type: [boolean, 'null']
  policy.rules.expectedOverload.price:
    type: [string, number, 'null']
  policy.rules.expectedOverload.swaps:
    type: [boolean, 'null']
  policy.rules.soft-slo.type:
    type: enum
    choices: [soft-slo, null]
  policy.rules.soft-slo.enabled:
    type: [boolean, 'null']
  policy.rules.soft-slo.scope: {type: object}
  policy.rules.soft-slo.scope.namespaces: {type: object}
  policy.rules.soft-slo.scope.namespaces.include:
    type: *id019
  policy.rules.soft-slo.scope.namespaces.include[]: {type: string}
  policy.rules.soft-slo.scope.namespaces.exclude:
    type: *id020
  policy.rules.soft-slo.scope.namespaces.exclude[]: {type: string}
  policy.rules.soft-slo.scope.namespaceSelector: {type: object}
  policy.rules.soft-slo.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.soft-slo.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.soft-slo.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.soft-slo.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.soft-slo.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.soft-slo.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.soft-slo.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.soft-slo.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.soft-slo.scope.podSelector: {type: object}
  policy.rules.soft-slo.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.soft-slo.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.soft-slo.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.soft-slo.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.soft-slo.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.soft-slo.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.soft-slo.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.soft-slo.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.soft-slo.scope.nodeSelector: {type: object}
  policy.rules.soft-slo.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.soft-slo.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.soft-slo.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.soft-slo.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.soft-slo.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.soft-slo.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.soft-slo.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.soft-slo.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.soft-slo.scope.ownerKinds: {type: object}
  policy.rules.soft-slo.scope.ownerKinds.include:
    type: *id021
  policy.rules.soft-slo.scope.ownerKinds.include[]: {type: string}
  policy.rules.soft-slo.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.soft-slo.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.soft-slo.scope.priorityBelow: {type: any}
  policy.rules.soft-slo.scope.minReplicas:
    type: *id023
  policy.rules.soft-slo.scope.minPodAge:
    type: *id024
  policy.rules.soft-slo.scope.onlyWithPdb:
    type: *id025
  policy.rules.soft-slo.limits:
    type: [array, 'null']
  policy.rules.soft-slo.limits[]: {type: object}
  policy.rules.soft-slo.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.soft-slo.limits[].max:
    type: *id027
  policy.rules.soft-slo.limits[].window:
    type: *id028
  policy.rules.soft-slo.limits[].orShare:
    type: *id029
  policy.rules.soft-slo.windows:
    type: [array, 'null']
  policy.rules.soft-slo.windows[]: {type: object}
  policy.rules.soft-slo.windows[].days:
    type: *id030
  policy.rules.soft-slo.windows[].days[]: {type: any}
  policy.rules.soft-slo.windows[].start:
    type: *id031
  policy.rules.soft-slo.windows[].end:
    type: *id032
  policy.rules.soft-slo.windows[].timeZone:
    type: *id033
  policy.rules.soft-slo.withoutDestination:
    type: [boolean, 'null']
  policy.rules.buoyancy.type:
    type: enum
    choices: [buoyancy, null]
  policy.rules.buoyancy.enabled:
    type: [boolean, 'null']
  policy.rules.buoyancy.scope: {type: object}
  policy.rules.buoyancy.scope.namespaces: {type: object}
  policy.rules.buoyancy.scope.namespaces.include:
    type: *id019
  policy.rules.buoyancy.scope.namespaces.include[]: {type: string}
  policy.rules.buoyancy.scope.namespaces.exclude:
    type: *id020
  policy.rules.buoyancy.scope.namespaces.exclude[]: {type: string}
  policy.rules.buoyancy.scope.namespaceSelector: {type: object}
  policy.rules.buoyancy.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.buoyancy.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.buoyancy.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.buoyancy.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.buoyancy.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.buoyancy.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.buoyancy.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.buoyancy.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.buoyancy.scope.podSelector: {type: object}
  policy.rules.buoyancy.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.buoyancy.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.buoyancy.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.buoyancy.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.buoyancy.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.buoyancy.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.buoyancy.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.buoyancy.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.buoyancy.scope.nodeSelector: {type: object}
  policy.rules.buoyancy.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.buoyancy.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.buoyancy.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.buoyancy.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.buoyancy.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.buoyancy.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.buoyancy.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.buoyancy.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.buoyancy.scope.ownerKinds: {type: object}
  policy.rules.buoyancy.scope.ownerKinds.include:
    type: *id021
  policy.rules.buoyancy.scope.ownerKinds.include[]: {type: string}
  policy.rules.buoyancy.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.buoyancy.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.buoyancy.scope.priorityBelow: {type: any}
  policy.rules.buoyancy.scope.minReplicas:
    type: *id023
  policy.rules.buoyancy.scope.minPodAge:
    type: *id024
  policy.rules.buoyancy.scope.onlyWithPdb:
    type: *id025
  policy.rules.buoyancy.limits:
    type: [array, 'null']
  policy.rules.buoyancy.limits[]: {type: object}
  policy.rules.buoyancy.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.buoyancy.limits[].max:
    type: *id027
  policy.rules.buoyancy.limits[].window:
    type: *id028
  policy.rules.buoyancy.limits[].orShare:
    type: *id029
  policy.rules.buoyancy.windows:
    type: [array, 'null']
  policy.rules.buoyancy.windows[]: {type: object}
  policy.rules.buoyancy.windows[].days:
    type: *id030
  policy.rules.buoyancy.windows[].days[]: {type: any}
  policy.rules.buoyancy.windows[].start:
    type: *id031
  policy.rules.buoyancy.windows[].end:
    type: *id032
  policy.rules.buoyancy.windows[].timeZone:
    type: *id033
  policy.rules.buoyancy.withoutDestination:
    type: [boolean, 'null']
  policy.rules.memory.type:
    type: enum
    choices: [memory, null]
  policy.rules.memory.enabled:
    type: [boolean, 'null']
  policy.rules.memory.scope: {type: object}
  policy.rules.memory.scope.namespaces: {type: object}
  policy.rules.memory.scope.namespaces.include:
    type: *id019
  policy.rules.memory.scope.namespaces.include[]: {type: string}
  policy.rules.memory.scope.namespaces.exclude:
    type: *id020
  policy.rules.memory.scope.namespaces.exclude[]: {type: string}
  policy.rules.memory.scope.namespaceSelector: {type: object}
  policy.rules.memory.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.memory.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.memory.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.memory.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.memory.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.memory.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.memory.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.memory.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.memory.scope.podSelector: {type: object}
  policy.rules.memory.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.memory.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.memory.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.memory.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.memory.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.memory.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.memory.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.memory.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.memory.scope.nodeSelector: {type: object}
  policy.rules.memory.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.memory.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.memory.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.memory.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.memory.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.memory.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.memory.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.memory.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.memory.scope.ownerKinds: {type: object}
  policy.rules.memory.scope.ownerKinds.include:
    type: *id021
  policy.rules.memory.scope.ownerKinds.include[]: {type: string}
  policy.rules.memory.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.memory.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.memory.scope.priorityBelow: {type: any}
  policy.rules.memory.scope.minReplicas:
    type: *id023
  policy.rules.memory.scope.minPodAge:
    type: *id024
  policy.rules.memory.scope.onlyWithPdb:
    type: *id025
  policy.rules.memory.limits:
    type: [array, 'null']
  policy.rules.memory.limits[]: {type: object}
  policy.rules.memory.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.memory.limits[].max:
    type: *id027
  policy.rules.memory.limits[].window:
    type: *id028
  policy.rules.memory.limits[].orShare:
    type: *id029
  policy.rules.memory.windows:
    type: [array, 'null']
  policy.rules.memory.windows[]: {type: object}
  policy.rules.memory.windows[].days:
    type: *id030
  policy.rules.memory.windows[].days[]: {type: any}
  policy.rules.memory.windows[].start:
    type: *id031
  policy.rules.memory.windows[].end:
    type: *id032
  policy.rules.memory.windows[].timeZone:
    type: *id033
  policy.rules.memory.withoutDestination:
    type: [boolean, 'null']
  policy.rules.memory.after:
    type: [string, integer, 'null']
  policy.rules.lowNodeUtilization.type:
    type: enum
    choices: [lowNodeUtilization, null]
  policy.rules.lowNodeUtilization.enabled:
    type: [boolean, 'null']
  policy.rules.lowNodeUtilization.scope: {type: object}
  policy.rules.lowNodeUtilization.scope.namespaces: {type: object}
  policy.rules.lowNodeUtilization.scope.namespaces.include:
    type: *id019
  policy.rules.lowNodeUtilization.scope.namespaces.include[]: {type: string}
  policy.rules.lowNodeUtilization.scope.namespaces.exclude:
    type: *id020
  policy.rules.lowNodeUtilization.scope.namespaces.exclude[]: {type: string}
  policy.rules.lowNodeUtilization.scope.namespaceSelector: {type: object}
  policy.rules.lowNodeUtilization.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.lowNodeUtilization.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.lowNodeUtilization.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.lowNodeUtilization.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.lowNodeUtilization.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.lowNodeUtilization.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.lowNodeUtilization.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.lowNodeUtilization.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.lowNodeUtilization.scope.podSelector: {type: object}
  policy.rules.lowNodeUtilization.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.lowNodeUtilization.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.lowNodeUtilization.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.lowNodeUtilization.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.lowNodeUtilization.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.lowNodeUtilization.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.lowNodeUtilization.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.lowNodeUtilization.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.lowNodeUtilization.scope.nodeSelector: {type: object}
  policy.rules.lowNodeUtilization.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.lowNodeUtilization.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.lowNodeUtilization.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.lowNodeUtilization.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.lowNodeUtilization.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.lowNodeUtilization.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.lowNodeUtilization.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.lowNodeUtilization.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.lowNodeUtilization.scope.ownerKinds: {type: object}
  policy.rules.lowNodeUtilization.scope.ownerKinds.include:
    type: *id021
  policy.rules.lowNodeUtilization.scope.ownerKinds.include[]: {type: string}
  policy.rules.lowNodeUtilization.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.lowNodeUtilization.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.lowNodeUtilization.scope.priorityBelow: {type: any}
  policy.rules.lowNodeUtilization.scope.minReplicas:
    type: *id023
  policy.rules.lowNodeUtilization.scope.minPodAge:
    type: *id024
  policy.rules.lowNodeUtilization.scope.onlyWithPdb:
    type: *id025
  policy.rules.lowNodeUtilization.limits:
    type: [array, 'null']
  policy.rules.lowNodeUtilization.limits[]: {type: object}
  policy.rules.lowNodeUtilization.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.lowNodeUtilization.limits[].max:
    type: *id027
  policy.rules.lowNodeUtilization.limits[].window:
    type: *id028
  policy.rules.lowNodeUtilization.limits[].orShare:
    type: *id029
  policy.rules.lowNodeUtilization.windows:
    type: [array, 'null']
  policy.rules.lowNodeUtilization.windows[]: {type: object}
  policy.rules.lowNodeUtilization.windows[].days:
    type: *id030
  policy.rules.lowNodeUtilization.windows[].days[]: {type: any}
  policy.rules.lowNodeUtilization.windows[].start:
    type: *id031
  policy.rules.lowNodeUtilization.windows[].end:
    type: *id032
  policy.rules.lowNodeUtilization.windows[].timeZone:
    type: *id033
  policy.rules.lowNodeUtilization.withoutDestination:
    type: [boolean, 'null']
  policy.rules.lowNodeUtilization.thresholds:
    type: [object, 'null']
  policy.rules.lowNodeUtilization.thresholds.*:
    type: [string, number, 'null']
  policy.rules.lowNodeUtilization.targetThresholds:
    type: [object, 'null']
  policy.rules.lowNodeUtilization.targetThresholds.*:
    type: [string, number, 'null']
  policy.rules.lowNodeUtilization.useDeviationThresholds:
    type: [boolean, 'null']
  policy.rules.lowNodeUtilization.numberOfNodes:
    type: [integer, 'null']
  policy.rules.preferNoSchedule.type:
    type: enum
    choices: [preferNoSchedule, null]
  policy.rules.preferNoSchedule.enabled:
    type: [boolean, 'null']
  policy.rules.preferNoSchedule.scope: {type: object}
  policy.rules.preferNoSchedule.scope.namespaces: {type: object}
  policy.rules.preferNoSchedule.scope.namespaces.include:
    type: *id019
  policy.rules.preferNoSchedule.scope.namespaces.include[]: {type: string}
  policy.rules.preferNoSchedule.scope.namespaces.exclude:
    type: *id020
  policy.rules.preferNoSchedule.scope.namespaces.exclude[]: {type: string}
  policy.rules.preferNoSchedule.scope.namespaceSelector: {type: object}
  policy.rules.preferNoSchedule.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.preferNoSchedule.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.preferNoSchedule.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.preferNoSchedule.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.preferNoSchedule.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.preferNoSchedule.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.preferNoSchedule.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.preferNoSchedule.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.preferNoSchedule.scope.podSelector: {type: object}
  policy.rules.preferNoSchedule.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.preferNoSchedule.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.preferNoSchedule.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.preferNoSchedule.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.preferNoSchedule.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.preferNoSchedule.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.preferNoSchedule.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.preferNoSchedule.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.preferNoSchedule.scope.nodeSelector: {type: object}
  policy.rules.preferNoSchedule.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.preferNoSchedule.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.preferNoSchedule.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.preferNoSchedule.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.preferNoSchedule.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.preferNoSchedule.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.preferNoSchedule.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.preferNoSchedule.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.preferNoSchedule.scope.ownerKinds: {type: object}
  policy.rules.preferNoSchedule.scope.ownerKinds.include:
    type: *id021
  policy.rules.preferNoSchedule.scope.ownerKinds.include[]: {type: string}
  policy.rules.preferNoSchedule.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.preferNoSchedule.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.preferNoSchedule.scope.priorityBelow: {type: any}
  policy.rules.preferNoSchedule.scope.minReplicas:
    type: *id023
  policy.rules.preferNoSchedule.scope.minPodAge:
    type: *id024
  policy.rules.preferNoSchedule.scope.onlyWithPdb:
    type: *id025
  policy.rules.preferNoSchedule.limits:
    type: [array, 'null']
  policy.rules.preferNoSchedule.limits[]: {type: object}
  policy.rules.preferNoSchedule.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.preferNoSchedule.limits[].max:
    type: *id027
  policy.rules.preferNoSchedule.limits[].window:
    type: *id028
  policy.rules.preferNoSchedule.limits[].orShare:
    type: *id029
  policy.rules.preferNoSchedule.windows:
    type: [array, 'null']
  policy.rules.preferNoSchedule.windows[]: {type: object}
  policy.rules.preferNoSchedule.windows[].days:
    type: *id030
  policy.rules.preferNoSchedule.windows[].days[]: {type: any}
  policy.rules.preferNoSchedule.windows[].start:
    type: *id031
  policy.rules.preferNoSchedule.windows[].end:
    type: *id032
  policy.rules.preferNoSchedule.windows[].timeZone:
    type: *id033
  policy.rules.preferNoSchedule.withoutDestination:
    type: [boolean, 'null']
  policy.rules.preferNoSchedule.includedTaints:
    type: [array, 'null']
  policy.rules.preferNoSchedule.includedTaints[]: {type: string}
  policy.rules.preferNoSchedule.excludedTaints:
    type: [array, 'null']
  policy.rules.preferNoSchedule.excludedTaints[]: {type: string}
  policy.rules.preferredNodeAffinity.type:
    type: enum
    choices: [preferredNodeAffinity, null]
  policy.rules.preferredNodeAffinity.enabled:
    type: [boolean, 'null']
  policy.rules.preferredNodeAffinity.scope: {type: object}
  policy.rules.preferredNodeAffinity.scope.namespaces: {type: object}
  policy.rules.preferredNodeAffinity.scope.namespaces.include:
    type: *id019
  policy.rules.preferredNodeAffinity.scope.namespaces.include[]: {type: string}
  policy.rules.preferredNodeAffinity.scope.namespaces.exclude:
    type: *id020
  policy.rules.preferredNodeAffinity.scope.namespaces.exclude[]: {type: string}
  policy.rules.preferredNodeAffinity.scope.namespaceSelector: {type: object}
  policy.rules.preferredNodeAffinity.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.preferredNodeAffinity.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.preferredNodeAffinity.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.preferredNodeAffinity.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.preferredNodeAffinity.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.preferredNodeAffinity.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.preferredNodeAffinity.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.preferredNodeAffinity.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.preferredNodeAffinity.scope.podSelector: {type: object}
  policy.rules.preferredNodeAffinity.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.preferredNodeAffinity.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.preferredNodeAffinity.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.preferredNodeAffinity.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.preferredNodeAffinity.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.preferredNodeAffinity.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.preferredNodeAffinity.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.preferredNodeAffinity.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.preferredNodeAffinity.scope.nodeSelector: {type: object}
  policy.rules.preferredNodeAffinity.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.preferredNodeAffinity.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.preferredNodeAffinity.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.preferredNodeAffinity.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.preferredNodeAffinity.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.preferredNodeAffinity.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.preferredNodeAffinity.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.preferredNodeAffinity.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.preferredNodeAffinity.scope.ownerKinds: {type: object}
  policy.rules.preferredNodeAffinity.scope.ownerKinds.include:
    type: *id021
  policy.rules.preferredNodeAffinity.scope.ownerKinds.include[]: {type: string}
  policy.rules.preferredNodeAffinity.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.preferredNodeAffinity.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.preferredNodeAffinity.scope.priorityBelow: {type: any}
  policy.rules.preferredNodeAffinity.scope.minReplicas:
    type: *id023
  policy.rules.preferredNodeAffinity.scope.minPodAge:
    type: *id024
  policy.rules.preferredNodeAffinity.scope.onlyWithPdb:
    type: *id025
  policy.rules.preferredNodeAffinity.limits:
    type: [array, 'null']
  policy.rules.preferredNodeAffinity.limits[]: {type: object}
  policy.rules.preferredNodeAffinity.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.preferredNodeAffinity.limits[].max:
    type: *id027
  policy.rules.preferredNodeAffinity.limits[].window:
    type: *id028
  policy.rules.preferredNodeAffinity.limits[].orShare:
    type: *id029
  policy.rules.preferredNodeAffinity.windows:
    type: [array, 'null']
  policy.rules.preferredNodeAffinity.windows[]: {type: object}
  policy.rules.preferredNodeAffinity.windows[].days:
    type: *id030
  policy.rules.preferredNodeAffinity.windows[].days[]: {type: any}
  policy.rules.preferredNodeAffinity.windows[].start:
    type: *id031
  policy.rules.preferredNodeAffinity.windows[].end:
    type: *id032
  policy.rules.preferredNodeAffinity.windows[].timeZone:
    type: *id033
  policy.rules.preferredNodeAffinity.withoutDestination:
    type: [boolean, 'null']
  policy.rules.preferredPodAffinity.type:
    type: enum
    choices: [preferredPodAffinity, null]
  policy.rules.preferredPodAffinity.enabled:
    type: [boolean, 'null']
  policy.rules.preferredPodAffinity.scope: {type: object}
  policy.rules.preferredPodAffinity.scope.namespaces: {type: object}
  policy.rules.preferredPodAffinity.scope.namespaces.include:
    type: *id019
  policy.rules.preferredPodAffinity.scope.namespaces.include[]: {type: string}
  policy.rules.preferredPodAffinity.scope.namespaces.exclude:
    type: *id020
  policy.rules.preferredPodAffinity.scope.namespaces.exclude[]: {type: string}
  policy.rules.preferredPodAffinity.scope.namespaceSelector: {type: object}
  policy.rules.preferredPodAffinity.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.preferredPodAffinity.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.preferredPodAffinity.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.preferredPodAffinity.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.preferredPodAffinity.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.preferredPodAffinity.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.preferredPodAffinity.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.preferredPodAffinity.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.preferredPodAffinity.scope.podSelector: {type: object}
  policy.rules.preferredPodAffinity.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.preferredPodAffinity.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.preferredPodAffinity.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.preferredPodAffinity.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.preferredPodAffinity.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.preferredPodAffinity.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.preferredPodAffinity.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.preferredPodAffinity.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.preferredPodAffinity.scope.nodeSelector: {type: object}
  policy.rules.preferredPodAffinity.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.preferredPodAffinity.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.preferredPodAffinity.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.preferredPodAffinity.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.preferredPodAffinity.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.preferredPodAffinity.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.preferredPodAffinity.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.preferredPodAffinity.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.preferredPodAffinity.scope.ownerKinds: {type: object}
  policy.rules.preferredPodAffinity.scope.ownerKinds.include:
    type: *id021
  policy.rules.preferredPodAffinity.scope.ownerKinds.include[]: {type: string}
  policy.rules.preferredPodAffinity.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.preferredPodAffinity.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.preferredPodAffinity.scope.priorityBelow: {type: any}
  policy.rules.preferredPodAffinity.scope.minReplicas:
    type: *id023
  policy.rules.preferredPodAffinity.scope.minPodAge:
    type: *id024
  policy.rules.preferredPodAffinity.scope.onlyWithPdb:
    type: *id025
  policy.rules.preferredPodAffinity.limits:
    type: [array, 'null']
  policy.rules.preferredPodAffinity.limits[]: {type: object}
  policy.rules.preferredPodAffinity.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.preferredPodAffinity.limits[].max:
    type: *id027
  policy.rules.preferredPodAffinity.limits[].window:
    type: *id028
  policy.rules.preferredPodAffinity.limits[].orShare:
    type: *id029
  policy.rules.preferredPodAffinity.windows:
    type: [array, 'null']
  policy.rules.preferredPodAffinity.windows[]: {type: object}
  policy.rules.preferredPodAffinity.windows[].days:
    type: *id030
  policy.rules.preferredPodAffinity.windows[].days[]: {type: any}
  policy.rules.preferredPodAffinity.windows[].start:
    type: *id031
  policy.rules.preferredPodAffinity.windows[].end:
    type: *id032
  policy.rules.preferredPodAffinity.windows[].timeZone:
    type: *id033
  policy.rules.preferredPodAffinity.withoutDestination:
    type: [boolean, 'null']
  policy.rules.softTopologySpread.type:
    type: enum
    choices: [softTopologySpread, null]
  policy.rules.softTopologySpread.enabled:
    type: [boolean, 'null']
  policy.rules.softTopologySpread.scope: {type: object}
  policy.rules.softTopologySpread.scope.namespaces: {type: object}
  policy.rules.softTopologySpread.scope.namespaces.include:
    type: *id019
  policy.rules.softTopologySpread.scope.namespaces.include[]: {type: string}
  policy.rules.softTopologySpread.scope.namespaces.exclude:
    type: *id020
  policy.rules.softTopologySpread.scope.namespaces.exclude[]: {type: string}
  policy.rules.softTopologySpread.scope.namespaceSelector: {type: object}
  policy.rules.softTopologySpread.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.softTopologySpread.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.softTopologySpread.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.softTopologySpread.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.softTopologySpread.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.softTopologySpread.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.softTopologySpread.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.softTopologySpread.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.softTopologySpread.scope.podSelector: {type: object}
  policy.rules.softTopologySpread.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.softTopologySpread.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.softTopologySpread.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.softTopologySpread.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.softTopologySpread.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.softTopologySpread.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.softTopologySpread.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.softTopologySpread.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.softTopologySpread.scope.nodeSelector: {type: object}
  policy.rules.softTopologySpread.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.softTopologySpread.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.softTopologySpread.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.softTopologySpread.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.softTopologySpread.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.softTopologySpread.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.softTopologySpread.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.softTopologySpread.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.softTopologySpread.scope.ownerKinds: {type: object}
  policy.rules.softTopologySpread.scope.ownerKinds.include:
    type: *id021
  policy.rules.softTopologySpread.scope.ownerKinds.include[]: {type: string}
  policy.rules.softTopologySpread.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.softTopologySpread.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.softTopologySpread.scope.priorityBelow: {type: any}
  policy.rules.softTopologySpread.scope.minReplicas:
    type: *id023
  policy.rules.softTopologySpread.scope.minPodAge:
    type: *id024
  policy.rules.softTopologySpread.scope.onlyWithPdb:
    type: *id025
  policy.rules.softTopologySpread.limits:
    type: [array, 'null']
  policy.rules.softTopologySpread.limits[]: {type: object}
  policy.rules.softTopologySpread.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.softTopologySpread.limits[].max:
    type: *id027
  policy.rules.softTopologySpread.limits[].window:
    type: *id028
  policy.rules.softTopologySpread.limits[].orShare:
    type: *id029
  policy.rules.softTopologySpread.windows:
    type: [array, 'null']
  policy.rules.softTopologySpread.windows[]: {type: object}
  policy.rules.softTopologySpread.windows[].days:
    type: *id030
  policy.rules.softTopologySpread.windows[].days[]: {type: any}
  policy.rules.softTopologySpread.windows[].start:
    type: *id031
  policy.rules.softTopologySpread.windows[].end:
    type: *id032
  policy.rules.softTopologySpread.windows[].timeZone:
    type: *id033
  policy.rules.softTopologySpread.withoutDestination:
    type: [boolean, 'null']
  policy.rules.duplicates.type:
    type: enum
    choices: [duplicates, null]
  policy.rules.duplicates.enabled:
    type: [boolean, 'null']
  policy.rules.duplicates.scope: {type: object}
  policy.rules.duplicates.scope.namespaces: {type: object}
  policy.rules.duplicates.scope.namespaces.include:
    type: *id019
  policy.rules.duplicates.scope.namespaces.include[]: {type: string}
  policy.rules.duplicates.scope.namespaces.exclude:
    type: *id020
  policy.rules.duplicates.scope.namespaces.exclude[]: {type: string}
  policy.rules.duplicates.scope.namespaceSelector: {type: object}
  policy.rules.duplicates.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.duplicates.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.duplicates.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.duplicates.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.duplicates.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.duplicates.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.duplicates.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.duplicates.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.duplicates.scope.podSelector: {type: object}
  policy.rules.duplicates.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.duplicates.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.duplicates.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.duplicates.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.duplicates.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.duplicates.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.duplicates.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.duplicates.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.duplicates.scope.nodeSelector: {type: object}
  policy.rules.duplicates.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.duplicates.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.duplicates.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.duplicates.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.duplicates.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.duplicates.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.duplicates.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.duplicates.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.duplicates.scope.ownerKinds: {type: object}
  policy.rules.duplicates.scope.ownerKinds.include:
    type: *id021
  policy.rules.duplicates.scope.ownerKinds.include[]: {type: string}
  policy.rules.duplicates.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.duplicates.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.duplicates.scope.priorityBelow: {type: any}
  policy.rules.duplicates.scope.minReplicas:
    type: *id023
  policy.rules.duplicates.scope.minPodAge:
    type: *id024
  policy.rules.duplicates.scope.onlyWithPdb:
    type: *id025
  policy.rules.duplicates.limits:
    type: [array, 'null']
  policy.rules.duplicates.limits[]: {type: object}
  policy.rules.duplicates.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.duplicates.limits[].max:
    type: *id027
  policy.rules.duplicates.limits[].window:
    type: *id028
  policy.rules.duplicates.limits[].orShare:
    type: *id029
  policy.rules.duplicates.windows:
    type: [array, 'null']
  policy.rules.duplicates.windows[]: {type: object}
  policy.rules.duplicates.windows[].days:
    type: *id030
  policy.rules.duplicates.windows[].days[]: {type: any}
  policy.rules.duplicates.windows[].start:
    type: *id031
  policy.rules.duplicates.windows[].end:
    type: *id032
  policy.rules.duplicates.windows[].timeZone:
    type: *id033
  policy.rules.duplicates.withoutDestination:
    type: [boolean, 'null']
  policy.rules.tooManyRestarts.type:
    type: enum
    choices: [tooManyRestarts, null]
  policy.rules.tooManyRestarts.enabled:
    type: [boolean, 'null']
  policy.rules.tooManyRestarts.scope: {type: object}
  policy.rules.tooManyRestarts.scope.namespaces: {type: object}
  policy.rules.tooManyRestarts.scope.namespaces.include:
    type: *id019
  policy.rules.tooManyRestarts.scope.namespaces.include[]: {type: string}
  policy.rules.tooManyRestarts.scope.namespaces.exclude:
    type: *id020
  policy.rules.tooManyRestarts.scope.namespaces.exclude[]: {type: string}
  policy.rules.tooManyRestarts.scope.namespaceSelector: {type: object}
  policy.rules.tooManyRestarts.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.tooManyRestarts.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.tooManyRestarts.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.tooManyRestarts.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.tooManyRestarts.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.tooManyRestarts.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.tooManyRestarts.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.tooManyRestarts.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.tooManyRestarts.scope.podSelector: {type: object}
  policy.rules.tooManyRestarts.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.tooManyRestarts.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.tooManyRestarts.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.tooManyRestarts.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.tooManyRestarts.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.tooManyRestarts.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.tooManyRestarts.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.tooManyRestarts.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.tooManyRestarts.scope.nodeSelector: {type: object}
  policy.rules.tooManyRestarts.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.tooManyRestarts.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.tooManyRestarts.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.tooManyRestarts.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.tooManyRestarts.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.tooManyRestarts.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.tooManyRestarts.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.tooManyRestarts.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.tooManyRestarts.scope.ownerKinds: {type: object}
  policy.rules.tooManyRestarts.scope.ownerKinds.include:
    type: *id021
  policy.rules.tooManyRestarts.scope.ownerKinds.include[]: {type: string}
  policy.rules.tooManyRestarts.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.tooManyRestarts.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.tooManyRestarts.scope.priorityBelow: {type: any}
  policy.rules.tooManyRestarts.scope.minReplicas:
    type: *id023
  policy.rules.tooManyRestarts.scope.minPodAge:
    type: *id024
  policy.rules.tooManyRestarts.scope.onlyWithPdb:
    type: *id025
  policy.rules.tooManyRestarts.limits:
    type: [array, 'null']
  policy.rules.tooManyRestarts.limits[]: {type: object}
  policy.rules.tooManyRestarts.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.tooManyRestarts.limits[].max:
    type: *id027
  policy.rules.tooManyRestarts.limits[].window:
    type: *id028
  policy.rules.tooManyRestarts.limits[].orShare:
    type: *id029
  policy.rules.tooManyRestarts.windows:
    type: [array, 'null']
  policy.rules.tooManyRestarts.windows[]: {type: object}
  policy.rules.tooManyRestarts.windows[].days:
    type: *id030
  policy.rules.tooManyRestarts.windows[].days[]: {type: any}
  policy.rules.tooManyRestarts.windows[].start:
    type: *id031
  policy.rules.tooManyRestarts.windows[].end:
    type: *id032
  policy.rules.tooManyRestarts.windows[].timeZone:
    type: *id033
  policy.rules.tooManyRestarts.withoutDestination:
    type: [boolean, 'null']
  policy.rules.tooManyRestarts.threshold:
    type: [integer, 'null']
  policy.rules.tooManyRestarts.states:
    type: [array, 'null']
  policy.rules.tooManyRestarts.states[]: {type: any}
  policy.rules.tooManyRestarts.includeInitContainers:
    type: [boolean, 'null']
  policy.rules.failedPods.type:
    type: enum
    choices: [failedPods, null]
  policy.rules.failedPods.enabled:
    type: [boolean, 'null']
  policy.rules.failedPods.scope: {type: object}
  policy.rules.failedPods.scope.namespaces: {type: object}
  policy.rules.failedPods.scope.namespaces.include:
    type: *id019
  policy.rules.failedPods.scope.namespaces.include[]: {type: string}
  policy.rules.failedPods.scope.namespaces.exclude:
    type: *id020
  policy.rules.failedPods.scope.namespaces.exclude[]: {type: string}
  policy.rules.failedPods.scope.namespaceSelector: {type: object}
  policy.rules.failedPods.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.failedPods.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.failedPods.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.failedPods.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.failedPods.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.failedPods.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.failedPods.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.failedPods.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.failedPods.scope.podSelector: {type: object}
  policy.rules.failedPods.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.failedPods.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.failedPods.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.failedPods.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.failedPods.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.failedPods.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.failedPods.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.failedPods.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.failedPods.scope.nodeSelector: {type: object}
  policy.rules.failedPods.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.failedPods.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.failedPods.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.failedPods.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.failedPods.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.failedPods.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.failedPods.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.failedPods.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.failedPods.scope.ownerKinds: {type: object}
  policy.rules.failedPods.scope.ownerKinds.include:
    type: *id021
  policy.rules.failedPods.scope.ownerKinds.include[]: {type: string}
  policy.rules.failedPods.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.failedPods.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.failedPods.scope.priorityBelow: {type: any}
  policy.rules.failedPods.scope.minReplicas:
    type: *id023
  policy.rules.failedPods.scope.minPodAge:
    type: *id024
  policy.rules.failedPods.scope.onlyWithPdb:
    type: *id025
  policy.rules.failedPods.limits:
    type: [array, 'null']
  policy.rules.failedPods.limits[]: {type: object}
  policy.rules.failedPods.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.failedPods.limits[].max:
    type: *id027
  policy.rules.failedPods.limits[].window:
    type: *id028
  policy.rules.failedPods.limits[].orShare:
    type: *id029
  policy.rules.failedPods.windows:
    type: [array, 'null']
  policy.rules.failedPods.windows[]: {type: object}
  policy.rules.failedPods.windows[].days:
    type: *id030
  policy.rules.failedPods.windows[].days[]: {type: any}
  policy.rules.failedPods.windows[].start:
    type: *id031
  policy.rules.failedPods.windows[].end:
    type: *id032
  policy.rules.failedPods.windows[].timeZone:
    type: *id033
  policy.rules.failedPods.withoutDestination:
    type: [boolean, 'null']
  policy.rules.failedPods.olderThan:
    type: [string, integer, 'null']
  policy.rules.failedPods.reasons:
    type: [array, 'null']
  policy.rules.failedPods.reasons[]: {type: string}
  policy.rules.failedPods.exitCodes:
    type: [array, 'null']
  policy.rules.failedPods.exitCodes[]: {type: integer}
  policy.rules.failedPods.includeInitContainers:
    type: [boolean, 'null']
  policy.rules.podLifetime.type:
    type: enum
    choices: [podLifetime, null]
  policy.rules.podLifetime.enabled:
    type: [boolean, 'null']
  policy.rules.podLifetime.scope: {type: object}
  policy.rules.podLifetime.scope.namespaces: {type: object}
  policy.rules.podLifetime.scope.namespaces.include:
    type: *id019
  policy.rules.podLifetime.scope.namespaces.include[]: {type: string}
  policy.rules.podLifetime.scope.namespaces.exclude:
    type: *id020
  policy.rules.podLifetime.scope.namespaces.exclude[]: {type: string}
  policy.rules.podLifetime.scope.namespaceSelector: {type: object}
  policy.rules.podLifetime.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.podLifetime.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.podLifetime.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.podLifetime.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.podLifetime.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.podLifetime.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.podLifetime.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.podLifetime.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.podLifetime.scope.podSelector: {type: object}
  policy.rules.podLifetime.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.podLifetime.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.podLifetime.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.podLifetime.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.podLifetime.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.podLifetime.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.podLifetime.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.podLifetime.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.podLifetime.scope.nodeSelector: {type: object}
  policy.rules.podLifetime.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.podLifetime.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.podLifetime.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.podLifetime.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.podLifetime.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.podLifetime.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.podLifetime.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.podLifetime.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.podLifetime.scope.ownerKinds: {type: object}
  policy.rules.podLifetime.scope.ownerKinds.include:
    type: *id021
  policy.rules.podLifetime.scope.ownerKinds.include[]: {type: string}
  policy.rules.podLifetime.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.podLifetime.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.podLifetime.scope.priorityBelow: {type: any}
  policy.rules.podLifetime.scope.minReplicas:
    type: *id023
  policy.rules.podLifetime.scope.minPodAge:
    type: *id024
  policy.rules.podLifetime.scope.onlyWithPdb:
    type: *id025
  policy.rules.podLifetime.limits:
    type: [array, 'null']
  policy.rules.podLifetime.limits[]: {type: object}
  policy.rules.podLifetime.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.podLifetime.limits[].max:
    type: *id027
  policy.rules.podLifetime.limits[].window:
    type: *id028
  policy.rules.podLifetime.limits[].orShare:
    type: *id029
  policy.rules.podLifetime.windows:
    type: [array, 'null']
  policy.rules.podLifetime.windows[]: {type: object}
  policy.rules.podLifetime.windows[].days:
    type: *id030
  policy.rules.podLifetime.windows[].days[]: {type: any}
  policy.rules.podLifetime.windows[].start:
    type: *id031
  policy.rules.podLifetime.windows[].end:
    type: *id032
  policy.rules.podLifetime.windows[].timeZone:
    type: *id033
  policy.rules.podLifetime.withoutDestination:
    type: [boolean, 'null']
  policy.rules.podLifetime.olderThan:
    type: [string, integer, 'null']
  policy.rules.podLifetime.states:
    type: [array, 'null']
  policy.rules.podLifetime.states[]: {type: any}
  policy.rules.podLifetime.conditions:
    type: [array, 'null']
  policy.rules.podLifetime.conditions[]: {type: object}
  policy.rules.podLifetime.conditions[].type:
    type: [string, 'null']
  policy.rules.podLifetime.conditions[].status:
    type: enum
    choices: ['', 'True', 'False', Unknown, null]
  policy.rules.podLifetime.conditions[].reason:
    type: [string, 'null']
  policy.rules.podLifetime.conditions[].lasting:
    type: [string, integer, 'null']
  policy.rules.podLifetime.exitCodes:
    type: [array, 'null']
  policy.rules.podLifetime.exitCodes[]: {type: integer}
  policy.rules.podLifetime.includeInitContainers:
    type: [boolean, 'null']
  policy.rules.podLifetime.includeEphemeralContainers:
    type: [boolean, 'null']
  policy.rules.nodeTaints.type:
    type: enum
    choices: [nodeTaints, null]
  policy.rules.nodeTaints.enabled:
    type: [boolean, 'null']
  policy.rules.nodeTaints.scope: {type: object}
  policy.rules.nodeTaints.scope.namespaces: {type: object}
  policy.rules.nodeTaints.scope.namespaces.include:
    type: *id019
  policy.rules.nodeTaints.scope.namespaces.include[]: {type: string}
  policy.rules.nodeTaints.scope.namespaces.exclude:
    type: *id020
  policy.rules.nodeTaints.scope.namespaces.exclude[]: {type: string}
  policy.rules.nodeTaints.scope.namespaceSelector: {type: object}
  policy.rules.nodeTaints.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.nodeTaints.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.nodeTaints.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.nodeTaints.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.nodeTaints.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.nodeTaints.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.nodeTaints.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.nodeTaints.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.nodeTaints.scope.podSelector: {type: object}
  policy.rules.nodeTaints.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.nodeTaints.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.nodeTaints.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.nodeTaints.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.nodeTaints.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.nodeTaints.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.nodeTaints.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.nodeTaints.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.nodeTaints.scope.nodeSelector: {type: object}
  policy.rules.nodeTaints.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.nodeTaints.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.nodeTaints.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.nodeTaints.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.nodeTaints.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.nodeTaints.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.nodeTaints.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.nodeTaints.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.nodeTaints.scope.ownerKinds: {type: object}
  policy.rules.nodeTaints.scope.ownerKinds.include:
    type: *id021
  policy.rules.nodeTaints.scope.ownerKinds.include[]: {type: string}
  policy.rules.nodeTaints.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.nodeTaints.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.nodeTaints.scope.priorityBelow: {type: any}
  policy.rules.nodeTaints.scope.minReplicas:
    type: *id023
  policy.rules.nodeTaints.scope.minPodAge:
    type: *id024
  policy.rules.nodeTaints.scope.onlyWithPdb:
    type: *id025
  policy.rules.nodeTaints.limits:
    type: [array, 'null']
  policy.rules.nodeTaints.limits[]: {type: object}
  policy.rules.nodeTaints.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.nodeTaints.limits[].max:
    type: *id027
  policy.rules.nodeTaints.limits[].window:
    type: *id028
  policy.rules.nodeTaints.limits[].orShare:
    type: *id029
  policy.rules.nodeTaints.windows:
    type: [array, 'null']
  policy.rules.nodeTaints.windows[]: {type: object}
  policy.rules.nodeTaints.windows[].days:
    type: *id030
  policy.rules.nodeTaints.windows[].days[]: {type: any}
  policy.rules.nodeTaints.windows[].start:
    type: *id031
  policy.rules.nodeTaints.windows[].end:
    type: *id032
  policy.rules.nodeTaints.windows[].timeZone:
    type: *id033
  policy.rules.nodeTaints.withoutDestination:
    type: [boolean, 'null']
  policy.rules.nodeTaints.includedTaints:
    type: [array, 'null']
  policy.rules.nodeTaints.includedTaints[]: {type: string}
  policy.rules.nodeTaints.excludedTaints:
    type: [array, 'null']
  policy.rules.nodeTaints.excludedTaints[]: {type: string}
  policy.rules.nodeAffinity.type:
    type: enum
    choices: [nodeAffinity, null]
  policy.rules.nodeAffinity.enabled:
    type: [boolean, 'null']
  policy.rules.nodeAffinity.scope: {type: object}
  policy.rules.nodeAffinity.scope.namespaces: {type: object}
  policy.rules.nodeAffinity.scope.namespaces.include:
    type: *id019
  policy.rules.nodeAffinity.scope.namespaces.include[]: {type: string}
  policy.rules.nodeAffinity.scope.namespaces.exclude:
    type: *id020
  policy.rules.nodeAffinity.scope.namespaces.exclude[]: {type: string}
  policy.rules.nodeAffinity.scope.namespaceSelector: {type: object}
  policy.rules.nodeAffinity.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.nodeAffinity.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.nodeAffinity.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.nodeAffinity.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.nodeAffinity.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.nodeAffinity.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.nodeAffinity.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.nodeAffinity.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.nodeAffinity.scope.podSelector: {type: object}
  policy.rules.nodeAffinity.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.nodeAffinity.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.nodeAffinity.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.nodeAffinity.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.nodeAffinity.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.nodeAffinity.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.nodeAffinity.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.nodeAffinity.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.nodeAffinity.scope.nodeSelector: {type: object}
  policy.rules.nodeAffinity.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.nodeAffinity.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.nodeAffinity.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.nodeAffinity.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.nodeAffinity.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.nodeAffinity.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.nodeAffinity.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.nodeAffinity.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.nodeAffinity.scope.ownerKinds: {type: object}
  policy.rules.nodeAffinity.scope.ownerKinds.include:
    type: *id021
  policy.rules.nodeAffinity.scope.ownerKinds.include[]: {type: string}
  policy.rules.nodeAffinity.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.nodeAffinity.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.nodeAffinity.scope.priorityBelow: {type: any}
  policy.rules.nodeAffinity.scope.minReplicas:
    type: *id023
  policy.rules.nodeAffinity.scope.minPodAge:
    type: *id024
  policy.rules.nodeAffinity.scope.onlyWithPdb:
    type: *id025
  policy.rules.nodeAffinity.limits:
    type: [array, 'null']
  policy.rules.nodeAffinity.limits[]: {type: object}
  policy.rules.nodeAffinity.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.nodeAffinity.limits[].max:
    type: *id027
  policy.rules.nodeAffinity.limits[].window:
    type: *id028
  policy.rules.nodeAffinity.limits[].orShare:
    type: *id029
  policy.rules.nodeAffinity.windows:
    type: [array, 'null']
  policy.rules.nodeAffinity.windows[]: {type: object}
  policy.rules.nodeAffinity.windows[].days:
    type: *id030
  policy.rules.nodeAffinity.windows[].days[]: {type: any}
  policy.rules.nodeAffinity.windows[].start:
    type: *id031
  policy.rules.nodeAffinity.windows[].end:
    type: *id032
  policy.rules.nodeAffinity.windows[].timeZone:
    type: *id033
  policy.rules.nodeAffinity.withoutDestination:
    type: [boolean, 'null']
  policy.rules.nodeConditions.type:
    type: enum
    choices: [nodeConditions, null]
  policy.rules.nodeConditions.enabled:
    type: [boolean, 'null']
  policy.rules.nodeConditions.scope: {type: object}
  policy.rules.nodeConditions.scope.namespaces: {type: object}
  policy.rules.nodeConditions.scope.namespaces.include:
    type: *id019
  policy.rules.nodeConditions.scope.namespaces.include[]: {type: string}
  policy.rules.nodeConditions.scope.namespaces.exclude:
    type: *id020
  policy.rules.nodeConditions.scope.namespaces.exclude[]: {type: string}
  policy.rules.nodeConditions.scope.namespaceSelector: {type: object}
  policy.rules.nodeConditions.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.nodeConditions.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.nodeConditions.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.nodeConditions.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.nodeConditions.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.nodeConditions.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.nodeConditions.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.nodeConditions.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.nodeConditions.scope.podSelector: {type: object}
  policy.rules.nodeConditions.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.nodeConditions.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.nodeConditions.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.nodeConditions.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.nodeConditions.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.nodeConditions.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.nodeConditions.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.nodeConditions.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.nodeConditions.scope.nodeSelector: {type: object}
  policy.rules.nodeConditions.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.nodeConditions.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.nodeConditions.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.nodeConditions.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.nodeConditions.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.nodeConditions.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.nodeConditions.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.nodeConditions.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.nodeConditions.scope.ownerKinds: {type: object}
  policy.rules.nodeConditions.scope.ownerKinds.include:
    type: *id021
  policy.rules.nodeConditions.scope.ownerKinds.include[]: {type: string}
  policy.rules.nodeConditions.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.nodeConditions.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.nodeConditions.scope.priorityBelow: {type: any}
  policy.rules.nodeConditions.scope.minReplicas:
    type: *id023
  policy.rules.nodeConditions.scope.minPodAge:
    type: *id024
  policy.rules.nodeConditions.scope.onlyWithPdb:
    type: *id025
  policy.rules.nodeConditions.limits:
    type: [array, 'null']
  policy.rules.nodeConditions.limits[]: {type: object}
  policy.rules.nodeConditions.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.nodeConditions.limits[].max:
    type: *id027
  policy.rules.nodeConditions.limits[].window:
    type: *id028
  policy.rules.nodeConditions.limits[].orShare:
    type: *id029
  policy.rules.nodeConditions.windows:
    type: [array, 'null']
  policy.rules.nodeConditions.windows[]: {type: object}
  policy.rules.nodeConditions.windows[].days:
    type: *id030
  policy.rules.nodeConditions.windows[].days[]: {type: any}
  policy.rules.nodeConditions.windows[].start:
    type: *id031
  policy.rules.nodeConditions.windows[].end:
    type: *id032
  policy.rules.nodeConditions.windows[].timeZone:
    type: *id033
  policy.rules.nodeConditions.withoutDestination:
    type: [boolean, 'null']
  policy.rules.nodeConditions.conditions:
    type: [array, 'null']
  policy.rules.nodeConditions.conditions[]: {type: object}
  policy.rules.nodeConditions.conditions[].type:
    type: [string, 'null']
  policy.rules.nodeConditions.conditions[].status:
    type: enum
    choices: ['True', 'False', Unknown, null]
  policy.rules.nodeConditions.conditions[].for:
    type: [string, integer, 'null']
  policy.rules.podAntiAffinity.type:
    type: enum
    choices: [podAntiAffinity, null]
  policy.rules.podAntiAffinity.enabled:
    type: [boolean, 'null']
  policy.rules.podAntiAffinity.scope: {type: object}
  policy.rules.podAntiAffinity.scope.namespaces: {type: object}
  policy.rules.podAntiAffinity.scope.namespaces.include:
    type: *id019
  policy.rules.podAntiAffinity.scope.namespaces.include[]: {type: string}
  policy.rules.podAntiAffinity.scope.namespaces.exclude:
    type: *id020
  policy.rules.podAntiAffinity.scope.namespaces.exclude[]: {type: string}
  policy.rules.podAntiAffinity.scope.namespaceSelector: {type: object}
  policy.rules.podAntiAffinity.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.podAntiAffinity.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.podAntiAffinity.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.podAntiAffinity.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.podAntiAffinity.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.podAntiAffinity.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.podAntiAffinity.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.podAntiAffinity.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.podAntiAffinity.scope.podSelector: {type: object}
  policy.rules.podAntiAffinity.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.podAntiAffinity.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.podAntiAffinity.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.podAntiAffinity.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.podAntiAffinity.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.podAntiAffinity.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.podAntiAffinity.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.podAntiAffinity.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.podAntiAffinity.scope.nodeSelector: {type: object}
  policy.rules.podAntiAffinity.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.podAntiAffinity.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.podAntiAffinity.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.podAntiAffinity.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.podAntiAffinity.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.podAntiAffinity.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.podAntiAffinity.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.podAntiAffinity.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.podAntiAffinity.scope.ownerKinds: {type: object}
  policy.rules.podAntiAffinity.scope.ownerKinds.include:
    type: *id021
  policy.rules.podAntiAffinity.scope.ownerKinds.include[]: {type: string}
  policy.rules.podAntiAffinity.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.podAntiAffinity.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.podAntiAffinity.scope.priorityBelow: {type: any}
  policy.rules.podAntiAffinity.scope.minReplicas:
    type: *id023
  policy.rules.podAntiAffinity.scope.minPodAge:
    type: *id024
  policy.rules.podAntiAffinity.scope.onlyWithPdb:
    type: *id025
  policy.rules.podAntiAffinity.limits:
    type: [array, 'null']
  policy.rules.podAntiAffinity.limits[]: {type: object}
  policy.rules.podAntiAffinity.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.podAntiAffinity.limits[].max:
    type: *id027
  policy.rules.podAntiAffinity.limits[].window:
    type: *id028
  policy.rules.podAntiAffinity.limits[].orShare:
    type: *id029
  policy.rules.podAntiAffinity.windows:
    type: [array, 'null']
  policy.rules.podAntiAffinity.windows[]: {type: object}
  policy.rules.podAntiAffinity.windows[].days:
    type: *id030
  policy.rules.podAntiAffinity.windows[].days[]: {type: any}
  policy.rules.podAntiAffinity.windows[].start:
    type: *id031
  policy.rules.podAntiAffinity.windows[].end:
    type: *id032
  policy.rules.podAntiAffinity.windows[].timeZone:
    type: *id033
  policy.rules.podAntiAffinity.withoutDestination:
    type: [boolean, 'null']
  policy.rules.podAffinity.type:
    type: enum
    choices: [podAffinity, null]
  policy.rules.podAffinity.enabled:
    type: [boolean, 'null']
  policy.rules.podAffinity.scope: {type: object}
  policy.rules.podAffinity.scope.namespaces: {type: object}
  policy.rules.podAffinity.scope.namespaces.include:
    type: *id019
  policy.rules.podAffinity.scope.namespaces.include[]: {type: string}
  policy.rules.podAffinity.scope.namespaces.exclude:
    type: *id020
  policy.rules.podAffinity.scope.namespaces.exclude[]: {type: string}
  policy.rules.podAffinity.scope.namespaceSelector: {type: object}
  policy.rules.podAffinity.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.podAffinity.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.podAffinity.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.podAffinity.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.podAffinity.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.podAffinity.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.podAffinity.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.podAffinity.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.podAffinity.scope.podSelector: {type: object}
  policy.rules.podAffinity.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.podAffinity.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.podAffinity.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.podAffinity.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.podAffinity.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.podAffinity.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.podAffinity.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.podAffinity.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.podAffinity.scope.nodeSelector: {type: object}
  policy.rules.podAffinity.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.podAffinity.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.podAffinity.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.podAffinity.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.podAffinity.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.podAffinity.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.podAffinity.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.podAffinity.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.podAffinity.scope.ownerKinds: {type: object}
  policy.rules.podAffinity.scope.ownerKinds.include:
    type: *id021
  policy.rules.podAffinity.scope.ownerKinds.include[]: {type: string}
  policy.rules.podAffinity.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.podAffinity.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.podAffinity.scope.priorityBelow: {type: any}
  policy.rules.podAffinity.scope.minReplicas:
    type: *id023
  policy.rules.podAffinity.scope.minPodAge:
    type: *id024
  policy.rules.podAffinity.scope.onlyWithPdb:
    type: *id025
  policy.rules.podAffinity.limits:
    type: [array, 'null']
  policy.rules.podAffinity.limits[]: {type: object}
  policy.rules.podAffinity.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.podAffinity.limits[].max:
    type: *id027
  policy.rules.podAffinity.limits[].window:
    type: *id028
  policy.rules.podAffinity.limits[].orShare:
    type: *id029
  policy.rules.podAffinity.windows:
    type: [array, 'null']
  policy.rules.podAffinity.windows[]: {type: object}
  policy.rules.podAffinity.windows[].days:
    type: *id030
  policy.rules.podAffinity.windows[].days[]: {type: any}
  policy.rules.podAffinity.windows[].start:
    type: *id031
  policy.rules.podAffinity.windows[].end:
    type: *id032
  policy.rules.podAffinity.windows[].timeZone:
    type: *id033
  policy.rules.podAffinity.withoutDestination:
    type: [boolean, 'null']
  policy.rules.topologySpread.type:
    type: enum
    choices: [topologySpread, null]
  policy.rules.topologySpread.enabled:
    type: [boolean, 'null']
  policy.rules.topologySpread.scope: {type: object}
  policy.rules.topologySpread.scope.namespaces: {type: object}
  policy.rules.topologySpread.scope.namespaces.include:
    type: *id019
  policy.rules.topologySpread.scope.namespaces.include[]: {type: string}
  policy.rules.topologySpread.scope.namespaces.exclude:
    type: *id020
  policy.rules.topologySpread.scope.namespaces.exclude[]: {type: string}
  policy.rules.topologySpread.scope.namespaceSelector: {type: object}
  policy.rules.topologySpread.scope.namespaceSelector.matchLabels:
    type: *id013
  policy.rules.topologySpread.scope.namespaceSelector.matchLabels.*:
    type: *id014
  policy.rules.topologySpread.scope.namespaceSelector.matchExpressions:
    type: *id015
  policy.rules.topologySpread.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.topologySpread.scope.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.rules.topologySpread.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.topologySpread.scope.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.rules.topologySpread.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.topologySpread.scope.podSelector: {type: object}
  policy.rules.topologySpread.scope.podSelector.matchLabels:
    type: *id013
  policy.rules.topologySpread.scope.podSelector.matchLabels.*:
    type: *id014
  policy.rules.topologySpread.scope.podSelector.matchExpressions:
    type: *id015
  policy.rules.topologySpread.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.topologySpread.scope.podSelector.matchExpressions[].key:
    type: *id016
  policy.rules.topologySpread.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.topologySpread.scope.podSelector.matchExpressions[].values:
    type: *id018
  policy.rules.topologySpread.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.topologySpread.scope.nodeSelector: {type: object}
  policy.rules.topologySpread.scope.nodeSelector.matchLabels:
    type: *id013
  policy.rules.topologySpread.scope.nodeSelector.matchLabels.*:
    type: *id014
  policy.rules.topologySpread.scope.nodeSelector.matchExpressions:
    type: *id015
  policy.rules.topologySpread.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.topologySpread.scope.nodeSelector.matchExpressions[].key:
    type: *id016
  policy.rules.topologySpread.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.rules.topologySpread.scope.nodeSelector.matchExpressions[].values:
    type: *id018
  policy.rules.topologySpread.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.topologySpread.scope.ownerKinds: {type: object}
  policy.rules.topologySpread.scope.ownerKinds.include:
    type: *id021
  policy.rules.topologySpread.scope.ownerKinds.include[]: {type: string}
  policy.rules.topologySpread.scope.ownerKinds.exclude:
    type: *id022
  policy.rules.topologySpread.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.topologySpread.scope.priorityBelow: {type: any}
  policy.rules.topologySpread.scope.minReplicas:
    type: *id023
  policy.rules.topologySpread.scope.minPodAge:
    type: *id024
  policy.rules.topologySpread.scope.onlyWithPdb:
    type: *id025
  policy.rules.topologySpread.limits:
    type: [array, 'null']
  policy.rules.topologySpread.limits[]: {type: object}
  policy.rules.topologySpread.limits[].scope:
    type: enum
    choices: *id026
  policy.rules.topologySpread.limits[].max:
    type: *id027
  policy.rules.topologySpread.limits[].window:
    type: *id028
  policy.rules.topologySpread.limits[].orShare:
    type: *id029
  policy.rules.topologySpread.windows:
    type: [array, 'null']
  policy.rules.topologySpread.windows[]: {type: object}
  policy.rules.topologySpread.windows[].days:
    type: *id030
  policy.rules.topologySpread.windows[].days[]: {type: any}
  policy.rules.topologySpread.windows[].start:
    type: *id031
  policy.rules.topologySpread.windows[].end:
    type: *id032
  policy.rules.topologySpread.windows[].timeZone:
    type: *id033
  policy.rules.topologySpread.withoutDestination:
    type: [boolean, 'null']
  policy.eviction.misplacedFor:
    type: [string, integer, 'null']
  policy.eviction.discardEmptyDirs.injected:
    type: [boolean, 'null']
  policy.eviction.surge.argoRollouts:
    type: [boolean, 'null']
  policy.steering.by:
    type: enum
    choices: [extender, webhook, null]
  policy.steering.gates:
    type: [boolean, 'null']
  policy.plan.consolidation.keepZones:
    type: [boolean, 'null']
  policy.plan.consolidation.lastPods:
    type: enum
    choices: [pin, leave, null]
  policy.plan.consolidation.pack:
    type: [boolean, 'null']
  policy.drains: {type: object}
  policy.drains.enabled:
    type: [boolean, 'null']
  policy.drains.namespaceSelector: {type: object}
  policy.drains.namespaceSelector.matchLabels:
    type: *id013
  policy.drains.namespaceSelector.matchLabels.*:
    type: *id014
  policy.drains.namespaceSelector.matchExpressions:
    type: *id015
  policy.drains.namespaceSelector.matchExpressions[]: {type: object}
  policy.drains.namespaceSelector.matchExpressions[].key:
    type: *id016
  policy.drains.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id017
  policy.drains.namespaceSelector.matchExpressions[].values:
    type: *id018
  policy.drains.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.drains.deadline:
    type: [string, integer, 'null']
  policy.drains.longDeadline:
    type: [string, integer, 'null']
  policy.drains.patientCallers:
    type: [array, 'null']
  policy.drains.patientCallers[]: {type: string}
  policy.drains.maxSurges:
    type: [integer, 'null']
  image.digests: {type: object}
  image.digests.extender: {type: string}
  image.digests.descheduler: {type: string}
  image.digests.scheduler: {type: string}
  image.digests.keeper: {type: string}
  image.architecture:
    type: enum
    choices: ['', amd64, arm64]
  enforce:
    type: [array, object, string, integer, 'null']
  enforce.add: {type: array}
  enforce.add[]:
    type: [string, integer]
  enforce.replace: {type: array}
  enforce.replace[]:
    type: [string, integer]
  enforce[]:
    type: [string, integer]
  descheduler.activeDeadlineSeconds: {type: integer}
  drains.issuerRef: {type: object}
  drains.issuerRef.name: {type: string}
  drains.issuerRef.kind: {type: string}
  drains.issuerRef.group: {type: string}
  drains.clientCA: {type: string}
  drains.enforce:
    type: [array, object, string, integer, 'null']
  drains.enforce.add: {type: array}
  drains.enforce.add[]:
    type: [string, integer]
  drains.enforce.replace: {type: array}
  drains.enforce.replace[]:
    type: [string, integer]
  drains.enforce[]:
    type: [string, integer]
  steering.issuerRef: {type: object}
  steering.issuerRef.name: {type: string}
  steering.issuerRef.kind: {type: string}
  steering.issuerRef.group: {type: string}
  steering.clientCA: {type: string}
  hooks: {type: object}
  hooks.checkPolicy:
    type: enum
    choices: [auto, true, false]
  hooks.cleanUp: {type: boolean}
  policy.enforce:
    type: [array, object, string, integer, 'null']
  policy.enforce.add: {type: array}
  policy.enforce.add[]:
    type: [string, integer]
  policy.enforce.replace: {type: array}
  policy.enforce.replace[]:
    type: [string, integer]
  policy.enforce[]:
    type: [string, integer]
  policy.adaptToSingleRuns:
    type: [boolean, 'null']
  policy.signals.calmStep:
    type: [string, integer, 'null']
  policy.objectives: {type: object}
  policy.objectives.namespaces:
    type: [array, 'null']
  policy.objectives.namespaces[]: {type: string}
  policy.objectives.latency:
    type: [object, 'null']
  policy.objectives.latency.*:
    type: [string, 'null']
  policy.objectives.histograms:
    type: [object, 'null']
  policy.objectives.histograms.*: {type: object}
  policy.objectives.histograms.*.metric:
    type: [string, 'null']
  policy.objectives.histograms.*.unit:
    type: enum
    choices: [s, ms, us, null]
  policy.objectives.histograms.*.matchers:
    type: [string, 'null']
  policy.rules.objectives: {type: object}
  policy.rules.objectives.type:
    type: enum
    choices: [objectives, null]
  policy.rules.objectives.enabled:
    type: [boolean, 'null']
  policy.rules.objectives.scope: {type: object}
  policy.rules.objectives.scope.namespaces: {type: object}
  policy.rules.objectives.scope.namespaces.include:
    type: &id040 [array, 'null']
  policy.rules.objectives.scope.namespaces.include[]: {type: string}
  policy.rules.objectives.scope.namespaces.exclude:
    type: &id041 [array, 'null']
  policy.rules.objectives.scope.namespaces.exclude[]: {type: string}
  policy.rules.objectives.scope.namespaceSelector: {type: object}
  policy.rules.objectives.scope.namespaceSelector.matchLabels:
    type: &id034 [object, 'null']
  policy.rules.objectives.scope.namespaceSelector.matchLabels.*:
    type: &id035 [string, 'null']
  policy.rules.objectives.scope.namespaceSelector.matchExpressions:
    type: &id036 [array, 'null']
  policy.rules.objectives.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.objectives.scope.namespaceSelector.matchExpressions[].key:
    type: &id037 [string, 'null']
  policy.rules.objectives.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: &id038 [In, NotIn, Exists, DoesNotExist, null]
  policy.rules.objectives.scope.namespaceSelector.matchExpressions[].values:
    type: &id039 [array, 'null']
  policy.rules.objectives.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.objectives.scope.podSelector: {type: object}
  policy.rules.objectives.scope.podSelector.matchLabels:
    type: *id034
  policy.rules.objectives.scope.podSelector.matchLabels.*:
    type: *id035
  policy.rules.objectives.scope.podSelector.matchExpressions:
    type: *id036
  policy.rules.objectives.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.objectives.scope.podSelector.matchExpressions[].key:
    type: *id037
  policy.rules.objectives.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id038
  policy.rules.objectives.scope.podSelector.matchExpressions[].values:
    type: *id039
  policy.rules.objectives.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.objectives.scope.nodeSelector: {type: object}
  policy.rules.objectives.scope.nodeSelector.matchLabels:
    type: *id034
  policy.rules.objectives.scope.nodeSelector.matchLabels.*:
    type: *id035
  policy.rules.objectives.scope.nodeSelector.matchExpressions:
    type: *id036
  policy.rules.objectives.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.objectives.scope.nodeSelector.matchExpressions[].key:
    type: *id037
  policy.rules.objectives.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id038
  policy.rules.objectives.scope.nodeSelector.matchExpressions[].values:
    type: *id039
  policy.rules.objectives.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.objectives.scope.ownerKinds: {type: object}
  policy.rules.objectives.scope.ownerKinds.include:
    type: &id042 [array, 'null']
  policy.rules.objectives.scope.ownerKinds.include[]: {type: string}
  policy.rules.objectives.scope.ownerKinds.exclude:
    type: &id043 [array, 'null']
  policy.rules.objectives.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.objectives.scope.priorityBelow: {type: any}
  policy.rules.objectives.scope.minReplicas:
    type: &id044 [integer, 'null']
  policy.rules.objectives.scope.minPodAge:
    type: &id045 [string, integer, 'null']
  policy.rules.objectives.scope.onlyWithPdb:
    type: &id046 [boolean, 'null']
  policy.rules.objectives.limits:
    type: [array, 'null']
  policy.rules.objectives.limits[]: {type: object}
  policy.rules.objectives.limits[].scope:
    type: enum
    choices: &id047 [workload, namespace, node, cluster, null]
  policy.rules.objectives.limits[].max:
    type: &id048 [integer, 'null']
  policy.rules.objectives.limits[].window:
    type: &id049 [string, integer, 'null']
  policy.rules.objectives.limits[].orShare:
    type: &id050 [string, number, 'null']
  policy.rules.objectives.windows:
    type: [array, 'null']
  policy.rules.objectives.windows[]: {type: object}
  policy.rules.objectives.windows[].days:
    type: &id051 [array, 'null']
  policy.rules.objectives.windows[].days[]: {type: any}
  policy.rules.objectives.windows[].start:
    type: &id052 [string, 'null']
  policy.rules.objectives.windows[].end:
    type: &id053 [string, 'null']
  policy.rules.objectives.windows[].timeZone:
    type: &id054 [string, 'null']
  policy.rules.objectives.withoutDestination:
    type: [boolean, 'null']
  policy.rules.objectives.price:
    type: [string, number, 'null']
  policy.rules.evenOut: {type: object}
  policy.rules.evenOut.type:
    type: enum
    choices: [evenOut, null]
  policy.rules.evenOut.enabled:
    type: [boolean, 'null']
  policy.rules.evenOut.scope: {type: object}
  policy.rules.evenOut.scope.namespaces: {type: object}
  policy.rules.evenOut.scope.namespaces.include:
    type: *id040
  policy.rules.evenOut.scope.namespaces.include[]: {type: string}
  policy.rules.evenOut.scope.namespaces.exclude:
    type: *id041
  policy.rules.evenOut.scope.namespaces.exclude[]: {type: string}
  policy.rules.evenOut.scope.namespaceSelector: {type: object}
  policy.rules.evenOut.scope.namespaceSelector.matchLabels:
    type: *id034
  policy.rules.evenOut.scope.namespaceSelector.matchLabels.*:
    type: *id035
  policy.rules.evenOut.scope.namespaceSelector.matchExpressions:
    type: *id036
  policy.rules.evenOut.scope.namespaceSelector.matchExpressions[]: {type: object}
  policy.rules.evenOut.scope.namespaceSelector.matchExpressions[].key:
    type: *id037
  policy.rules.evenOut.scope.namespaceSelector.matchExpressions[].operator:
    type: enum
    choices: *id038
  policy.rules.evenOut.scope.namespaceSelector.matchExpressions[].values:
    type: *id039
  policy.rules.evenOut.scope.namespaceSelector.matchExpressions[].values[]: {type: string}
  policy.rules.evenOut.scope.podSelector: {type: object}
  policy.rules.evenOut.scope.podSelector.matchLabels:
    type: *id034
  policy.rules.evenOut.scope.podSelector.matchLabels.*:
    type: *id035
  policy.rules.evenOut.scope.podSelector.matchExpressions:
    type: *id036
  policy.rules.evenOut.scope.podSelector.matchExpressions[]: {type: object}
  policy.rules.evenOut.scope.podSelector.matchExpressions[].key:
    type: *id037
  policy.rules.evenOut.scope.podSelector.matchExpressions[].operator:
    type: enum
    choices: *id038
  policy.rules.evenOut.scope.podSelector.matchExpressions[].values:
    type: *id039
  policy.rules.evenOut.scope.podSelector.matchExpressions[].values[]: {type: string}
  policy.rules.evenOut.scope.nodeSelector: {type: object}
  policy.rules.evenOut.scope.nodeSelector.matchLabels:
    type: *id034
  policy.rules.evenOut.scope.nodeSelector.matchLabels.*:
    type: *id035
  policy.rules.evenOut.scope.nodeSelector.matchExpressions:
    type: *id036
  policy.rules.evenOut.scope.nodeSelector.matchExpressions[]: {type: object}
  policy.rules.evenOut.scope.nodeSelector.matchExpressions[].key:
    type: *id037
  policy.rules.evenOut.scope.nodeSelector.matchExpressions[].operator:
    type: enum
    choices: *id038
  policy.rules.evenOut.scope.nodeSelector.matchExpressions[].values:
    type: *id039
  policy.rules.evenOut.scope.nodeSelector.matchExpressions[].values[]: {type: string}
  policy.rules.evenOut.scope.ownerKinds: {type: object}
  policy.rules.evenOut.scope.ownerKinds.include:
    type: *id042
  policy.rules.evenOut.scope.ownerKinds.include[]: {type: string}
  policy.rules.evenOut.scope.ownerKinds.exclude:
    type: *id043
  policy.rules.evenOut.scope.ownerKinds.exclude[]: {type: string}
  policy.rules.evenOut.scope.priorityBelow: {type: any}
  policy.rules.evenOut.scope.minReplicas:
    type: *id044
  policy.rules.evenOut.scope.minPodAge:
    type: *id045
  policy.rules.evenOut.scope.onlyWithPdb:
    type: *id046
  policy.rules.evenOut.limits:
    type: [array, 'null']
  policy.rules.evenOut.limits[]: {type: object}
  policy.rules.evenOut.limits[].scope:
    type: enum
    choices: *id047
  policy.rules.evenOut.limits[].max:
    type: *id048
  policy.rules.evenOut.limits[].window:
    type: *id049
  policy.rules.evenOut.limits[].orShare:
    type: *id050
  policy.rules.evenOut.windows:
    type: [array, 'null']
  policy.rules.evenOut.windows[]: {type: object}
  policy.rules.evenOut.windows[].days:
    type: *id051
  policy.rules.evenOut.windows[].days[]: {type: any}
  policy.rules.evenOut.windows[].start:
    type: *id052
  policy.rules.evenOut.windows[].end:
    type: *id053
  policy.rules.evenOut.windows[].timeZone:
    type: *id054
  policy.rules.evenOut.withoutDestination:
    type: [boolean, 'null']
  policy.eviction.likeRollingUpdate:
    type: [boolean, 'null']
  policy.steering.sampleNodes:
    type: [boolean, 'null']
  policy.plan.alsoFor:
    type: [array, 'null']
  policy.plan.alsoFor[]: {type: any}
  policy.plan.waitForSlowPods:
    type: [string, integer, 'null']
  policy.plan.waitForJobs:
    type: [string, integer, 'null']
  policy.plan.waitForAutoscaler:
    type: [string, integer, 'null']
  policy.plan.keeper:
    type: [boolean, 'null']
  policy.plan.consolidation.maxDaemonShare:
    type: [string, number, 'null']
  policy.drains.enforce:
    type: [array, object, string, integer, 'null']
  policy.drains.enforce.add: {type: array}
  policy.drains.enforce.add[]:
    type: [string, integer]
  policy.drains.enforce.replace: {type: array}
  policy.drains.enforce.replace[]:
    type: [string, integer]
  policy.drains.enforce[]:
    type: [string, integer]
  policy.drains.heldCallers:
    type: [array, 'null']
  policy.drains.heldCallers[]: {type: string}
  policy.drains.exemptCallers:
    type: [array, 'null']
  policy.drains.exemptCallers[]: {type: string}
  policy.drains.fullCapacity:
    type: [boolean, 'null']
  policy.drains.waitForNodes:
    type: [boolean, 'null']
  policy.drains.quiet:
    type: [boolean, 'null']
defaults: {layout: '"base"', image.registry: '""', image.tag: '""', image.pullSecrets: '[]', preset: '"kubelet-psi"', policyText: '""', policy: '{}', scheduler.repository: '"registry.k8s.io/kube-scheduler"',
  scheduler.tag: '""', scheduler.resources: '{}', extender.replicas: '2', extender.clusterIP: '"10.96.99.99"', extender.resources: '{}', extender.nodeSelector: '{}',
  extender.tolerations: '[]', descheduler.kind: '"CronJob"', descheduler.schedule: '"*/2 * * * *"', descheduler.replicas: '2', descheduler.resources: '{}', descheduler.nodeSelector: '{}',
  descheduler.tolerations: '[]', extraVolumes: '[]', extraVolumeMounts: '[]', podAnnotations: '{}', fixedUser: 'true', criticalPodsQuota: 'false', page.enabled: 'false',
  networkPolicy.enabled: 'true', networkPolicy.extraEgressPorts: '[]', monitoring.podMonitor.enabled: 'false', monitoring.podMonitor.labels: '{}', monitoring.prometheusRule.enabled: 'false',
  monitoring.prometheusRule.labels: '{}', monitoring.dashboard.enabled: 'false', monitoring.dashboard.labels.grafana_dashboard: '"1"', kubelets: '""', extender.affinity: '{}',
  extender.priorityClassName: '""', descheduler.affinity: '{}', descheduler.priorityClassName: '""', extraEnv: '[]', sidecars: '[]', podLabels: '{}', serviceAccount.annotations: '{}',
  commonLabels: '{}', surge.enabled: 'null', enrolment.enabled: 'null', consolidation.enabled: 'false', diagnosticsAccess: '"loopback"', surge.fence: '"basic"', drains.enabled: 'false',
  drains.certManager: 'false', drains.port: '10250', drains.hostNetwork: 'false', drains.allowFrom: '[]', drains.replicas: '2', drains.resources: '{}', drains.nodeSelector: '{}',
  drains.tolerations: '[]', drains.affinity: '{}', drains.priorityClassName: '""', steering.gates: 'false', steering.certManager: 'false', steering.port: '10250',
  steering.hostNetwork: 'false', steering.allowFrom: '[]', steering.replicas: '2', steering.resources: '{}', steering.nodeSelector: '{}', steering.tolerations: '[]',
  steering.affinity: '{}', steering.priorityClassName: '""', valuesVersion: '2', enforce: 'null', image.digests.extender: '""', image.digests.descheduler: '""', image.digests.scheduler: '""',
  image.digests.keeper: '""', image.architecture: '""', descheduler.activeDeadlineSeconds: '300', hooks.checkPolicy: '"auto"', hooks.cleanUp: 'true', drains.enforce: 'null',
  drains.issuerRef: '{}', drains.clientCA: '""', steering.issuerRef: '{}', steering.clientCA: '""'}
components: [descheduler-deployment, page, plan-nominate, scalable-owners, consolidation, enrolment, kubelet-stats, open-diagnostics, surge, drains, drains-cert-manager,
  page-deployment, steering-alerts, steering-cert-manager, steering-gates, surge-extended, devices, enforce, observing, plan-autoscalers, plan-keeper, protected-namespaces,
  recommended-v2, steering-listed]
