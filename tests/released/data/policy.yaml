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
  choices: [prometheus, metrics-server]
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
