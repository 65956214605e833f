"""Lets the shipped preset evict the pods of a cluster that has no Services and cannot surge."""

from dataclasses import replace

from policies.values.pods import MOVE_FOR_LOAD


def opted_in(cluster):
    workloads = {ref: replace(one, annotations={MOVE_FOR_LOAD: "true"}) for ref, one in cluster.workloads.items()}
    return replace(cluster, workloads=workloads)
