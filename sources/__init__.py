"""Clients and readers for the Kubernetes API, Prometheus, kubelets, metrics-server, policy files and snapshots.

They decode raw data into the values of `policies` and expose no third-party type or exception.

Read `kube/api.py` first: it is the interface through which Bayplan reaches Kubernetes.

* `signals/` reads a policy's measurements, through `prometheus/`, `kubelet/` or `metrics_server/`.
* `snapshots/` and `recordings/` save a cluster to a file, and read it back.
* `policy_file.py` reloads the policy, and `workers.py` runs worker processes.

Every background task runs under `supervise` in `runtime.py`. `crashes.py` decides when a task keeps failing, and
`liveness.py` then fails the liveness probe.
"""
