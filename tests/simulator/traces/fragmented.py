"""A trace whose free room is split between two nodes."""

from simulator.traces.files import TraceWorkload, WorkloadTrace


def fragmented(**batch):
    """Return two nodes with 400m each; 700m more are wanted from second 10 to 50 of 60."""
    web = TraceWorkload(name="web", arrival=0, departure=90, replicas=2, milli_cpu=400, memory_bytes=0)
    fields = {"name": "batch", "arrival": 10, "departure": 50, "milli_cpu": 700, "memory_bytes": 0} | batch
    return WorkloadTrace(kind="Trace", seconds=60, nodes=2, workloads=(web, TraceWorkload(**fields)))
