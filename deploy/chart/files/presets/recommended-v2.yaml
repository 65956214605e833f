# Begin here. Keeps services within their latency objectives, makes room for Pending pods, rebalances overloaded
# nodes, fixes broken placement, and delays a drain's evictions until the new pods are Ready.
#
# The chart installs what it needs. With Kustomize, use one of the overlays recommended-v2*.
# For all settings, run `bayplan policy check recommended-v2 --effective`.
preset: recommended  # only what differs follows
adaptToSingleRuns: true  # a CronJob skips what needs a running process, instead of failing
signals:  # where values come from
  calmStep: 1m  # ask Prometheus at every step only about nodes that are near a threshold, or whose load has just risen
rules:  # besides those of recommended
  objectives: {enabled: true}  # moves the pod that fixes a missed objective at least cost; takes over from soft-slo
  evenOut: {enabled: true}  # spreads a Deployment that is piled up on some nodes or in one zone; starts the new pods first
eviction:  # which pods may move
  likeRollingUpdate: true  # what a Deployment's own rolling update does, unless there is a sign of state
steering:  # where pods go
  sampleNodes: true  # the second scheduler weighs 100 nodes a pod; Bayplan nominates the node of a moved pod
objectives:  # what services need
  namespaces: ["*"]  # any workload in scope may say so: bayplan.dev/latency: "p99 <= 250ms", or sensitive
drains:  # other people's evictions
  enabled: true  # a pod whose loss would cause downtime gets its replacement first
plan:  # room for pods that wait
  trigger: scheduling-failure  # plan as soon as a pod fits on no node
  mode: enforce  # follow eviction.mode; observe would only show plans while other moves are made
  alsoFor: [other-schedulers, daemon-sets, resizes, devices]  # whom else room is made for
  waitForSlowPods: 10m  # in place of maxGrace: a pod that waits is better scheduled late than never
  waitForAutoscaler: 10m  # move nothing for a pod while a node is being added for it
  waitForJobs: 15m  # Jobs annotated bayplan.dev/checkpoints: "true" may move, and take this long to save and restart
  eviction:  # how fast room is made
    victimsPerWorkload: rolling-update  # as many of a Deployment's pods at once as its maxSurge or maxUnavailable
    limits:  # each allows the 8 moves that plan.price grants for one pod
    - {scope: workload, max: 8, orShare: 100%, window: 10m}  # no more than a rollout replaces
    - {scope: node, max: 16, window: 10m}  # room for two pods, at 8 moves each
    - {scope: cluster, max: 40, window: 10m}  # two plans of the largest size
