# Older preset. For hardware with counters: measures CPU, last-level cache and memory bandwidth, as the paper does.
#
# Needs: cAdvisor as a DaemonSet of its own (the kubelet's has none of these) with the metric sets resctrl and sched,
# built with libpfm and started with --perf_events_config; its series relabelled so that they carry `namespace`, `pod`,
# `container` and `node`; resctrl mounted; hardware counters, which virtual machines often lack. node_exporter as usual.
# It is tested only with made-up samples, so measure `zero` and `full` on your hardware before you enforce.
apiVersion: bayplan.dev/v1alpha1  # the version of this format
kind: Policy  # the document type
scope:  # which pods Bayplan places and evicts
  namespaces:  # by namespace
    exclude: [kube-system, bayplan-system, monitoring]  # leave Bayplan's own dependencies alone
  podSelector: {}  # every pod of the other namespaces
  schedulerNames: [bayplan-scheduler]  # the scheduler of the base layout; or default-scheduler
signals:  # where values come from
  source: prometheus  # required for the queries below
  prometheus:  # how to reach it
    url: http://prometheus.monitoring:9090  # http, https or host:port
    timeout: 5s  # per query; a third of step
    # selector: cluster="prod-eu"  # selects this cluster's series, if Prometheus holds several clusters
  step: 15s  # time between evaluations, independent of the scrape interval
  staleAfter: 60s  # tolerates three lost scrapes; grows automatically if scrapes are over 15 s apart
  minCoverage: 80%  # with fewer fresh nodes, no pod is evicted for contention
  nodeLabel: [node, instance, kubernetes_node]  # cAdvisor's series carry node, node_exporter's instance
  resources:  # the measured resources
    cpu:  # running and waiting, per CPU: demand, which can exceed 1
      # Seconds per second that tasks ran or waited for a CPU, divided by the number of CPUs.
      node: >-
        (sum by (node, instance) (rate(node_schedstat_running_seconds_total{$selector}[$rateWindow]))
        + on (node, instance) sum by (node, instance) (rate(node_schedstat_waiting_seconds_total{$selector}[$rateWindow])))
        / on (node, instance) count by (node, instance) (node_cpu_seconds_total{mode="idle",$selector})
      # Cores used and, where cAdvisor has the metric set `sched`, cores waited for. The kubelet reports usage too;
      # duplicate series count once. Takes the pod's own row (container="") or the sum of its containers.
      # rate() reads low if the kubelet's samples are unevenly spaced, deriv() if a counter resets, so take the larger.
      pod: >-
        sum by (namespace, pod) (
        label_replace(max by (namespace, pod) (
        rate(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow])
        or label_replace(
        deriv(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow]), "of", "slope", "", "")
        or sum by (namespace, pod) (max by (namespace, pod, container) (sum without (cpu) (
        rate(container_cpu_usage_seconds_total{container!="",pod!="",$selector}[$rateWindow]))))), "of", "use", "", "")
        or label_replace(sum by (namespace, pod) (max by (namespace, pod, container) (
        rate(container_cpu_schedstat_runqueue_seconds_total{container!="",pod!="",$selector}[$rateWindow]))),
        "of", "waiting", "", ""))
      podPer: allocatable  # cores are divided by the node's allocatable cores
      # Cores used per workload; its name is the pod's name without the generated suffixes.
      workload: >-
        sum by (namespace, workload) (label_replace(label_replace(
        max by (namespace, pod) (
        rate(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow])
        or sum by (namespace, pod) (max by (namespace, pod, container) (sum without (cpu) (
        rate(container_cpu_usage_seconds_total{container!="",pod!="",$selector}[$rateWindow]))))),
        "workload", "$1", "pod", "(.+)"), "workload", "$1$2", "pod",
        "(.+?)(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|[0-9]{1,5})|(.{47,58}?)(?:-[bcdfghjklmnpqrstvwxz2456789]{1,10})?[bcdfghjklmnpqrstvwxz2456789]{5}"))
      # Seconds since the newest sample; rates themselves look fresh for minutes.
      age: >-
        time() - max by (node, instance) (max_over_time(timestamp(
        node_schedstat_running_seconds_total{cpu="0",$selector})[5m:15s]))
      # The same by pod.
      podAge: >-
        time() - max by (namespace, pod) (max_over_time(timestamp(
        container_cpu_usage_seconds_total{pod!="",$selector})[2m:15s]))
      zero: 0  # an idle node
      full: 1  # as much demand as there are CPUs
      rateWindow: 1m  # range of the rates above; grows automatically, like staleAfter
      additive: true  # cores of pods add up, so moves can be calculated
    llc:  # last-level cache, by its misses: a busy node's cache is always occupied
      # Share of the loads that miss the cache. The event names are those of cAdvisor's --perf_events_config.
      node: >-
        sum by (node) (rate(container_perf_events_total{container!="",event="LLC-load-misses",$selector}[$rateWindow]))
        / on (node) sum by (node) (rate(container_perf_events_total{container!="",event="LLC-loads",$selector}[$rateWindow]))
      # The same by pod.
      pod: >-
        sum by (namespace, pod) (
        rate(container_perf_events_total{container!="",pod!="",event="LLC-load-misses",$selector}[$rateWindow]))
        / on (namespace, pod) sum by (namespace, pod) (
        rate(container_perf_events_total{container!="",pod!="",event="LLC-loads",$selector}[$rateWindow]))
      podPer: one  # a ratio, normalised by zero and full
      # Seconds since the newest sample.
      age: >-
        time() - max by (node) (max_over_time(timestamp(
        container_perf_events_total{container!="",event="LLC-loads",$selector})[5m:15s]))
      # The same by pod.
      podAge: >-
        time() - max by (namespace, pod) (max_over_time(timestamp(
        container_perf_events_total{container!="",pod!="",event="LLC-loads",$selector})[2m:15s]))
      zero: 0.1  # miss ratio of programs that have the cache to themselves; measure yours
      full: 0.6  # miss ratio of programs that compete for the cache; measure yours
      rateWindow: 1m  # range of the rates above; grows automatically, like staleAfter
      additive: false  # ratios do not add up
    memory-bandwidth:  # bandwidth of the busiest NUMA node
      # Bytes per second. The metric is a running total although it is declared a gauge, hence rate.
      node: >-
        max by (node) (sum by (node, node_id) (max by (node, node_id, namespace, pod, container) (
        rate(container_memory_bandwidth_bytes{container!="",$selector}[$rateWindow]))))
      # The same by pod, over all NUMA nodes.
      pod: >-
        sum by (namespace, pod) (max by (node_id, namespace, pod, container) (
        rate(container_memory_bandwidth_bytes{container!="",pod!="",$selector}[$rateWindow])))
      podPer: one  # bytes per second, normalised by zero and full
      # Seconds since the newest sample.
      age: >-
        time() - max by (node) (max_over_time(timestamp(
        container_memory_bandwidth_bytes{container!="",$selector})[5m:15s]))
      # The same by pod.
      podAge: >-
        time() - max by (namespace, pod) (max_over_time(timestamp(
        container_memory_bandwidth_bytes{container!="",pod!="",$selector})[2m:15s]))
      zero: 0  # an idle memory bus
      full: 80e9  # peak of one NUMA node in bytes per second: no metric reports it, so measure yours
      rateWindow: 1m  # range of the rates above; grows automatically, like staleAfter
      additive: true  # bandwidth of pods adds up
slos: []  # add your own; see docs/reference/policy.md
buoyancy:  # headroom is 1 minus the score of the busiest resource
  filterBelow: 0.1  # a node with less headroom takes no new pods
  descheduleBelow: 0  # pods move off a node with less headroom: demand exceeds capacity
  descheduleAfter: 3m  # thirteen evaluations in a row; grows automatically, like staleAfter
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
  consecutive: 3  # consecutive evaluations that must breach an SLO
  coolDown: {initial: 10m, factor: 2, max: 24h}  # per workload and node; grows while moves do not help
  onlyIfNodeBelow: 0.3  # a breach on a node with more headroom is not a placement problem
  maxBreachedShare: 50%  # nor is a breach by most replicas at once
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
