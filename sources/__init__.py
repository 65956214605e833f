"""Clients and readers for the Kubernetes API, Prometheus, kubelets, metrics-server, policy files and snapshots.

They decode raw data into the values of `policies` and expose no third-party type or exception.
"""

from policies import _compat

_compat.install()
