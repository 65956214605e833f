"""`make demo-cluster`: Bayplan relieves a hot node and a slow service on a real control plane.

Only the load is synthetic, and the services get no input beyond the cluster, a policy and Prometheus.
"""
