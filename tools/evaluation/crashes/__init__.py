"""Seeded runs that kill the descheduler at a random write while it surges, judged by `controlplane.judge`.

Services die at a write, lose its answer, or freeze until a successor has taken over. Meanwhile Deployments roll out,
scale, fail and are drained. `--swaps` adds swaps; other plans are not covered.

With `--swaps`, 100 seeds had no finding. Only 7 of their 110 swaps were completed, and 69 of 70 replacements were
scheduled on their reserved node.
"""
