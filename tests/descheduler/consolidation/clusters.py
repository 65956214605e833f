"""Small clusters for tests of consolidation, written as the workloads on each node."""

import threading
from collections import Counter
from dataclasses import replace

from descheduler.consolidation.recheck import check_moves
from descheduler.consolidation.search import find_consolidation
from descheduler.consolidation.survey import ConsolidationInput
from descheduler.plans.measurements import NOTHING_MEASURED
from policies.eviction.context import EvictionContext
from policies.values.cluster import Pdb, WorkloadRef
from policies.values.handover import NODE_POOL
from policies.values.pods import Owner, PodTerm
from policies.values.resources import LabelSelector, Operator, Requirement
from policies.values.surges import Strategy
from tests.builders import make_cluster, make_node, make_pod, make_workload
from tests.descheduler.builders import make_policy

HOST = "kubernetes.io/hostname"
ZONE = "topology.kubernetes.io/zone"
# Four nodes of four cores, each a quarter requested.
QUARTER_FULL = {"n1": "web api", "n2": "web db", "n3": "web api", "n4": "api db"}
DAEMON = Owner("DaemonSet", "logs", "uid-logs")
ANY_POD = {"eviction": {"minReadyReplicas": 0}}


def selector(workload):
    return LabelSelector((Requirement("app", Operator.IN, (workload,)),))


def term(key, workload):
    return PodTerm(key, selector(workload), frozenset({"default"}))


def cluster_of(layout=QUARTER_FULL, *, nodes=None, pods=None, more=(), **changes):
    """Return a cluster with a DaemonSet. `nodes` changes nodes by name, and `pods` changes pods by workload or name.

    A workload's pods are named `web-0`, `web-1` and so on, and request 450m.
    """
    nodes, pods, replicas, made = nodes or {}, pods or {}, Counter(), [*more]
    for node, workloads in layout.items():
        made.append(make_pod(f"logs-{node}", node=node, workload="logs", owner=DAEMON, **pods.get("logs", {})))
        for workload in workloads.split():
            name = f"{workload}-{replicas[workload]}"
            replicas[workload] += 1
            own = {"cpu": 450, **pods.get(workload, {}), **pods.get(name, {})}
            made.append(make_pod(name, node=node, workload=workload, **own))
    workloads = [make_workload(name, wanted=count, strategy=Strategy()) for name, count in replicas.items()]
    cluster = make_cluster([make_node(name, **dict(nodes.get(name, {}))) for name in layout], made, workloads)
    return replace(cluster, **changes)


def under_karpenter(*pdbs, **daemon):
    """Return the usual cluster on Karpenter's nodes, with these PDBs for its DaemonSet."""
    budgets = [Pdb(namespace="default", name=f"b{at}", selector=selector("logs"), **one) for at, one in enumerate(pdbs)]
    nodes = {name: {"labels": {NODE_POOL: "general"}} for name in QUARTER_FULL}
    cluster = cluster_of(nodes=nodes, pods={"logs": daemon}, pdbs=tuple(budgets))
    refs = {f"uid-logs-{name}": WorkloadRef("DaemonSet", "default", "logs") for name in nodes}
    return replace(cluster, workload_of={**cluster.workload_of, **refs})


def context_of(cluster, *, records=(), enforce=("*",), consolidation=None, plan=None, **sections):
    policy = make_policy(enforce=enforce, plan={**(plan or {}), "consolidation": consolidation or {}}, **sections)
    return EvictionContext(cluster=cluster, policy=policy, observing=False, records=records)


def find(cluster, *, ask=None, measured=NOTHING_MEASURED, **settings):
    """Return the answer for a cluster, after checking that it is whole and passes the check on fresh state."""
    context = context_of(cluster, **settings)
    question = ConsolidationInput(context=context, time_limit=20.0, measured=measured, **(ask or {}))
    answer = find_consolidation(question, threading.Event())
    assert not answer.failure
    assert sorted([*answer.names, *answer.stays]) == sorted(cluster.nodes)
    if answer.by_load or not context.policy.signals.resources:
        assert check_moves(context, answer.moves, answer.names, measured=measured) is None
    return answer


def nodes_after(answer, cluster, workload):
    """Return the node of each replica of a workload after the moves, sorted."""
    targets = {move.uid: move.target for move in answer.moves}
    pods = (pod for pod in cluster.pods.values() if pod.labels.get("app") == workload)
    return sorted(targets.get(pod.uid, pod.node) for pod in pods)


def pins_of(answer, node):
    return [(pin.pod.removeprefix("default/"), pin.check, pin.lasting) for pin in answer.stays[node].pins]
