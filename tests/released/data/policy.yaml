apiVersion:
  type: [string]
  allowed: const bayplan.dev/v1alpha1
  required: true
kind:
  type: [string]
  allowed: const Policy
  required: true
scope:
  type: [object]
  allowed: any
scope.namespaces:
  type: [object]
  allowed: any
scope.namespaces.include:
  type: [array]
  allowed: any
  default: '[]'
scope.namespaces.exclude:
  type: [array]
  allowed: any
  default: '[''kube-system'', ''bayplan-system'', ''monitoring'']'
scope.podSelector:
  type: [object]
  allowed: any
scope.podSelector.matchLabels:
  type: [object]
  allowed: any
scope.podSelector.matchExpressions:
  type: [array]
  allowed: any
  default: '[]'
scope.podSelector.matchExpressions[].key:
  type: [string]
  allowed: any
  required: true
scope.podSelector.matchExpressions[].operator:
  type: [string]
  allowed: choices
  choices: [In, NotIn, Exists, DoesNotExist]
  required: true
scope.podSelector.matchExpressions[].values:
  type: [array]
  allowed: any
  default: '[]'
scope.schedulerNames:
  type: [array]
  allowed: minItems 1
  default: '[''bayplan-scheduler'']'
signals:
  type: [object]
  allowed: any
signals.source:
  type: [string]
  allowed: choices
  choices: [prometheus, metrics-server, kubelet, none]
  default: prometheus
signals.prometheus:
  type: [object]
  allowed: any
signals.prometheus.url:
  type: [string]
  allowed: any
  default: http://prometheus:9090
signals.prometheus.timeout:
  type: [duration]
  allowed: any
  default: 5s
signals.prometheus.bearerTokenFile:
  type: ['null', string]
  allowed: any
signals.prometheus.caFile:
  type: ['null', string]
  allowed: any
signals.prometheus.insecureSkipVerify:
  type: [boolean]
  allowed: any
  default: 'False'
signals.prometheus.basicAuth:
  type: ['null', object]
  allowed: any
signals.prometheus.basicAuth.username:
  type: [string]
  allowed: minLength 1
  required: true
signals.prometheus.basicAuth.passwordFile:
  type: [string]
  allowed: any
  required: true
signals.prometheus.headers:
  type: [object]
  allowed: any
signals.step:
  type: [duration]
  allowed: any
  default: 15s
signals.staleAfter:
  type: [duration]
  allowed: any
  default: 1m
signals.minCoverage:
  type: [number, string]
  allowed: any
  default: 80%
signals.nodeLabel:
  type: [array]
  allowed: minItems 1
  default: '[''node'', ''instance'', ''kubernetes_node'']'
signals.podLabel:
  type: [array]
  allowed: minItems 1
  default: '[''pod'']'
signals.namespaceLabel:
  type: [array]
  allowed: minItems 1
  default: '[''namespace'']'
signals.workloadLabel:
  type: [array]
  allowed: minItems 1
  default: '[''workload'', ''deployment'', ''statefulset'']'
signals.resources:
  type: [object]
  allowed: any
signals.resources.*.node:
  type: ['null', query]
  allowed: any
signals.resources.*.pressure:
  type: ['null', query]
  allowed: any
signals.resources.*.gate:
  type: [number]
  allowed: minimum 0
  default: '0.7'
signals.resources.*.pod:
  type: ['null', query]
  allowed: any
signals.resources.*.podPer:
  type: [string]
  allowed: choices
  choices: [allocatable, one]
  default: one
signals.resources.*.workload:
  type: ['null', query]
  allowed: any
signals.resources.*.age:
  type: ['null', query]
  allowed: any
signals.resources.*.podAge:
  type: ['null', query]
  allowed: any
signals.resources.*.zero:
  type: [number]
  allowed: any
  default: '0.0'
signals.resources.*.full:
  type: [number]
  allowed: any
  default: '1.0'
signals.resources.*.rateWindow:
  type: [duration]
  allowed: any
  default: 1m
signals.resources.*.additive:
  type: [boolean]
  allowed: any
  default: 'False'
slos:
  type: [array]
  allowed: any
  default: '[]'
slos[].name:
  type: [string]
  allowed: any
  required: true
slos[].selector:
  type: [object]
  allowed: any
  required: true
slos[].selector.matchLabels:
  type: [object]
  allowed: any
slos[].selector.matchExpressions:
  type: [array]
  allowed: any
  default: '[]'
slos[].selector.matchExpressions[].key:
  type: [string]
  allowed: any
  required: true
slos[].selector.matchExpressions[].operator:
  type: [string]
  allowed: choices
  choices: [In, NotIn, Exists, DoesNotExist]
  required: true
slos[].selector.matchExpressions[].values:
  type: [array]
  allowed: any
  default: '[]'
slos[].namespaces:
  type: [array]
  allowed: any
  default: '[]'
slos[].indicator:
  type: [query]
  allowed: any
  required: true
slos[].age:
  type: ['null', query]
  allowed: any
slos[].per:
  type: [string]
  allowed: choices
  choices: [pod, workload]
  default: pod
slos[].atMost:
  type: ['null', number, string]
  allowed: any
slos[].atLeast:
  type: ['null', number, string]
  allowed: any
slos[].window:
  type: [duration]
  allowed: any
  default: 1m
slos[].evictBelow:
  type: [number]
  allowed: maximum 1
  default: '0.0'
slos[].clearAbove:
  type: [number]
  allowed: maximum 1
  default: evictBelow + 0.05
buoyancy:
  type: [object]
  allowed: any
buoyancy.filterBelow:
  type: [number]
  allowed: maximum 1
  default: '0.1'
buoyancy.descheduleBelow:
  type: [number]
  allowed: maximum 1
  default: '0.0'
buoyancy.descheduleAfter:
  type: [duration]
  allowed: any
  default: 3m
buoyancy.clearAbove:
  type: [number]
  allowed: maximum 1
  default: descheduleBelow + 0.05
buoyancy.includeSlack:
  type: [string]
  allowed: choices
  choices: ['off', score, filter]
  default: score
buoyancy.maxRefusedNodes:
  type: [number, string]
  allowed: any
  default: 50%
buoyancy.maxHold:
  type: [duration]
  allowed: any
  default: 5m
eviction:
  type: [object]
  allowed: any
eviction.mode:
  type: [string]
  allowed: choices
  choices: [observe, enforce]
  default: observe
eviction.paused:
  type: [boolean]
  allowed: any
  default: 'False'
eviction.limits:
  type: [array]
  allowed: any
  default: '[{''scope'': ''workload'', ''max'': 1, ''window'': ''10m''}, {''scope'': ''namespace'', ''max'': 5, ''window'': ''10m''}, {''scope'': ''node'', ''max'':
    1, ''window'': ''3m''}, {''scope'': ''cluster'', ''max'': 10, ''window'': ''10m''}]'
eviction.limits[].scope:
  type: [string]
  allowed: choices
  choices: [workload, namespace, node, cluster]
  required: true
eviction.limits[].max:
  type: [integer]
  allowed: minimum 0
  required: true
eviction.limits[].window:
  type: [duration]
  allowed: any
  required: true
eviction.victimsPerNode:
  type: [integer]
  allowed: minimum 1
  default: '1'
eviction.minReadyReplicas:
  type: [integer]
  allowed: minimum 0
  default: '2'
eviction.minPodAge:
  type: [duration]
  allowed: any
  default: 5m
eviction.readyFor:
  type: [duration]
  allowed: any
  default: 30s
eviction.consecutive:
  type: [integer]
  allowed: minimum 1
  default: '3'
eviction.coolDown:
  type: [object]
  allowed: any
eviction.coolDown.initial:
  type: [duration]
  allowed: any
  default: 10m
eviction.coolDown.factor:
  type: [number]
  allowed: minimum 1
  default: '2.0'
eviction.coolDown.max:
  type: [duration]
  allowed: any
  default: 1d
eviction.onlyIfNodeBelow:
  type: [number, string]
  allowed: any
  default: '0.3'
eviction.maxBreachedShare:
  type: [number, string]
  allowed: any
  default: 50%
eviction.fallBack:
  type: [string]
  allowed: choices
  choices: [next, none]
  default: next
eviction.destination:
  type: [string]
  allowed: choices
  choices: [required, 'off']
  default: required
eviction.netGain:
  type: [string]
  allowed: choices
  choices: [required, 'off']
  default: required
eviction.maxUnusableNodes:
  type: [number, string]
  allowed: any
  default: 35%
eviction.evictPodsWithClaims:
  type: [boolean]
  allowed: any
  default: 'True'
eviction.protectedNamespaces:
  type: [array]
  allowed: any
  default: '[''kube-system'', ''bayplan-system'', ''monitoring'']'
eviction.retryFor:
  type: [duration]
  allowed: any
  default: 30s
eviction.landingTimeout:
  type: [duration]
  allowed: any
  default: 10m
eviction.maxRecords:
  type: [integer]
  allowed: minimum 1
  default: '5000'
steering:
  type: [object]
  allowed: any
steering.avoidSource:
  type: [duration]
  allowed: any
  default: 10m
plan:
  type: [object]
  allowed: any
plan.trigger:
  type: [string]
  allowed: choices
  choices: ['off', periodic, stable-queue, scheduling-failure]
  default: 'off'
plan.mode:
  type: [string]
  allowed: choices
  choices: [observe, enforce]
  default: observe
plan.relief:
  type: [boolean]
  allowed: any
  default: 'False'
plan.blocking:
  type: [boolean]
  allowed: any
  default: 'False'
plan.interval:
  type: [duration]
  allowed: any
  default: 8s
plan.stableFor:
  type: [duration]
  allowed: any
  default: 8s
plan.timeLimit:
  type: [duration]
  allowed: any
  default: 10s
plan.solver:
  type: [string]
  allowed: choices
  choices: [bayplan, released, repaired, command]
  default: bayplan
plan.command:
  type: [array]
  allowed: any
  default: '[]'
plan.order:
  type: [string]
  allowed: choices
  choices: [placement-first, frozen]
  default: placement-first
plan.evictForCount:
  type: [boolean]
  allowed: any
  default: 'False'
plan.price:
  type: [integer, string]
  allowed: any
  default: '8'
plan.maxDisruptions:
  type: [integer]
  allowed: maximum 500, minimum 0
  default: '20'
plan.maxGrace:
  type: [duration]
  allowed: any
  default: 1m
plan.hold:
  type: [string]
  allowed: choices
  choices: [reservations, all]
  default: reservations
plan.maxHeld:
  type: [integer]
  allowed: minimum 0
  default: '50'
plan.beforePreemption:
  type: [duration]
  allowed: any
  default: 0s
plan.realiseWithin:
  type: [duration]
  allowed: any
  default: 30s
plan.nominate:
  type: [boolean]
  allowed: any
  default: 'False'
plan.eviction:
  type: [object]
  allowed: any
plan.eviction.limits:
  type: [array]
  allowed: any
  default: '[{''scope'': ''workload'', ''max'': 1, ''window'': ''10m''}, {''scope'': ''node'', ''max'': 5, ''window'': ''10m''}, {''scope'': ''cluster'', ''max'':
    40, ''window'': ''10m''}]'
plan.eviction.limits[].scope:
  type: [string]
  allowed: choices
  choices: [workload, namespace, node, cluster]
  required: true
plan.eviction.limits[].max:
  type: [integer]
  allowed: minimum 0
  required: true
plan.eviction.limits[].window:
  type: [duration]
  allowed: any
  required: true
plan.eviction.minReadyReplicas:
  type: [integer]
  allowed: minimum 0
  default: '1'
plan.eviction.minPodAge:
  type: [duration]
  allowed: any
  default: 5m
plan.eviction.coolDown:
  type: [object]
  allowed: any
plan.eviction.coolDown.initial:
  type: [duration]
  allowed: any
  default: 10m
plan.eviction.coolDown.factor:
  type: [number]
  allowed: minimum 1
  default: '2.0'
plan.eviction.coolDown.max:
  type: [duration]
  allowed: any
  default: 1d
scheduler:
  type: [object]
  allowed: any
scheduler.ignoredResources:
  type: [array]
  allowed: any
  default: '[]'
scheduler.ignoredResourceGroups:
  type: [array]
  allowed: any
  default: '[]'
signals.prometheus.selector:
  type: [label matchers, 'null']
  allowed: any
signals.pinned:
  type: [array]
  allowed: any
  default: '[]'
eviction.discardEmptyDirs:
  type: [object]
  allowed: any
eviction.discardEmptyDirs.all:
  type: [boolean]
  allowed: any
  default: 'False'
eviction.discardEmptyDirs.memory:
  type: [boolean]
  allowed: any
  default: 'False'
eviction.discardEmptyDirs.maxSizeLimit:
  type: [string]
  allowed: any
  default: 'off'
eviction.scalableOwners:
  type: [array]
  allowed: any
  default: '[]'
eviction.scalableOwners[].apiVersion:
  type: [string]
  allowed: any
  required: true
eviction.scalableOwners[].kind:
  type: [string]
  allowed: any
  required: true
eviction.scalableOwners[].resource:
  type: [string]
  allowed: any
  required: true
plan.repairs:
  type: [integer]
  allowed: maximum 10, minimum 0
  default: '2'
plan.blockFor:
  type: [duration]
  allowed: any
  default: 2s
plan.keepRoom:
  type: [array]
  allowed: any
  default: '[]'
plan.keepRoom[].requests:
  type: [object]
  allowed: any
  required: true
plan.keepRoom[].count:
  type: [integer]
  allowed: maximum 100, minimum 0
  default: '1'
plan.keepRoom[].nodeSelector:
  type: [object]
  allowed: any
  default: '{}'
plan.keepRoom[].tolerations:
  type: [array]
  allowed: any
  default: '[]'
plan.keepRoom[].tolerations[].key:
  type: [string]
  allowed: any
  default: ''
plan.keepRoom[].tolerations[].operator:
  type: [string]
  allowed: choices
  choices: [Equal, Exists]
  default: Equal
plan.keepRoom[].tolerations[].value:
  type: [string]
  allowed: any
  default: ''
plan.keepRoom[].tolerations[].effect:
  type: [string]
  allowed: choices
  choices: ['', NoSchedule, PreferNoSchedule, NoExecute]
  default: ''
plan.room:
  type: [object]
  allowed: any
plan.room.quietFor:
  type: [duration]
  allowed: any
  default: 5m
plan.room.maxMoves:
  type: [integer]
  allowed: minimum 0
  default: '4'
plan.room.maxMovesPerDay:
  type: [integer]
  allowed: minimum 0
  default: '12'
plan.eviction.victimsPerWorkload:
  type: [integer, string]
  allowed: any
  default: '1'
scope.enrolment:
  type: [boolean]
  allowed: any
  default: 'False'
scope.excludeNodes:
  type: [array]
  allowed: any
  default: '[]'
scope.excludeNodes[].matchLabels:
  type: [object]
  allowed: any
scope.excludeNodes[].matchExpressions:
  type: [array]
  allowed: any
  default: '[]'
scope.excludeNodes[].matchExpressions[].key:
  type: [string]
  allowed: any
  required: true
scope.excludeNodes[].matchExpressions[].operator:
  type: [string]
  allowed: choices
  choices: [In, NotIn, Exists, DoesNotExist]
  required: true
scope.excludeNodes[].matchExpressions[].values:
  type: [array]
  allowed: any
  default: '[]'
scheduler.profiles:
  type: [array]
  allowed: any
  default: '[]'
scheduler.profiles[].schedulerName:
  type: [string]
  allowed: any
  required: true
scheduler.profiles[].defaultConstraints:
  type: [array]
  allowed: any
  default: '[]'
scheduler.profiles[].defaultConstraints[].topologyKey:
  type: [string]
  allowed: any
  required: true
scheduler.profiles[].defaultConstraints[].maxSkew:
  type: [integer]
  allowed: minimum 1
  required: true
scheduler.profiles[].defaultConstraints[].whenUnsatisfiable:
  type: [string]
  allowed: choices
  choices: [DoNotSchedule, ScheduleAnyway]
  required: true
scheduler.profiles[].defaultConstraints[].minDomains:
  type: [integer]
  allowed: minimum 1
  default: '1'
scheduler.profiles[].defaultConstraints[].nodeAffinityPolicy:
  type: [string]
  allowed: choices
  choices: [Honor, Ignore]
  default: Honor
scheduler.profiles[].defaultConstraints[].nodeTaintsPolicy:
  type: [string]
  allowed: choices
  choices: [Honor, Ignore]
  default: Ignore
scheduler.profiles[].addedAffinity:
  type: [object]
  allowed: any
scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution:
  type: [object]
  allowed: any
scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms:
  type: [array]
  allowed: any
  default: '[]'
scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchExpressions:
  type: [array]
  allowed: any
  default: '[]'
scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchExpressions[].key:
  type: [string]
  allowed: any
  required: true
? scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchExpressions[].operator
: type: [string]
  allowed: choices
  choices: [In, NotIn, Exists, DoesNotExist, Gt, Lt]
  required: true
scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchExpressions[].values:
  type: [array]
  allowed: any
  default: '[]'
scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchFields:
  type: [array]
  allowed: any
  default: '[]'
scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchFields[].key:
  type: [string]
  allowed: any
  required: true
scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchFields[].operator:
  type: [string]
  allowed: choices
  choices: [In, NotIn, Exists, DoesNotExist, Gt, Lt]
  required: true
scheduler.profiles[].addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[].matchFields[].values:
  type: [array]
  allowed: any
  default: '[]'
signals.prometheus.cloudAuth:
  type: ['null', string]
  allowed: any
signals.kubelet:
  type: [object]
  allowed: any
  default: '{''timeout'': ''5s'', ''caFile'': None, ''insecureSkipVerify'': False}'
signals.kubelet.timeout:
  type: [duration]
  allowed: any
  default: 5s
signals.kubelet.caFile:
  type: ['null', string]
  allowed: any
signals.kubelet.insecureSkipVerify:
  type: [boolean]
  allowed: any
  default: 'False'
signals.resources.*.nodePer:
  type: ['null', string]
  allowed: any
signals.resources.*.available:
  type: ['null', query]
  allowed: any
signals.resources.*.history:
  type: ['null', query]
  allowed: any
rules:
  type: [object]
  allowed: any
rules.*.type:
  type: [string]
  allowed: const topologySpread
  default: topologySpread
rules.*.enabled:
  type: [boolean]
  allowed: any
  default: 'True'
rules.*.scope:
  type: [object]
  allowed: any
rules.*.scope.namespaces:
  type: [object]
  allowed: any
rules.*.scope.namespaces.include:
  type: [array]
  allowed: any
  default: '[]'
rules.*.scope.namespaces.exclude:
  type: [array]
  allowed: any
  default: '[]'
rules.*.scope.namespaceSelector:
  type: [object]
  allowed: any
rules.*.scope.namespaceSelector.matchLabels:
  type: [object]
  allowed: any
rules.*.scope.namespaceSelector.matchExpressions:
  type: [array]
  allowed: any
  default: '[]'
rules.*.scope.namespaceSelector.matchExpressions[].key:
  type: [string]
  allowed: any
  required: true
rules.*.scope.namespaceSelector.matchExpressions[].operator:
  type: [string]
  allowed: choices
  choices: [In, NotIn, Exists, DoesNotExist]
  required: true
rules.*.scope.namespaceSelector.matchExpressions[].values:
  type: [array]
  allowed: any
  default: '[]'
rules.*.scope.podSelector:
  type: [object]
  allowed: any
rules.*.scope.podSelector.matchLabels:
  type: [object]
  allowed: any
rules.*.scope.podSelector.matchExpressions:
  type: [array]
  allowed: any
  default: '[]'
rules.*.scope.podSelector.matchExpressions[].key:
  type: [string]
  allowed: any
  required: true
rules.*.scope.podSelector.matchExpressions[].operator:
  type: [string]
  allowed: choices
  choices: [In, NotIn, Exists, DoesNotExist]
  required: true
rules.*.scope.podSelector.matchExpressions[].values:
  type: [array]
  allowed: any
  default: '[]'
rules.*.scope.nodeSelector:
  type: [object]
  allowed: any
rules.*.scope.nodeSelector.matchLabels:
  type: [object]
  allowed: any
rules.*.scope.nodeSelector.matchExpressions:
  type: [array]
  allowed: any
  default: '[]'
rules.*.scope.nodeSelector.matchExpressions[].key:
  type: [string]
  allowed: any
  required: true
rules.*.scope.nodeSelector.matchExpressions[].operator:
  type: [string]
  allowed: choices
  choices: [In, NotIn, Exists, DoesNotExist]
  required: true
rules.*.scope.nodeSelector.matchExpressions[].values:
  type: [array]
  allowed: any
  default: '[]'
rules.*.scope.ownerKinds:
  type: [object]
  allowed: any
rules.*.scope.ownerKinds.include:
  type: [array]
  allowed: any
  default: '[]'
rules.*.scope.ownerKinds.exclude:
  type: [array]
  allowed: any
  default: '[]'
rules.*.scope.priorityBelow:
  type: [integer, 'null', string]
  allowed: any
rules.*.scope.minReplicas:
  type: [integer]
  allowed: minimum 0
  default: '0'
rules.*.scope.minPodAge:
  type: [duration]
  allowed: any
  default: 0s
rules.*.scope.onlyWithPdb:
  type: [boolean]
  allowed: any
  default: 'False'
rules.*.limits:
  type: [array]
  allowed: any
  default: '[]'
rules.*.limits[].scope:
  type: [string]
  allowed: choices
  choices: [workload, namespace, node, cluster]
  required: true
rules.*.limits[].max:
  type: [integer]
  allowed: minimum 0
  required: true
rules.*.limits[].window:
  type: [duration]
  allowed: any
  required: true
rules.*.limits[].orShare:
  type: ['null', number, string]
  allowed: any
rules.*.windows:
  type: [array]
  allowed: any
  default: '[]'
rules.*.windows[].days:
  type: [array]
  allowed: any
  default: '[]'
rules.*.windows[].start:
  type: [string]
  allowed: any
  default: 00:00
rules.*.windows[].end:
  type: [string]
  allowed: any
  default: 00:00
rules.*.windows[].timeZone:
  type: [string]
  allowed: any
  default: UTC
rules.*.withoutDestination:
  type: [boolean]
  allowed: any
  default: 'False'
rules.*.price:
  type: [number]
  allowed: any
  default: '0.02'
rules.*.swaps:
  type: [boolean]
  allowed: any
  default: 'True'
rules.*.after:
  type: [duration]
  allowed: any
  default: 45s
rules.*.thresholds:
  type: [object]
  allowed: minProperties 1
  default: '{''cpu'': 0.2, ''memory'': 0.2, ''pods'': 0.2}'
rules.*.targetThresholds:
  type: [object]
  allowed: minProperties 1
  default: '{''cpu'': 0.5, ''memory'': 0.5, ''pods'': 0.5}'
rules.*.useDeviationThresholds:
  type: [boolean]
  allowed: any
  default: 'False'
rules.*.numberOfNodes:
  type: [integer]
  allowed: minimum 0
  default: '0'
rules.*.includedTaints:
  type: [array]
  allowed: any
  default: '[]'
rules.*.excludedTaints:
  type: [array]
  allowed: any
  default: '[]'
rules.*.threshold:
  type: [integer]
  allowed: minimum 1
  default: '100'
rules.*.states:
  type: [array]
  allowed: any
  default: '[]'
rules.*.includeInitContainers:
  type: [boolean]
  allowed: any
  default: 'False'
rules.*.olderThan:
  type: [duration, 'null']
  allowed: any
rules.*.reasons:
  type: [array]
  allowed: any
  default: '[]'
rules.*.exitCodes:
  type: [array]
  allowed: any
  default: '[]'
rules.*.conditions:
  type: [array]
  allowed: minItems 1
  required: true
rules.*.conditions[].type:
  type: [string]
  allowed: any
  required: true
rules.*.conditions[].status:
  type: [string]
  allowed: choices
  choices: ['True', 'False', Unknown]
  default: 'True'
rules.*.conditions[].reason:
  type: [string]
  allowed: any
  default: ''
rules.*.conditions[].lasting:
  type: [duration]
  allowed: any
  default: 0s
rules.*.includeEphemeralContainers:
  type: [boolean]
  allowed: any
  default: 'False'
rules.*.conditions[].for:
  type: [duration]
  allowed: any
  default: 5m
eviction.limits[].orShare:
  type: ['null', number, string]
  allowed: any
eviction.restAfter:
  type: [integer]
  allowed: minimum 0
  default: '0'
eviction.minRelief:
  type: [number, string]
  allowed: any
  default: 50%
eviction.placeholderRoom:
  type: [boolean, 'null']
  allowed: any
  default: 'True'
eviction.maxFailedWorkloads:
  type: [integer]
  allowed: minimum 0
  default: '1'
eviction.protectedStorageClasses:
  type: [array]
  allowed: any
  default: '[]'
eviction.evictPodsWithHostPaths:
  type: [boolean]
  allowed: any
  default: 'False'
eviction.discardEmptyDirs.matching:
  type: [array]
  allowed: any
  default: '[]'
eviction.discardEmptyDirs.matching[].paths:
  type: [array]
  allowed: any
  default: '[]'
eviction.discardEmptyDirs.matching[].names:
  type: [array]
  allowed: any
  default: '[]'
eviction.discardEmptyDirs.matching[].ownerKinds:
  type: [array]
  allowed: any
  default: '[]'
eviction.moveCost:
  type: [object]
  allowed: any
  default: '{''statefulSet'': 1, ''claims'': 1}'
eviction.moveCost.statefulSet:
  type: [integer]
  allowed: maximum 100, minimum 1
  default: '1'
eviction.moveCost.claims:
  type: [integer]
  allowed: maximum 100, minimum 1
  default: '1'
eviction.statefulSetsForLoad:
  type: [string]
  allowed: choices
  choices: [always, opt-in]
  default: always
eviction.deschedulerAnnotations:
  type: [object]
  allowed: any
  default: '{''evictLiftsRails'': False, ''noEvictionPolicy'': ''Mandatory''}'
eviction.deschedulerAnnotations.evictLiftsRails:
  type: [boolean]
  allowed: any
  default: 'False'
eviction.deschedulerAnnotations.noEvictionPolicy:
  type: [string]
  allowed: choices
  choices: [Mandatory, Preferred]
  default: Mandatory
eviction.surge:
  type: [object]
  allowed: any
  default: '{''enabled'': False, ''withoutProbe'': False}'
eviction.surge.enabled:
  type: [boolean]
  allowed: any
  default: 'False'
eviction.surge.withoutProbe:
  type: [boolean]
  allowed: any
  default: 'False'
steering.reserveDestination:
  type: [boolean]
  allowed: any
  default: 'False'
steering.requireExtender:
  type: [boolean]
  allowed: any
  default: 'True'
plan.violations:
  type: [boolean]
  allowed: any
  default: 'False'
plan.forNegativePriority:
  type: [boolean]
  allowed: any
  default: 'False'
plan.consolidation:
  type: [object]
  allowed: any
  default: '{''mode'': ''off'', ''nodeSelector'': {''matchExpressions'': [], ''matchLabels'': {}}, ''requestedBelow'': {}, ''margin'': 0.1, ''peakWindow'': ''1h'',
    ''prices'': {}, ''quietFor'': ''10m'', ''maxNodes'': 2, ''limits'': [{''max'': 3, ''scope'': ''workload'', ''window'': ''10m''}, {''max'': 60, ''scope'': ''cluster'',
    ''window'': ''10m''}], ''removeWithin'': ''30m''}'
plan.consolidation.mode:
  type: [string]
  allowed: choices
  choices: ['off', observe, enforce]
  default: 'off'
plan.consolidation.nodeSelector:
  type: [object]
  allowed: any
plan.consolidation.nodeSelector.matchLabels:
  type: [object]
  allowed: any
plan.consolidation.nodeSelector.matchExpressions:
  type: [array]
  allowed: any
  default: '[]'
plan.consolidation.nodeSelector.matchExpressions[].key:
  type: [string]
  allowed: any
  required: true
plan.consolidation.nodeSelector.matchExpressions[].operator:
  type: [string]
  allowed: choices
  choices: [In, NotIn, Exists, DoesNotExist]
  required: true
plan.consolidation.nodeSelector.matchExpressions[].values:
  type: [array]
  allowed: any
  default: '[]'
plan.consolidation.requestedBelow:
  type: [object]
  allowed: any
  default: '{}'
plan.consolidation.margin:
  type: [number, string]
  allowed: any
  default: 10%
plan.consolidation.peakWindow:
  type: [duration]
  allowed: any
  default: 1h
plan.consolidation.prices:
  type: [object]
  allowed: any
  default: '{}'
plan.consolidation.quietFor:
  type: [duration]
  allowed: any
  default: 10m
plan.consolidation.maxNodes:
  type: [integer]
  allowed: minimum 0
  default: '2'
plan.consolidation.limits:
  type: [array]
  allowed: any
  default: '[{''scope'': ''workload'', ''max'': 3, ''window'': ''10m''}, {''scope'': ''cluster'', ''max'': 60, ''window'': ''10m''}]'
plan.consolidation.limits[].scope:
  type: [string]
  allowed: choices
  choices: [workload, namespace, node, cluster]
  required: true
plan.consolidation.limits[].max:
  type: [integer]
  allowed: minimum 0
  required: true
plan.consolidation.limits[].window:
  type: [duration]
  allowed: any
  required: true
plan.consolidation.limits[].orShare:
  type: ['null', number, string]
  allowed: any
plan.consolidation.removeWithin:
  type: [duration]
  allowed: any
  default: 30m
plan.eviction.limits[].orShare:
  type: ['null', number, string]
  allowed: any
preset:
  type: [string]
  allowed: choices
  choices: [cadvisor-resctrl-perf, cautious, kubelet-psi, metrics-server, paper, recommended, standalone, recommended-v2]
signals.estimatePressure:
  type: [boolean]
  allowed: any
  default: 'False'
signals.countUnmeasurableNodes:
  type: [boolean]
  allowed: any
  default: 'True'
signals.resources.*.cache:
  type: ['null', query]
  allowed: any
eviction.misplacedFor:
  type: [duration, 'null']
  allowed: any
eviction.discardEmptyDirs.injected:
  type: [boolean]
  allowed: any
  default: 'False'
eviction.surge.argoRollouts:
  type: [boolean]
  allowed: any
  default: 'False'
steering.by:
  type: [string]
  allowed: choices
  choices: [extender, webhook]
  default: extender
steering.gates:
  type: [boolean]
  allowed: any
  default: 'False'
plan.consolidation.keepZones:
  type: [boolean]
  allowed: any
  default: 'True'
plan.consolidation.lastPods:
  type: [string]
  allowed: choices
  choices: [pin, leave]
  default: pin
plan.consolidation.pack:
  type: [boolean]
  allowed: any
  default: 'False'
drains:
  type: [object]
  allowed: any
drains.enabled:
  type: [boolean]
  allowed: any
  default: 'False'
drains.namespaceSelector:
  type: [object]
  allowed: any
drains.namespaceSelector.matchLabels:
  type: [object]
  allowed: any
drains.namespaceSelector.matchExpressions:
  type: [array]
  allowed: any
  default: '[]'
drains.namespaceSelector.matchExpressions[].key:
  type: [string]
  allowed: any
  required: true
drains.namespaceSelector.matchExpressions[].operator:
  type: [string]
  allowed: choices
  choices: [In, NotIn, Exists, DoesNotExist]
  required: true
drains.namespaceSelector.matchExpressions[].values:
  type: [array]
  allowed: any
  default: '[]'
drains.deadline:
  type: [duration]
  allowed: any
  default: 90s
drains.longDeadline:
  type: [duration]
  allowed: any
  default: 5m
drains.patientCallers:
  type: [array]
  allowed: any
  default: '[''eks:node-manager'', ''aksService'', ''*@container-engine-robot.iam.gserviceaccount.com'']'
drains.maxSurges:
  type: [integer]
  allowed: minimum 1
  default: '250'
enforce:
  type: [array, 'null']
  allowed: any
adaptToSingleRuns:
  type: [boolean]
  allowed: any
  default: 'False'
signals.calmStep:
  type: [duration]
  allowed: any
  default: 0s
objectives:
  type: [object]
  allowed: any
objectives.namespaces:
  type: [array]
  allowed: any
  default: '[]'
objectives.latency:
  type: [object]
  allowed: any
objectives.histograms:
  type: [object]
  allowed: any
objectives.histograms.*.metric:
  type: [string]
  allowed: any
  required: true
objectives.histograms.*.unit:
  type: ['null', string]
  allowed: any
objectives.histograms.*.matchers:
  type: [label matchers, 'null']
  allowed: any
eviction.likeRollingUpdate:
  type: [boolean]
  allowed: any
  default: 'False'
steering.sampleNodes:
  type: [boolean]
  allowed: any
  default: 'False'
plan.alsoFor:
  type: [array]
  allowed: any
  default: '[]'
plan.waitForSlowPods:
  type: [duration]
  allowed: any
  default: 0s
plan.waitForJobs:
  type: [duration]
  allowed: any
  default: 0s
plan.waitForAutoscaler:
  type: [duration]
  allowed: any
  default: 0s
plan.keeper:
  type: [boolean]
  allowed: any
  default: 'False'
plan.consolidation.maxDaemonShare:
  type: ['null', number, string]
  allowed: any
drains.enforce:
  type: [array, 'null']
  allowed: any
drains.heldCallers:
  type: [array]
  allowed: any
  default: '[]'
drains.exemptCallers:
  type: [array]
  allowed: any
  default: '[]'
drains.fullCapacity:
  type: [boolean]
  allowed: any
  default: 'False'
drains.waitForNodes:
  type: [boolean, 'null']
  allowed: any
drains.quiet:
  type: [boolean]
  allowed: any
  default: 'False'
