"""`make demo-cluster`: Bayplan relieves an overloaded node and a slow service on a real control plane.

Only the load is synthetic, and the services get no input beyond the cluster, a policy and Prometheus.
"""
