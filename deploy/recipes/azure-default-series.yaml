# Chart values that measure nodes with only the series that Azure's minimal ingestion profile keeps.
# They adapt the queries of the preset recommended-v2, which the values of `bayplan assess` name. Pass them last:
#     -f values.yaml -f azure-prometheus.yaml -f azure-default-series.yaml
# CPU then counts as full at 85% usage, so an existing installation may move more pods.
# If you collect more series, leave this file out: `bayplan assess --cloud-auth` writes what suits them.
policy:
  signals:
    source: prometheus  # also if the earlier values name the kubelets or metrics-server
    resources:
      cpu:
        pressure: off  # the nodes' CPU pressure is missing
        full: 0.85  # use alone never exceeds 1, so this much counts as full
      memory:
        available: off  # node_exporter's figures for the whole machine are missing
        cache: off  # the pods' page cache is missing, so only a rising working set moves a pod
        age: >-
          time() - max by (node, instance)
          (max_over_time(timestamp(container_memory_working_set_bytes{$selector})[5m:15s]))
      io: off  # the nodes' IO pressure is missing
