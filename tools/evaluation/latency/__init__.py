"""Latency of real servers on real nodes, beside neighbours that follow a recorded trace."""
