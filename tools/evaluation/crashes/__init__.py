"""Seeded runs that kill the descheduler at a random write while it surges, judged by `controlplane.judge`.

Services die at a write, lose its answer, or freeze until a successor has taken over. Meanwhile Deployments roll out,
scale, fail and are drained. `--relief` adds plans in which pods trade places. No others are covered.
"""
