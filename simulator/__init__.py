"""A simulated Kubernetes cluster for tests, experiments and the demo. It runs in one process, on virtual time.

It runs the real extender and descheduler, which must not import this package.

Read `cluster.py` first. See docs/design/simulator.md.

* `kube/`, `scheduling/`, `controllers/` and `autoscaling/` stand in for Kubernetes.
* `loads.py` and `prometheus.py` produce the measurements, and `services.py` runs Bayplan.
* `scenarios/`, `replay/` and `trials/` try out policies. `story/` is the demo, and `traces/` plays workload traces.
* `estimate/` is a much faster model that runs no service.
"""

from policies import _compat

_compat.install()
