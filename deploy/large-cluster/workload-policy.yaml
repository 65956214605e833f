# The preset recommended-v2 on the series of workload-rules.yaml.
# Nodes are read directly: rules would cost more than the preset asks, and show late that a node is filling.
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: recommended-v2
signals:
  resources:
    cpu:
      workload: bayplan:workload_cpu:sum{$selector}
      history: bayplan:workload_cpu:avg{$selector}
