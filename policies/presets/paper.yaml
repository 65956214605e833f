# The papers' rules without most safety checks, for experiments. Not for a cluster that matters.
#
# Needs the hardware counters that deploy/recipes/hardware-counters.yaml describes. The protections that no policy can
# lift (system, DaemonSet, static and bare pods, PodDisruptionBudgets, vetoes, local volumes) still apply.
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
  calmStep: 0s  # every node is read at every step, and plans are not paced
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
slos: []  # the paper: 150 % of the p99 at the knee of the load, window 60s, evictBelow 0
buoyancy:  # headroom is 1 minus the score of the busiest resource
  filterBelow: 0.1  # the paper's threshold, found by experiment
  descheduleBelow: 0  # the paper's example
  descheduleAfter: 0s  # one evaluation is enough
  clearAbove: 0  # no hysteresis
  includeSlack: filter  # slack is part of the node's buoyancy everywhere
  maxRefusedNodes: 100%  # every infeasible node is refused
  maxHold: 5m  # the paper has no limit, so a pod could wait forever
eviction:  # without Bayplan's guards
  paused: false  # set to true to stop evictions during an incident
  limits: []  # the paper has none
  victimsPerNode: 110  # every pod that misses its objective goes; buoyancy itself picks only one
  minReadyReplicas: 0  # single replicas are evicted too
  minPodAge: 0s  # new pods are evicted too
  readyFor: 0s  # the next pod of a workload may go at once
  consecutive: 1  # the average over the window decides alone
  coolDown: {initial: 0s, factor: 1, max: 0s}  # no cool-down
  restAfter: 0  # a rule never backs off
  moveCost: {statefulSet: 1, claims: 1}  # all pods cost the same
  statefulSetsForLoad: always  # whoever owns them
  onlyIfNodeBelow: off  # an SLO breach counts even on an idle node
  maxBreachedShare: 100%  # and even if every replica breaches it
  fallBack: none  # only the heaviest pod; if it is protected, none
  destination: off  # evict without checking for a destination
  netGain: off  # whether or not the move helps
  placeholderRoom: false  # the paper has no placeholders
  maxUnusableNodes: 100%  # even during an upgrade or an outage
steering:  # where a replacement goes
  avoidSource: 0s  # anywhere, its old node included
  reserveDestination: false  # kube-scheduler and the extender choose the node
plan:  # joint decisions as in "A Kubernetes Scheduler Plugin for Cluster-Wide Placement Optimisation"
  trigger: periodic  # its first background mode; stable-queue and scheduling-failure are the others
  mode: enforce  # in the namespaces of `enforce`
  relief: false  # the paper does not consider load
  blocking: false  # its non-blocking mode
  repairs: 0  # an outdated plan is dropped
  blockFor: 11s  # with blocking: for the whole solve
  interval: 8s  # as in the paper
  stableFor: 8s  # as in the paper, for stable-queue
  timeLimit: 10s  # of one solve
  solver: released  # its Algorithm 8 with the errors of the released code; repaired: without them
  order: frozen  # a settled priority tier is not moved for a lower one
  evictForCount: true  # pods may be evicted to place more pods of the same priority
  forNegativePriority: true  # every pending pod counts
  price: any  # moves cost nothing
  maxDisruptions: 500  # the maximum: the paper has no limit
  maxGrace: 1h  # it waits for every pod
  waitForSlowPods: 0s  # maxGrace alone decides
  waitForJobs: 0s  # no Job's pod moves
  waitForAutoscaler: 0s  # the paper has no autoscaler
  hold: all  # every pod outside the plan waits until it is over
  maxHeld: 100000  # all of them
  beforePreemption: 0s  # DefaultPreemption goes first
  realiseWithin: 4s  # as in the paper
  nominate: false  # as in its background modes
  eviction:  # without Bayplan's guards
    limits: []  # the paper has none
    victimsPerWorkload: any  # the paper has no limits
    minReadyReplicas: 0  # single replicas move too
    minPodAge: 0s  # new pods too
    coolDown: {initial: 0s, factor: 1, max: 0s}  # no cool-down
