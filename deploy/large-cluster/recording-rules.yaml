# The costly queries of the preset recommended, computed once for all replicas. See docs/reference/older-settings.md.
# A timestamp is recorded only after its value, so a value never looks fresher than it is.
# Use them from about 1,000 nodes, or from 500 if Prometheus has only two slow cores.
# - The nodes' values are up to a minute old, and turn stale if the rules stop. If a rule for nodes fails, all moves for
#   load stop. If the rule for page cache fails, they stop for five minutes; after that, cache counts as used memory.
# - If you lengthen the range of 1m, write it into each resource's rateWindow too. Add what it has grown by to
#   buoyancy.descheduleAfter and signals.staleAfter, which makes 6m and 5m for scrapes every minute.
# - A rule must see the result of the one before it. vmalert does not promise that, and would record no timestamps.
# - Azure rejects these rules, because their interval is under a minute.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: bayplan-signals
  namespace: bayplan-system
spec:
  groups:
  - name: bayplan-cpu
    interval: 30s
    rules:
    - record: bayplan:node_cpu:ratio
      expr: >-
        1 - max by (node, instance) (
        avg by (node, instance) (sum without (mode) (
        rate(node_cpu_seconds_total{mode=~"idle|iowait"}[1m])))
        or label_replace(avg by (node, instance) (sum without (mode) (
        deriv(node_cpu_seconds_total{mode=~"idle|iowait"}[1m]))), "of", "slope", "", ""))
    - record: bayplan:node_cpu:timestamp
      expr: >-
        min by (node, instance) (
        label_replace(max by (node, instance) (max_over_time(timestamp(
        node_cpu_seconds_total{cpu="0",mode="idle"})[5m:15s])), "of", "use", "", "")
        or label_replace(max by (node, instance) (max_over_time(timestamp(
        node_pressure_cpu_waiting_seconds_total)[5m:15s])), "of", "pressure", "", ""))
        and on () (timestamp(bayplan:node_cpu:ratio) == time())
  - name: bayplan-memory
    interval: 30s
    rules:
    - record: bayplan:node_memory:bytes
      expr: >-
        max by (node, instance) (last_over_time(
        container_memory_working_set_bytes{id=~".*/kubepods(.slice)?"}[1m]))
        or sum by (node, instance) (max by (node, instance, namespace, pod) (last_over_time(
        container_memory_working_set_bytes{container="",pod!=""}[1m]))
        or sum by (node, instance, namespace, pod) (max by (node, instance, namespace, pod, container) (last_over_time(
        container_memory_working_set_bytes{container!="",container!="POD",pod!=""}[1m]))))
    - record: bayplan:node_cache:bytes  # subtracted from the above, so it must be of the same moment
      expr: >-
        max by (node, instance) (last_over_time(
        container_memory_total_active_file_bytes{id=~".*/kubepods(.slice)?"}[1m]))
        or sum by (node, instance) (max by (node, instance, namespace, pod) (last_over_time(
        container_memory_total_active_file_bytes{container="",pod!=""}[1m]))
        or sum by (node, instance, namespace, pod) (max by (node, instance, namespace, pod, container) (last_over_time(
        container_memory_total_active_file_bytes{container!="",container!="POD",pod!=""}[1m]))))
    - record: bayplan:node_memory:timestamp
      expr: >-
        max by (node, instance) (max_over_time(timestamp(machine_memory_bytes)[5m:15s]))
        and on () (timestamp(bayplan:node_memory:bytes) == time())
        unless on () (max(timestamp(bayplan:node_cache:bytes)) < time())
  - name: bayplan-io
    interval: 30s
    rules:
    - record: bayplan:node_io:ratio
      expr: >-
        min by (node, instance) (max without (of) (rate(node_pressure_io_waiting_seconds_total[1m])
        or label_replace(
        deriv(node_pressure_io_waiting_seconds_total[1m]), "of", "slope", "", ""))
        or label_replace(sum without (device) (
        rate(node_disk_io_time_seconds_total[1m])), "of", "disks", "", ""))
    - record: bayplan:node_io:timestamp
      expr: >-
        max by (node, instance) (max_over_time(timestamp(
        node_pressure_io_waiting_seconds_total)[5m:15s]))
        and on () (timestamp(bayplan:node_io:ratio) == time())
  - name: bayplan-workloads
    interval: 1m
    rules:
    - record: bayplan:workload_cpu:sum
      expr: >-
        sum by (namespace, workload) (label_replace(label_replace(
        max by (namespace, pod) (
        rate(container_cpu_usage_seconds_total{container="",pod!=""}[1m])
        or sum by (namespace, pod) (max by (namespace, pod, container) (
        rate(container_cpu_usage_seconds_total{container!="",container!="POD",pod!=""}[1m])))),
        "workload", "$1", "pod", "(.+)"), "workload", "$1$2", "pod",
        "(.+?)(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|[0-9]{1,5})|(.{47,58}?)(?:-[bcdfghjklmnpqrstvwxz2456789]{1,10})?[bcdfghjklmnpqrstvwxz2456789]{5}"))
  - name: bayplan-history
    interval: 4m  # read every five minutes, which is also how far Prometheus looks back for a sample
    rules:
    - record: bayplan:workload_cpu:avg
      expr: >-
        avg by (namespace, workload) (label_replace(label_replace(
        max by (namespace, pod) (
        rate(container_cpu_usage_seconds_total{container="",pod!=""}[1m])
        or sum by (namespace, pod) (max by (namespace, pod, container) (
        rate(container_cpu_usage_seconds_total{container!="",container!="POD",pod!=""}[1m])))),
        "workload", "$1", "pod", "(.+)"), "workload", "$1$2", "pod",
        "(.+?)(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|[0-9]{1,5})|(.{47,58}?)(?:-[bcdfghjklmnpqrstvwxz2456789]{1,10})?[bcdfghjklmnpqrstvwxz2456789]{5}"))
