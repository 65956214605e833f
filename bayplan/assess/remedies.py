"""What the owner of one workload can change so that it may move. Where no change is safe, none is named."""

from collections.abc import Sequence
from functools import partial

from bayplan.assess.mobility import describe_hold
from policies.eviction.context import EvictionContext
from policies.eviction.obstacles import lasting_refusals
from policies.eviction.rails import pod as pod_rails
from policies.eviction.rails import storage
from policies.eviction.rails.order import Trait, rails_with
from policies.eviction.rails.workload import READY_FLOOR
from policies.eviction.remedies import LIFTED_BY_OPT_IN, condition_to_move, opt_in_command, opted_in, steps_to_surge
from policies.eviction.rules.registry import typical_candidate
from policies.plans.consolidation.last_pods import release_volumes
from policies.values.evictions import ObstacleKind, Refusal
from policies.values.pods import Pod, has_lasting_volume
from policies.values.state_signs import DATA_WORDS


def find_remedies(pod: Pod, refusals: Sequence[Refusal], context: EvictionContext) -> list[str | None]:
    """Return the change that lifts each refusal, or None where there is none."""
    return [_remedy(one, pod, context) for one in refusals]


def _remedy(refusal: Refusal, pod: Pod, context: EvictionContext) -> str | None:
    ref = context.cluster.workload_of.get(pod.uid)
    if ref is None or ref not in context.cluster.workloads:
        return None
    match refusal.rail:
        case rail if rail in LIFTED_BY_OPT_IN:
            return _opt_in(pod, context)
        case storage.LOCAL_STORAGE:
            return None if seems_to_keep_data(pod, context) else release_volumes(pod, ref)
        case pod_rails.VETOES:  # somebody has decided that
            return None
        case rail if rail in rails_with(Trait.LIFTED_BY_SURGE):
            return _remedy_for_gap(refusal, pod, context)
    return describe_hold(refusal, pod, context)[1]


def _opt_in(pod: Pod, context: EvictionContext) -> str | None:
    command = opt_in_command(pod, context.cluster)
    return command and f"{condition_to_move(pod)}, run `{command}`"


def _remedy_for_gap(refusal: Refusal, pod: Pod, context: EvictionContext) -> str | None:
    gateway = context.cluster.workloads[context.cluster.workload_of[pod.uid]].gateway
    if (pod.data_store or gateway) and _would_surge(pod, context):  # its annotation also lets it surge
        return _opt_in(pod, context)
    enable, probe = "set eviction.surge.enabled: true", "give it a readiness probe"
    if steps := steps_to_surge(context, partial(_would_surge, pod), enable=enable, probe=probe):
        return ", and ".join(steps)
    unprobed = refusal.no_surge is not None and refusal.no_surge.kind is ObstacleKind.NO_PROBE
    if refusal.rail == READY_FLOOR and unprobed:  # a probe has just been seen not to suffice
        return None
    return describe_hold(refusal, pod, context)[1]


def _would_surge(pod: Pod, context: EvictionContext) -> bool:
    return rails_with(Trait.LIFTED_BY_SURGE).isdisjoint(one.rail for one in lasting_refusals(opted_in(pod), context))


def seems_to_keep_data(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod's image, or the name or path of a volume that the policy protects, speaks of data."""
    kept = storage.kept_volumes(typical_candidate(pod, context), context)
    return bool(pod.data_store) or any(DATA_WORDS.search(one) for name in kept for one in (name, *kept[name]))


def loses_data(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod seems to keep data, and has no volume that its replacement would get."""
    return not has_lasting_volume(pod) and seems_to_keep_data(pod, context)
