# Older preset. Moves pods only for the usage of CPU and memory that metrics-server reports. recommended-v2 can read
# metrics-server too.
#
# It keeps no history, so run the descheduler as a Deployment (the `descheduler-deployment` overlay in deploy/), not as
# the CronJob of the base: `bayplan policy check` warns about this, and --once never evicts. SLOs need Prometheus.
apiVersion: bayplan.dev/v1alpha1  # the version of this format
kind: Policy  # the document type
scope:  # which pods Bayplan places and evicts
  namespaces:  # by namespace
    exclude: [kube-system, bayplan-system, monitoring]  # leave Bayplan's own dependencies alone
  podSelector: {}  # every pod of the other namespaces
  schedulerNames: [bayplan-scheduler]  # the scheduler of the base layout; or default-scheduler
signals:  # where values come from
  source: metrics-server  # plain usage of CPU and memory; no history, no pressure, no objectives
  step: 15s  # metrics-server's own resolution in its shipped manifests
  staleAfter: 60s  # four steps: tolerates three lost scrapes
  minCoverage: 80%  # with fewer fresh nodes, no pod is evicted for contention
  resources:  # these two are all that metrics-server measures
    cpu:  # use as a share of the node's allocatable cores
      podPer: allocatable  # a pod's cores are divided by them too
      zero: 0  # an idle node
      full: 0.85  # usage never exceeds 1, so 0.85 counts as full: above it, pods wait for CPU
      rateWindow: 15s  # metrics-server takes rates between two scrapes
      additive: true  # cores of pods add up, so moves can be calculated
    memory:  # working set as a share of the node's allocatable memory
      podPer: allocatable  # a pod's bytes are divided by it too
      zero: 0  # an empty node
      full: 0.85  # above it, the kubelet soon starts evicting
      rateWindow: 0s  # a gauge: a new pod is seen at once
      additive: true  # working sets of pods add up
slos: []  # metrics-server measures no indicator
buoyancy:  # headroom is 1 minus the score of the busiest resource
  filterBelow: 0.1  # a node with less headroom takes no new pods
  descheduleBelow: 0  # pods move off a node with less headroom: demand exceeds capacity
  descheduleAfter: 3m  # tracked in memory by the loop; a CronJob run has no history and never evicts
  clearAbove: 0.05  # a node counts as relieved once its headroom is above this
  includeSlack: score  # SLO breaches lower a node's score, but never get it refused
  maxRefusedNodes: 50%  # at most this share of the nodes in one scheduling request
  maxHold: 5m  # longest veto of a preemption, and longest hold if maxRefusedNodes is 100%
eviction:  # what every eviction must respect
  mode: observe  # decide and record everything, evict nothing; review the records, then set enforce
  paused: false  # set to true to stop evictions during an incident
  limits:  # rolling windows; all limits apply at once
  - {scope: workload, max: 1, window: 10m}  # a moved pod needs minutes to show whether the move helped
  - {scope: namespace, max: 5, window: 10m}  # spreads evictions across teams
  - {scope: node, max: 1, window: 3m}  # choose the next victim on fresh samples
  - {scope: cluster, max: 10, window: 10m}  # a wrong policy does little harm before the alerts are read
  minReadyReplicas: 2  # one may fail while another moves
  minPodAge: 5m  # start-up load is not contention
  consecutive: 1  # only objectives use it, and there are none here
  coolDown: {initial: 10m, factor: 2, max: 24h}  # per workload and node; grows while moves do not help
steering:  # where a replacement goes
  avoidSource: 10m  # keep it off the node that its predecessor was evicted from
plan:  # moving several pods together
  trigger: off  # no automatic plans; try `bayplan plan solve` first
  mode: observe  # only show plans; review them, then set enforce
  relief: false  # no plans for overloaded nodes whose pods have no direct destination
  blocking: false  # pods are placed while a plan is computed
  price: 8  # the most disruptions that placing one more pod may cost
  maxDisruptions: 20  # moves and evictions of one plan
  maxGrace: 60s  # pods with a longer grace period are not moved
  hold: reservations  # other pods may use any unreserved room
  beforePreemption: 0s  # preemption goes first
  eviction:  # overrides the eviction settings above
    limits:  # single evictions count too
    - {scope: workload, max: 1, window: 10m}  # one pod of a workload in a plan
    - {scope: node, max: 5, window: 10m}  # five pods per node
    - {scope: cluster, max: 40, window: 10m}  # two plans of the largest size
    minReadyReplicas: 1  # one keeps serving while the other moves to reserved room
    minPodAge: 5m  # as above
    coolDown: {initial: 10m, factor: 2, max: 24h}  # as above
