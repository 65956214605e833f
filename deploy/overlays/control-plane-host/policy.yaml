# Older preset. Moves pods only for load: the usage and pressure of CPU, memory and IO. It evicts a pod before the new
# one starts.
#
# Needs: a Prometheus that scrapes the kubelets' /metrics/cadvisor and node_exporter on every node; kernel 4.20 with PSI
# and cgroup v2; Kubernetes 1.34 (enables KubeletPSI by default). No other exporter, no recording rules.
apiVersion: bayplan.dev/v1alpha1  # the version of this format
kind: Policy  # the document type
scope:  # which pods Bayplan places and evicts
  namespaces:  # by namespace
    exclude: [kube-system, bayplan-system, monitoring]  # leave Bayplan's own dependencies alone
  podSelector: {}  # every pod of the other namespaces
  schedulerNames: [default-scheduler]  # the cluster's own scheduler asks the extender in this layout
signals:  # where values come from
  source: prometheus  # required for the queries below
  prometheus:  # how to reach it
    url: http://prometheus.monitoring:9090  # http, https or host:port
    timeout: 5s  # per query; a third of step
    # selector: cluster="prod-eu"  # selects this cluster's series, if Prometheus holds several clusters
  step: 15s  # time between evaluations, independent of the scrape interval
  staleAfter: 60s  # tolerates three lost scrapes; grows automatically if scrapes are over 15 s apart
  minCoverage: 80%  # with fewer fresh nodes, no pod is evicted for contention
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
      gate: 0.7  # pressure on an emptier node comes from the pods' own limits, not from neighbours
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
    memory:  # reclaim and swapping
      # PSI some: share of time in which at least one task waited for memory.
      node: >-
        max by (node, instance) (rate(node_pressure_memory_waiting_seconds_total{$selector}[$rateWindow])
        or label_replace(
        deriv(node_pressure_memory_waiting_seconds_total{$selector}[$rateWindow]), "of", "slope", "", ""))
      # Pressure does not add up over containers: the pod's own row (container="") or the largest, never the sum.
      pod: >-
        max by (namespace, pod) (rate(container_pressure_memory_waiting_seconds_total{pod!="",$selector}[$rateWindow])
        or label_replace(
        deriv(container_pressure_memory_waiting_seconds_total{pod!="",$selector}[$rateWindow]), "of", "slope", "", ""))
      podPer: one  # pressure is already a share
      # Seconds since the newest sample.
      age: >-
        time() - max by (node, instance) (max_over_time(timestamp(
        node_pressure_memory_waiting_seconds_total{$selector})[5m:15s]))
      # The same by pod.
      podAge: >-
        time() - max by (namespace, pod) (max_over_time(timestamp(
        container_pressure_memory_waiting_seconds_total{pod!="",$selector})[2m:15s]))
      zero: 0  # no task waits
      full: 1  # some task is always waiting
      rateWindow: 1m  # range of the rates above; grows automatically, like staleAfter
      additive: false  # pressures do not add up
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
