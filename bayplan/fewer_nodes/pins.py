"""Takes the override out of a pin's message if the pod would stay all the same, since an override may give up data."""

from dataclasses import replace

from bayplan.mobility.hold_reasons import describe_hold
from bayplan.mobility.ways_out import OVERRIDABLE, find_dead_end
from policies.eviction.context import EvictionContext
from policies.values.consolidation import Consolidation, Pin, Stay
from policies.values.evictions import Refusal


def without_futile_overrides(answer: Consolidation, context: EvictionContext) -> Consolidation:
    """Let each such pin name the refusal that nothing lifts. `context` is that of a plan."""
    rewording = _Rewording(context)
    return replace(answer, stays={node: rewording.of_stay(stay) for node, stay in answer.stays.items()})


class _Rewording:
    def __init__(self, context: EvictionContext) -> None:
        self._context = context
        self._can_be_freed: set[object] = set()

    def of_stay(self, stay: Stay) -> Stay:
        pins = tuple(map(self._of_pin, stay.pins))
        message = stay.message
        for before, after in zip(stay.pins[:1], pins, strict=False):  # the node's message quotes its first pin
            message = message.replace(before.message, after.message)
        return replace(stay, message=message, pins=pins)

    def _of_pin(self, pin: Pin) -> Pin:
        pod = self._context.cluster.pods.get(pin.uid)
        if pod is None or pin.check not in OVERRIDABLE:
            return pin
        # Trying changes takes time, so replicas that are alike share the answer.
        likeness = (pod.owner or pod.uid, pod.claims, pod.node_volumes, tuple(pod.annotations.items()))
        if likeness in self._can_be_freed:
            return pin
        dead_end = find_dead_end(pod, self._context)
        if dead_end is None or dead_end.check in OVERRIDABLE:
            self._can_be_freed.add(likeness)
            return pin
        reason, _ = describe_hold(Refusal(pin.check, pin.message), pod, self._context)
        return replace(pin, message=f"kept by {reason}, and no override would free it: {dead_end.message}")
