# For workload-policy.yaml: the use of workloads, computed once for all replicas. See docs/setup/large-clusters.md.
# No interval is under a minute, as Azure requires.
# - The range of 1m suits scrapes every 15 s. For rarer scrapes, write four times their interval there.
# - The rules add up whatever their selectors match, and drop the label of the cluster. If Prometheus stores several
#   clusters, add your matcher to every selector, and give each rule that label under `labels`.
# - Alert on prometheus_rule_evaluation_failures_total.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: bayplan-signals
  namespace: bayplan-system
spec:
  groups:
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
