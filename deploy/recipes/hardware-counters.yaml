# Chart values that also measure the last-level cache and memory bandwidth, on top of the preset recommended-v2.
# Pass them last: -f values.yaml -f hardware-counters.yaml
#
# They need:
# - hardware counters, which virtual machines often lack, and resctrl mounted on every node;
# - cAdvisor as a DaemonSet of its own, since the kubelet's has none of these series. It must be built with libpfm, and
#   started with the metric set resctrl and with --perf_events_config;
# - a Prometheus that relabels its series, so that they carry `namespace`, `pod`, `container` and `node`.
# The queries are tested only with made-up samples, so measure `zero` and `full` on your hardware before you enforce.
policy:
  signals:
    source: prometheus  # also if the earlier values name the kubelets or metrics-server
    resources:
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
        # The same by workload, whose name is the pod's without the generated suffixes. It tells heavy pods from light.
        workload: >-
          sum by (namespace, workload) (label_replace(label_replace(
          max by (node_id, namespace, pod, container) (
          rate(container_memory_bandwidth_bytes{container!="",pod!="",$selector}[$rateWindow])),
          "workload", "$1", "pod", "(.+)"), "workload", "$1$2", "pod",
          "(.+?)(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|[0-9]{1,5})|(.{47,58}?)(?:-[bcdfghjklmnpqrstvwxz2456789]{1,10})?[bcdfghjklmnpqrstvwxz2456789]{5}"))
        # Seconds since the newest sample.
        age: >-
          time() - max by (node) (max_over_time(timestamp(
          container_memory_bandwidth_bytes{container!="",$selector})[5m:15s]))
        # The same by pod.
        podAge: >-
          time() - max by (namespace, pod) (max_over_time(timestamp(
          container_memory_bandwidth_bytes{container!="",pod!="",$selector})[2m:15s]))
        zero: 0  # an idle memory bus
        full: 80000000000  # peak of one NUMA node in bytes per second: no metric reports it, so measure yours
        rateWindow: 1m  # range of the rates above; grows automatically, like staleAfter
        additive: true  # bandwidth of pods adds up
