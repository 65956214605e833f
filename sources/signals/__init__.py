"""Read the policy's signals from Prometheus, the kubelets or metrics-server.

The results are values with their ages, by node, pod or workload, which `policies.buoyancy` turns into scores.
"""
