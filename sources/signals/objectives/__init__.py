"""Measures the latency of workloads whose objective is written in one line.

Read `latency.py` first. `histogram_search.py` finds each workload's histogram, and `latency_queries.py` writes the
queries. `latency_pacing.py` asks rarely about objectives that are met.
"""
