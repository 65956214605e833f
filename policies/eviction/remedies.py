"""The changes that let a pod move, as far as they are the same for single moves and for consolidation."""

import shlex
from collections.abc import Container, Iterable
from dataclasses import replace
from typing import Final

from policies.eviction.checks.evicts_first import EVICTS_FIRST
from policies.eviction.checks.node_traffic import NODE_TRAFFIC
from policies.eviction.checks.stateful import DATA_STORE
from policies.eviction.checks.storage import LOCAL_STATE, STATEFUL_SET
from policies.eviction.checks.versions import FLOATING_TAG
from policies.eviction.checks.work import WORK_IN_PROGRESS
from policies.eviction.checks.work_in_progress import may_be_worker
from policies.eviction.checks.workload import GATEWAY
from policies.eviction.context import EvictionContext
from policies.values.cluster import Cluster
from policies.values.pods import MOVE_FOR_LOAD, Pod, has_lasting_volume

LIFTED_BY_OPT_IN: Final = frozenset(
    {STATEFUL_SET, DATA_STORE, LOCAL_STATE, GATEWAY, WORK_IN_PROGRESS, EVICTS_FIRST, FLOATING_TAG, NODE_TRAFFIC}
)
IF_TWO_MAY_RUN: Final = "if two copies may run"
_CONDITIONS: Final = {
    FLOATING_TAG: "its version may change",
    NODE_TRAFFIC: "connections may be lost",
    LOCAL_STATE: "its files may be lost",
}


def opt_in_command(pod: Pod, cluster: Cluster, annotation: str = MOVE_FOR_LOAD) -> str | None:
    """Return the command that opts a pod's workload in, or None if its owner has decided already."""
    ref = cluster.workload_of[pod.uid]
    workload = cluster.workloads.get(ref)
    if annotation in {*pod.annotations, *(workload.annotations if workload else ())}:
        return None
    return shlex.join(("kubectl", "-n", ref.namespace, "annotate", ref.kind.lower(), ref.name, f"{annotation}=true"))


def opted_in(pod: Pod, annotation: str = MOVE_FOR_LOAD) -> Pod:
    return replace(pod, annotations={annotation: "true", **pod.annotations})


def with_namespaces_opted_in(context: EvictionContext, names: Iterable[str]) -> EvictionContext:
    """Return the context as it will be once these namespaces have opted in, unless their owners have decided."""
    known = context.cluster.namespace_annotations
    changed = {name: {MOVE_FOR_LOAD: "true", **known.get(name, {})} for name in names}
    return replace(context, cluster=replace(context.cluster, namespace_annotations={**known, **changed}))


def condition_to_move(pod: Pod, checks: Container[str], context: EvictionContext) -> str:
    """Say what a pod's owner must agree to. One annotation lifts all of these safety checks at once."""
    conditions = [condition for check, condition in _CONDITIONS.items() if check in checks]
    if pod.data_store:
        conditions.insert(0, "it may restart" if has_lasting_volume(pod) else "its data may be lost")
    elif may_be_worker(pod, context.cluster, context.policy):
        conditions.insert(0, "its work may be interrupted")
    return f"if {' and '.join(conditions) or 'it may restart'}"


def with_surge(context: EvictionContext, **settings: bool) -> EvictionContext:
    """Return the context with some fields of `eviction.surge` changed."""
    policy = context.policy
    eviction = policy.eviction.model_copy(update={"surge": policy.eviction.surge.model_copy(update=settings)})
    return replace(context, policy=policy.model_copy(update={"eviction": eviction}))
