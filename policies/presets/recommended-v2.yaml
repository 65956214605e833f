# Begin here. Keeps services within their latency objectives, makes room for Pending pods, rebalances overloaded
# nodes, fixes broken placement, and delays a drain's evictions until the new pods are Ready.
#
# Needs: a Prometheus that scrapes the kubelets' /metrics/cadvisor and node_exporter on every node, or another source.
# For all settings, run `bayplan policy check recommended-v2 --effective`.
apiVersion: bayplan.dev/v1alpha1  # the version of this format
kind: Policy  # the document type
scope:  # which pods Bayplan places and evicts
  namespaces:  # by namespace
    exclude: [kube-system, bayplan-system, monitoring]  # leave Bayplan's own dependencies alone
  podSelector: {}  # every pod of the other namespaces
  schedulerNames: [bayplan-scheduler]  # the scheduler of the base layout; or default-scheduler
  enrolment: true  # in the layout base, new pods of the namespaces in `enforce` go to that scheduler
signals:  # where values come from
  source: prometheus  # required for the queries below
  prometheus:  # how to reach it
    url: http://prometheus.monitoring:9090  # http, https or host:port
    timeout: 5s  # per query; a third of step
    # selector: cluster="prod-eu"  # selects this cluster's series, if Prometheus holds several clusters
  step: 15s  # time between evaluations, independent of the scrape interval
  calmStep: 1m  # ask Prometheus at every step only about nodes that are near a threshold, or whose load has just risen
  staleAfter: 60s  # tolerates three lost scrapes; grows automatically if scrapes are over 15 s apart
  minCoverage: 80%  # with fewer fresh nodes, no pod moves for load
  nodeLabel: [node, instance, kubernetes_node]  # instance may be the node's name or address, with or without a port
  resources:  # the measured resources
    cpu:  # use, plus pressure where use is high
      # Share of CPU time in use. Waiting for IO counts as idle.
      # rate() reads low if samples are late or lost, deriv() if a counter resets, so take the larger.
      node: >-
        1 - max by (node, instance) (
        avg by (node, instance) (sum without (mode) (
        rate(node_cpu_seconds_total{mode=~"idle|iowait",$selector}[$rateWindow])))
        or label_replace(avg by (node, instance) (sum without (mode) (
        deriv(node_cpu_seconds_total{mode=~"idle|iowait",$selector}[$rateWindow]))), "of", "slope", "", ""))
      # PSI some: share of time in which at least one task waited for a CPU.
      pressure: >-
        max by (node, instance) (rate(node_pressure_cpu_waiting_seconds_total{$selector}[$rateWindow])
        or label_replace(
        deriv(node_pressure_cpu_waiting_seconds_total{$selector}[$rateWindow]), "of", "slope", "", ""))
      gate: 0.7  # pressure on an emptier node does not come from neighbours
      # Cores used: the pod's own row (container="") or the sum of its containers. Duplicate series count once.
      # rate() also reads low on the kubelet's unevenly spaced samples.
      pod: >-
        max by (namespace, pod) (
        rate(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow])
        or label_replace(
        deriv(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow]), "of", "slope", "", "")
        or sum by (namespace, pod) (max by (namespace, pod, container) (
        rate(container_cpu_usage_seconds_total{container!="",container!="POD",pod!="",$selector}[$rateWindow]))))
      podPer: allocatable  # cores are divided by the node's allocatable cores
      # Cores used per workload; its name is the pod's name without the generated suffixes.
      workload: >-
        sum by (namespace, workload) (label_replace(label_replace(
        max by (namespace, pod) (
        rate(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow])
        or sum by (namespace, pod) (max by (namespace, pod, container) (
        rate(container_cpu_usage_seconds_total{container!="",container!="POD",pod!="",$selector}[$rateWindow])))),
        "workload", "$1", "pod", "(.+)"), "workload", "$1$2", "pod",
        "(.+?)(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|[0-9]{1,5})|(.{47,58}?)(?:-[bcdfghjklmnpqrstvwxz2456789]{1,10})?[bcdfghjklmnpqrstvwxz2456789]{5}"))
      # The same per replica. Its last day predicts which pods peak together; each moment is read once.
      history: >-
        avg by (namespace, workload) (label_replace(label_replace(
        max by (namespace, pod) (
        rate(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow])
        or sum by (namespace, pod) (max by (namespace, pod, container) (
        rate(container_cpu_usage_seconds_total{container!="",container!="POD",pod!="",$selector}[$rateWindow])))),
        "workload", "$1", "pod", "(.+)"), "workload", "$1$2", "pod",
        "(.+?)(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|[0-9]{1,5})|(.{47,58}?)(?:-[bcdfghjklmnpqrstvwxz2456789]{1,10})?[bcdfghjklmnpqrstvwxz2456789]{5}"))
      # Seconds since the newest sample of use or pressure, whichever is older; rates themselves look fresh for minutes.
      age: >-
        time() - min by (node, instance) (
        label_replace(max by (node, instance) (max_over_time(timestamp(
        node_cpu_seconds_total{cpu="0",mode="idle",$selector})[5m:15s])), "of", "use", "", "")
        or label_replace(max by (node, instance) (max_over_time(timestamp(
        node_pressure_cpu_waiting_seconds_total{$selector})[5m:15s])), "of", "pressure", "", ""))
      # The same by pod.
      podAge: >-
        time() - max by (namespace, pod) (max_over_time(timestamp(
        container_cpu_usage_seconds_total{pod!="",$selector})[2m:15s]))
      zero: 0  # an idle node
      full: 1  # every core busy; pressure can lift the score above it
      rateWindow: 1m  # range of the rates above; grows automatically, like staleAfter
      additive: true  # cores of pods add up, so moves can be calculated
    memory:  # the working set, by which the kubelet evicts: memory in use without inactive page cache
      # Bytes of all pods: their cgroup's row, or the sum of the pods where the scrape drops that row.
      node: >-
        max by (node, instance) (last_over_time(
        container_memory_working_set_bytes{id=~".*/kubepods(.slice)?",$selector}[$rateWindow]))
        or sum by (node, instance) (max by (node, instance, namespace, pod) (last_over_time(
        container_memory_working_set_bytes{container="",pod!="",$selector}[$rateWindow]))
        or sum by (node, instance, namespace, pod) (max by (node, instance, namespace, pod, container) (last_over_time(
        container_memory_working_set_bytes{container!="",container!="POD",pod!="",$selector}[$rateWindow]))))
      nodePer: allocatable  # the kubelet evicts once the pods use all of it
      # It also evicts when memory.available is below its hard threshold, by default 100Mi. Subtract yours.
      available: >-
        min by (node, instance) (
        node_memory_MemTotal_bytes{$selector} - node_memory_Active_bytes{$selector}
        - node_memory_Inactive_anon_bytes{$selector} - node_memory_Unevictable_bytes{$selector}) - 100 * 2^20
      # The pods' files that were read twice count in the working set, although the kernel can free them.
      cache: >-
        max by (node, instance) (last_over_time(
        container_memory_total_active_file_bytes{id=~".*/kubepods(.slice)?",$selector}[$rateWindow]))
        or sum by (node, instance) (max by (node, instance, namespace, pod) (last_over_time(
        container_memory_total_active_file_bytes{container="",pod!="",$selector}[$rateWindow]))
        or sum by (node, instance, namespace, pod) (max by (node, instance, namespace, pod, container) (last_over_time(
        container_memory_total_active_file_bytes{container!="",container!="POD",pod!="",$selector}[$rateWindow]))))
      # The pod's own row or the sum of its containers. The range ends the series of deleted pods early.
      pod: >-
        max by (namespace, pod) (last_over_time(
        container_memory_working_set_bytes{container="",pod!="",$selector}[$rateWindow]))
        or sum by (namespace, pod) (max by (namespace, pod, container) (last_over_time(
        container_memory_working_set_bytes{container!="",container!="POD",pod!="",$selector}[$rateWindow])))
      podPer: allocatable  # bytes are divided by the node's allocatable memory
      # Seconds since the kubelet was last scraped.
      age: >-
        time() - max by (node, instance) (max_over_time(timestamp(machine_memory_bytes{$selector})[5m:15s]))
      # Seconds since the pod's newest sample.
      podAge: >-
        time() - max by (namespace, pod) (max_over_time(timestamp(
        container_memory_working_set_bytes{pod!="",$selector})[2m:15s]))
      zero: 0  # an empty node
      full: 0.95  # the kubelet evicts at 1; the rest is for growth while a pod moves
      rateWindow: 1m  # how long a sample counts; grows automatically, like staleAfter
      additive: true  # working sets add up, so moves can be calculated
    io:  # disks
      # PSI some: share of time in which at least one task waited for IO.
      # Linux counts an idle wait in io_uring too, so take at most the time in which the disks were busy.
      node: >-
        min by (node, instance) (max without (of) (rate(node_pressure_io_waiting_seconds_total{$selector}[$rateWindow])
        or label_replace(
        deriv(node_pressure_io_waiting_seconds_total{$selector}[$rateWindow]), "of", "slope", "", ""))
        or label_replace(sum without (device) (
        rate(node_disk_io_time_seconds_total{$selector}[$rateWindow])), "of", "disks", "", ""))
      # The pod's own row or the largest, never the sum.
      pod: >-
        max by (namespace, pod) (rate(container_pressure_io_waiting_seconds_total{pod!="",$selector}[$rateWindow])
        or label_replace(
        deriv(container_pressure_io_waiting_seconds_total{pod!="",$selector}[$rateWindow]), "of", "slope", "", ""))
      podPer: one  # pressure is already a share
      # Seconds since the newest sample.
      age: >-
        time() - max by (node, instance) (max_over_time(timestamp(
        node_pressure_io_waiting_seconds_total{$selector})[5m:15s]))
      # The same by pod.
      podAge: >-
        time() - max by (namespace, pod) (max_over_time(timestamp(
        container_pressure_io_waiting_seconds_total{pod!="",$selector})[2m:15s]))
      zero: 0  # no task waits
      full: 1  # some task is always waiting
      rateWindow: 1m  # range of the rates above; grows automatically, like staleAfter
      additive: false  # pressures do not add up
slos: []  # add your own; see docs/reference/policy.md
objectives:  # what services need
  namespaces: ["*"]  # any workload in scope may say so: bayplan.dev/latency: "p99 <= 250ms", or sensitive
buoyancy:  # thresholds of spare capacity, which is 1 minus the load of the busiest resource
  filterBelow: 0.1  # a node above 90% load takes no new pods
  descheduleBelow: 0  # pods move off a node above 100% load: demand exceeds capacity
  descheduleAfter: 3m  # thirteen evaluations in a row; grows automatically, like staleAfter
  clearAbove: 0.05  # the node has recovered below 95% load
  includeSlack: score  # applies only if you turn off the rule objectives, which scores by what services tolerate
  maxRefusedNodes: 50%  # at most this share of the nodes in one scheduling request
  maxHold: 5m  # longest block of a preemption, and longest wait if maxRefusedNodes is 100%
rules:  # besides soft-slo and buoyancy; see docs/reference/policy.md
  memory: {}  # moves a pod before the kubelet evicts one, and names pods that leak
  expectedOverload: {enabled: true}  # picks pod and destination together; replaces buoyancy for additive resources
  nodeTaints: {enabled: true}  # NoSchedule taints, except those of drains, autoscalers and starting agents
  nodeAffinity: {enabled: true}  # required node affinity and nodeSelector
  podAntiAffinity: {enabled: true}  # required terms
  podAffinity: {enabled: true}  # required terms
  topologySpread: {enabled: true}  # DoNotSchedule constraints
  tooManyRestarts:  # a new pod starts afresh, perhaps on a healthier node
    threshold: 100  # about eight hours of crashing
    states: [CrashLoopBackOff]  # a pod that has recovered stays
    includeInitContainers: true  # sidecars are init containers
  objectives: {enabled: true}  # moves the pod that fixes a missed objective at least cost; takes over from soft-slo
  evenOut: {enabled: true}  # spreads a Deployment that is piled up on some nodes or in one zone; starts the new pods first
eviction:  # what every eviction must respect
  paused: false  # set to true to stop evictions during an incident
  limits:  # rolling windows; all limits apply at once
  - {scope: workload, max: 1, window: 10m}  # a moved pod needs minutes to show whether the move helped
  - {scope: namespace, max: 5, window: 10m}  # spreads evictions across teams
  - {scope: node, max: 1, window: 3m}  # choose the next pod on fresh samples
  - {scope: cluster, max: 10, orShare: 1%, window: 10m}  # a wrong policy does little harm before the alerts are read
  minReadyReplicas: 2  # one may fail while another moves
  minPodAge: 5m  # start-up load is not contention
  consecutive: 3  # consecutive evaluations that must breach an SLO
  coolDown: {initial: 10m, factor: 2, max: 24h}  # per workload and node; grows while moves do not help
  restAfter: 5  # a rule backs off after this many moves in a row that did not help
  onlyIfNodeBelow: 0.3  # a missed objective on a node below 70% load is not a placement problem
  maxBreachedShare: 50%  # nor is a breach by most replicas at once
  surge: {enabled: true}  # a Deployment's replacement is Ready before the old pod goes
  onlySafeMoves: true  # a pod that cannot surge stays, and so does a busy worker, unless its owner opts in
  likeRollingUpdate: true  # a Deployment without a readiness probe surges too, with a longer wait
  placeholderRoom: true  # a replacement may preempt an idle pod of negative priority that only keeps capacity free
  statefulSetsForLoad: opt-in  # by the annotation bayplan.dev/move-for-load: "true"
  moveCost: {statefulSet: 4, claims: 3}  # other pods cost 1, and go first if that is enough
  discardEmptyDirs:  # scratch space; any other emptyDir protects its pod
    matching:  # every mount of a volume must match an entry
    # Temporary files, sockets and PID files.
    - paths: [/tmp, /var/tmp, /tmp/nginx, /dev/shm, /run, /run/*, /var/run, /var/run/*,
              /opt/bitnami/*/tmp, /opt/bitnami/*/var/run]
    # Istio's and Linkerd's sockets, certificates and proxy configuration.
    - names: [istio-envoy, istio-data, workload-socket, credential-socket, workload-certs,
              linkerd-identity-end-entity, linkerd-proxy-init-xtables-lock]
    # Caches.
    - paths: [/cache, /var/cache, /var/cache/*, /.cache, /root/.cache, /home/*/.cache]
      ownerKinds: [Deployment]  # a StatefulSet's may take long to fill
    # Bitnami's charts: generated configuration and certificates, logs, and where init containers fill them.
    - paths: [/opt/bitnami/*/conf, /opt/bitnami/*/etc, /bitnami/*/conf, /bitnami/*/rendered-conf,
              /opt/bitnami/*/logs, /opt/bitnami/*/log, /emptydir,
              /certs, /etc/ssl/certs, /app/config/gpg/keys, /opt/bitnami/metrics-server/apiserver.local.config,
              /etc/nginx, /nginx, /ingress-controller, /etc/ingress-controller, /etc/ingress-controller/telemetry,
              /usr/local/apisix, /opt/bitnami/kong/server, /.config, /.console, /.mongodb]
      names: [empty-dir]  # their volume for a read-only root file system
      ownerKinds: [Deployment]  # databases rewrite their configuration as they run
    # Argo CD's keyring, working folders and plugins, which it fills again at each start.
    - paths: [/app/config/gpg/keys, /helm-working-dir, /home/argocd, /home/argocd/cmp-server/plugins]
      ownerKinds: [Deployment]  # only there is that known
steering:  # where a replacement goes
  avoidSource: 10m  # keep it off the node that its predecessor was evicted from
  reserveDestination: true  # and send it to the node that was checked
drains:  # other people's evictions
  enabled: true  # a pod whose loss would cause downtime gets its replacement first
plan:  # room for pods that wait, or that must leave an overloaded node
  trigger: scheduling-failure  # plan as soon as a pod fits on no node
  mode: enforce  # in the namespaces of `enforce`; observe would only show plans while other moves are made
  relief: true  # if no single move ends an overload, other pods make way or trade places
  blocking: false  # pods are placed while a plan is computed
  price: 8  # the most disruptions that placing one more pod may cost
  maxDisruptions: 20  # moves and evictions of one plan
  maxGrace: 60s  # pods with a longer grace period are not moved
  waitForSlowPods: 10m  # in place of maxGrace: a pod that waits is better scheduled late than never
  waitForAutoscaler: 10m  # move nothing for a pod while a node is being added for it
  waitForJobs: 15m  # Jobs annotated bayplan.dev/checkpoints: "true" may move, and take this long to save and restart
  hold: reservations  # other pods may use any unreserved room
  beforePreemption: 0s  # preemption goes first
  eviction:  # overrides the eviction settings above
    victimsPerWorkload: rolling-update  # as many of a Deployment's pods at once as its maxSurge or maxUnavailable
    limits:  # each allows the 8 moves that plan.price grants for one pod
    - {scope: workload, max: 8, orShare: 100%, window: 10m}  # no more than a rollout replaces
    - {scope: node, max: 16, window: 10m}  # room for two pods, at 8 moves each
    - {scope: cluster, max: 40, window: 10m}  # two plans of the largest size
    minReadyReplicas: 1  # one keeps serving while the other moves to reserved room
    minPodAge: 5m  # as above
    coolDown: {initial: 10m, factor: 2, max: 24h}  # as above
