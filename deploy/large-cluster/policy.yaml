# The preset recommended on the series of recording-rules.yaml. They mean something else under other presets.
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: recommended
signals:
  staleAfter: 2m  # the rules' interval and the time that they take add to a sample's age
  resources:
    cpu:
      node: bayplan:node_cpu:ratio{$selector}
      age: time() - bayplan:node_cpu:timestamp{$selector}
      workload: bayplan:workload_cpu:sum{$selector}
      history: bayplan:workload_cpu:avg{$selector}
    memory:
      node: bayplan:node_memory:bytes{$selector}
      age: time() - bayplan:node_memory:timestamp{$selector}
      cache: bayplan:node_cache:bytes{$selector}
    io:
      node: bayplan:node_io:ratio{$selector}
      age: time() - bayplan:node_io:timestamp{$selector}
