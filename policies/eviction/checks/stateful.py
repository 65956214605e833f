"""Protects single replicas that keep state from being moved, or run twice. See docs/setup/which-pods-move.md."""

from collections.abc import Iterator
from typing import Final

from policies.eviction.context import EvictionContext
from policies.values.cluster import Cluster, Workload
from policies.values.evictions import Candidate, Refusal, Urgency
from policies.values.pods import MOVE_FOR_LOAD, Phase, Pod
from policies.values.surges import SURGE

DATA_STORE: Final = "data-store"


def check_data_store(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod is the only replica of a well-known data store, such as Redis.

    Bayplan looks at [the image's name](#data-stores), so a client that uses the image `postgres` counts too.

    What to do: If it may restart, as a cache may, annotate it with `bayplan.dev/move-for-load: "true"`.

    A fix of broken placement passes this check, but not `evicts-first`. An annotation on the pod takes precedence over
    the workload's.
    """
    pod = candidate.pod
    if not pod.data_store or pod.phase is Phase.PENDING:  # a store that has not started holds nothing yet
        return None
    workload = context.workload(candidate)
    if workload is None or not is_single(workload) or opts_in(MOVE_FOR_LOAD, pod, workload):
        return None  # `bare` or `rollout` refuses an unknown workload
    rule = context.policy.rules.get(candidate.rule)
    if rule is not None and rule.urgency is Urgency.REPAIR and context.section == "eviction":
        return None
    message = f'the only replica of {workload.ref} runs {pod.data_store}, and is not annotated {MOVE_FOR_LOAD}: "true"'
    return Refusal(DATA_STORE, message)


def why_store_runs_alone(pod: Pod, workload: Workload) -> str | None:
    """Return a message if a surge would split the clients of a data store's only replica between two copies."""
    may_run_twice = opts_in(SURGE, pod, workload) or opts_in(MOVE_FOR_LOAD, pod, workload)
    if not pod.data_store or not is_single(workload) or may_run_twice:
        return None
    return f'the only replica of {workload.ref} runs {pod.data_store}, and is not annotated {SURGE}: "true"'


def find_second_writer(pod: Pod, workload: Workload, cluster: Cluster) -> str | None:
    """Return a message if a surge would give a second writer to a volume of a workload that runs only one."""
    if not is_single(workload) or opts_in(SURGE, pod, workload):
        return None
    volume = next(written_volumes(pod, cluster), None)
    return volume and f'the only replica of {workload.ref} can write to {volume}, and is not annotated {SURGE}: "true"'


def written_volumes(pod: Pod, cluster: Cluster) -> Iterator[str]:
    """Describe the volumes that both a pod and its replacement could write to."""
    for name in pod.claims:
        claim = cluster.claims.get(f"{pod.namespace}/{name}")
        harmless = claim is not None and (pod.uid in claim.owners or claim.access_modes == {"ReadOnlyMany"})
        if not harmless and name not in pod.read_only_claims:
            yield f"PVC {name}"
    yield from (f"the network volume {name}" for name in pod.writable_shares)


def is_single(workload: Workload) -> bool:
    """Return whether a workload is not known to want several replicas."""
    return (workload.wanted or 0) <= 1


def opts_in(annotation: str, pod: Pod, workload: Workload | None) -> bool:
    """Return whether an annotation is `true` on a pod or, if the pod lacks it, on its workload."""
    return pod.annotations.get(annotation, workload.annotations.get(annotation) if workload else None) == "true"
