# Chart values that measure nodes with only the series that GKE's package of cAdvisor metrics has.
# They adapt the queries of the preset recommended-v2, which the values of `bayplan assess` name. Pass them last:
#     -f values.yaml -f google-prometheus.yaml -f google-default-series.yaml
# CPU then counts as full at 85% usage, so an existing installation may move more pods.
# If you collect more series, leave this file out: `bayplan assess --cloud-auth` writes what suits them.
policy:
  signals:
    source: prometheus  # also if the earlier values name the kubelets or metrics-server
    resources:
      cpu:
        # Without node_exporter, a node's use is that of its pods.
        node: >-
          max by (node, instance)
          (rate(container_cpu_usage_seconds_total{id=~".*/kubepods(.slice)?",$selector}[$rateWindow]) or
          label_replace(deriv(container_cpu_usage_seconds_total{id=~".*/kubepods(.slice)?",$selector}[$rateWindow]), "of",
          "slope", "", "")) or sum by (node, instance) (max by (node, instance, namespace, pod) (
          rate(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow]) or label_replace(
          deriv(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow]), "of", "slope", "", "") or
          sum by (node, instance, namespace, pod) (max by (node, instance, namespace, pod, container) (
          rate(container_cpu_usage_seconds_total{container!="",container!="POD",pod!="",$selector}[$rateWindow])))))
        nodePer: allocatable
        age: >-
          time() - max by (node, instance)
          (max_over_time(timestamp(container_cpu_usage_seconds_total{$selector})[5m:15s]))
        pressure: off  # the nodes' CPU pressure is missing
        full: 0.85  # use alone never exceeds 1, so this much counts as full
      memory:
        available: off  # node_exporter's figures for the whole machine are missing
        cache: off  # the pods' page cache is missing, so only a rising working set moves a pod
        age: >-
          time() - max by (node, instance)
          (max_over_time(timestamp(container_memory_working_set_bytes{$selector})[5m:15s]))
      io: off  # the nodes' IO pressure is missing
