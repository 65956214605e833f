"""Read the policy's signals from Prometheus, the kubelets or metrics-server.

The results are values with their ages, by node, pod or workload, which `policies.buoyancy` turns into scores.

Read `reader.py` first: it defines `SignalReader`. `factory.py` picks the reader for `signals.source`, so a new source
is added there.

* `prometheus/` reads from Prometheus, `objectives/` measures latency there, and `promql/` rewrites queries for both.
* `kubelet_reader.py` and `metrics_server_history.py` read the two sources that keep no history themselves. They keep
  one in memory, with the help of `sample_log.py`.
* `history.py` keeps each workload's last day, from which its expected use is computed.
"""
