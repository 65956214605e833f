"""A simulated Kubernetes cluster for tests, experiments and the demo. It runs in one process, on virtual time.

It runs the real extender and descheduler, which must not import this package.

Read `cluster.py` first. See docs/architecture.md.

* `kube/`, `scheduling/`, `controllers/` and `autoscaling/` stand in for Kubernetes.
* `loads.py` and `prometheus.py` produce the measurements, and `services.py` runs Bayplan.
* `scenarios/`, `replay/` and `trials/` try out policies. `story/` is the demo, and `traces/` plays workload traces.
* `estimate/` is a much faster model that runs no service.

It differs from a real cluster in these ways:

* Ties between nodes are broken at random. The real scheduler does so only with an extender's scores, and otherwise
  takes the first node that it examined.
* Scheduling attempts take no time, apart from the extender's `latency`. A pod is tried at most ten times per instant.
* Nodes are sampled only for the extender, 100 at a time.
* Nodes that are not Ready take no pods, as if already tainted. The pods of lost nodes are deleted without rate limits
  per zone.
* No task waits for IO or memory. A node that runs out of memory evicts a pod, and never hangs.
* Volumes are checked without storage capacity, and claims for pre-provisioned volumes stay unbound. Messages about
  volumes and `matchFields` differ in wording.
* Controllers follow kube-controller-manager in adoption, the order of scaling down, rollout strategies and
  `minReadySeconds`. Scaling during a rollout is not proportional, and quotas have no scopes.
* ImageLocality, shared devices, gang scheduling, multiple profiles and the scheduler's Events are not simulated.
"""
