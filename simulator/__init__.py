"""A simulated Kubernetes cluster for tests, experiments and the demo. It runs in one process, on virtual time.

It runs the real extender and descheduler, which must not import this package.
"""

from policies import _compat

_compat.install()
