"""Lightweight stubs of the Kubernetes API and Prometheus.

Each runs in its own process, so that it shares only the CPUs with the service being measured.
"""
