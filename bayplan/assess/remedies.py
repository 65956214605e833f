"""What the owner of one workload can change so that it may move. Where no change is safe, none is named."""

import re
import shlex
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from bayplan.assess.mobility import describe_hold
from policies.eviction.context import EvictionContext
from policies.eviction.obstacles import lasting_refusals
from policies.eviction.rails import pod as pod_rails
from policies.eviction.rails import state, storage
from policies.eviction.rails import workload as workload_rails
from policies.eviction.rails.order import Trait, rails_with
from policies.eviction.rails.workload import READY_FLOOR
from policies.eviction.rules.registry import typical_candidate
from policies.plans.consolidation.last_pods import release_volumes
from policies.plans.consolidation.remedies import condition_to_move, opted_in
from policies.values.evictions import ObstacleKind, Refusal
from policies.values.pods import MOVE_FOR_LOAD, Pod, has_lasting_volume

_DATA_WORDS: Final = re.compile(
    r"(?<![a-z])(\w*data|db|database|storage|uploads?|backups?|wal)(?![a-z])|^/var/(lib/|www|\w+_home)"
)


def find_remedies(pod: Pod, refusals: Sequence[Refusal], context: EvictionContext) -> list[str | None]:
    """Return the change that lifts each refusal, or None where there is none."""
    return [_remedy(one, pod, context) for one in refusals]


def _remedy(refusal: Refusal, pod: Pod, context: EvictionContext) -> str | None:
    ref = context.cluster.workload_of.get(pod.uid)
    if ref is None or (workload := context.cluster.workloads.get(ref)) is None:
        return None
    match refusal.rail:
        case storage.STATEFUL_SET | state.DATA_STORE | workload_rails.GATEWAY:
            declined = MOVE_FOR_LOAD in {*pod.annotations, *workload.annotations}
            words = "kubectl", "-n", ref.namespace, "annotate", ref.kind.lower(), ref.name, f"{MOVE_FOR_LOAD}=true"
            return None if declined else f"{condition_to_move(pod)}, run `{shlex.join(words)}`"
        case storage.LOCAL_STORAGE:
            return None if seems_to_keep_data(pod, context) else release_volumes(pod, ref)
        case pod_rails.VETOES:  # somebody has decided that
            return None
        case rail if rail in rails_with(Trait.LIFTED_BY_SURGE):
            return _remedy_for_gap(refusal, pod, context)
    return describe_hold(refusal, pod, context)[1]


def _remedy_for_gap(refusal: Refusal, pod: Pod, context: EvictionContext) -> str | None:
    gateway = context.cluster.workloads[context.cluster.workload_of[pod.uid]].gateway
    if (pod.data_store or gateway) and _would_surge(pod, context):  # its annotation also lets it surge
        return _remedy(replace(refusal, rail=state.DATA_STORE), pod, context)
    enabled = context.policy.eviction.surge.enabled
    enable = [] if enabled else ["set eviction.surge.enabled: true"]
    if not enabled and _would_surge(pod, with_surge(context, enabled=True)):
        return enable[0]
    if _would_surge(pod, with_surge(context, enabled=True, without_probe=True)):
        return ", and ".join([*enable, "give it a readiness probe"])
    unprobed = refusal.no_surge is not None and refusal.no_surge.kind is ObstacleKind.NO_PROBE
    if refusal.rail == READY_FLOOR and unprobed:  # a probe has just been seen not to suffice
        return None
    return describe_hold(refusal, pod, context)[1]


def _would_surge(pod: Pod, context: EvictionContext) -> bool:
    return rails_with(Trait.LIFTED_BY_SURGE).isdisjoint(one.rail for one in lasting_refusals(opted_in(pod), context))


def with_surge(context: EvictionContext, **settings: bool) -> EvictionContext:
    """Return the context with some fields of `eviction.surge` changed."""
    policy = context.policy
    eviction = policy.eviction.model_copy(update={"surge": policy.eviction.surge.model_copy(update=settings)})
    return replace(context, policy=policy.model_copy(update={"eviction": eviction}))


def seems_to_keep_data(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod's image, or the name or path of a volume that the policy protects, speaks of data."""
    kept = storage.kept_volumes(typical_candidate(pod, context), context)
    return bool(pod.data_store) or any(_DATA_WORDS.search(one) for name in kept for one in (name, *kept[name]))


def loses_data(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod seems to keep data, and has no volume that its replacement would get."""
    return not has_lasting_volume(pod) and seems_to_keep_data(pod, context)
