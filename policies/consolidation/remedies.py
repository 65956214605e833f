"""Says what an operator would have to change so that a pod no longer pins its node."""

from collections.abc import Container, Iterator, Mapping
from dataclasses import replace
from typing import Final

from policies.consolidation.daemons import TOLERATE, pin_by_pdb
from policies.consolidation.immovable import goes_with_node
from policies.consolidation.last_pods import IGNORED_BY_DRAINS, NOT_DRAINED, find_drain_obstacles, release_volumes
from policies.consolidation.pins import PinFinder, as_candidate, can_wait_for
from policies.eviction.checks import order, storage
from policies.eviction.checks import pod as pod_checks
from policies.eviction.checks.surge import is_single_worker
from policies.eviction.checks.work import WORK_IN_PROGRESS
from policies.eviction.context import EvictionContext
from policies.eviction.remedies import (
    IF_TWO_MAY_RUN,
    LIFTED_BY_OPT_IN,
    condition_to_move,
    opt_in_command,
    opted_in,
    with_surge,
)
from policies.values.consolidation import Pin, Remedy
from policies.values.pods import DO_NOT_DISRUPT, Pod
from policies.values.surges import SURGE

_GRACE_SHARE: Final = 0.2  # of `removeWithin`; with longer ones, two plans in a row would miss the deadline


class Remedies:
    """Finds the narrowest changes that lift pins. The context comes from `under_consolidation`."""

    def __init__(self, context: EvictionContext) -> None:
        self._context = context
        self._finder = PinFinder(context, resting={})

    def of(self, pod: Pod) -> Remedy | None:
        """Return what lifts all lasting pins of a pod, or None if one of them has no safe remedy."""
        if goes_with_node(pod):
            return self._for_daemon(pod)
        found = [*self._finder.pins_of_move(pod)]
        # A busy worker may become idle, but its opt-in frees it at once.
        pins = {pin.check: pin for pin in found if pin.lasting or pin.check == WORK_IN_PROGRESS}
        if not all(pin.check in pins or can_wait_for(pin) for pin in found):  # it would stay for hours all the same
            return None
        drainable = not IGNORED_BY_DRAINS.isdisjoint(pins)
        grace = 0.0
        if pod.grace_seconds <= _GRACE_SHARE * self._context.policy.plan.consolidation.remove_within:
            grace = pod.grace_seconds if pins.pop(order.MAX_GRACE, None) else 0.0
        lines = self._for_move(pod, pins)
        if by_drain := None in lines and drainable:
            lines = [*self._for_drain(pod)]
            grace = 0.0
        if None in lines or not (lines or grace):
            return None
        return Remedy(changes=tuple(dict.fromkeys(filter(None, lines))), max_grace=grace, by_drain=by_drain)

    def _for_move(self, pod: Pod, pins: Mapping[str, Pin]) -> list[str | None]:
        others = {check: pin for check, pin in pins.items() if not _is_lifted_by_surge(pin)}
        lines = [line for pin in others.values() for line in self._for_pin(pin, pod, pins) or [None]]
        if len(others) == len(pins):
            return lines
        # An opt-in may also let it surge, or be evicted.
        return [*lines, *self._for_downtime(opted_in(pod) if LIFTED_BY_OPT_IN.intersection(others) else pod)]

    def _for_daemon(self, pod: Pod) -> Remedy | None:
        candidate = as_candidate(pod)
        ref = self._context.cluster.workload_of.get(pod.uid)
        veto = self._finder.veto_of_daemon(candidate)
        budget = pin_by_pdb(candidate, self._context)
        if pod.static or ref is None or not all(pin.lasting for pin in (veto, budget) if pin):
            return None
        changes = [f"if {ref} can do without it, remove the annotation {DO_NOT_DISRUPT}"] if veto else []
        if budget or not veto:  # with neither, other nodes use up its budget
            changes.append(f"let {ref} {TOLERATE}, or remove its PDB")
        return Remedy(changes=tuple(changes))

    def _for_drain(self, pod: Pod) -> Iterator[str | None]:
        if self._context.policy.plan.consolidation.last_pods == "pin":
            yield "set plan.consolidation.lastPods to leave, which concerns all protected and excluded namespaces"
        yield from (obstacle.remedy for obstacle in find_drain_obstacles(pod, self._context))
        pins = {pin.check: pin for pin in self._finder.pins_of_drain(pod) if pin.lasting and pin.check != NOT_DRAINED}
        for pin in pins.values():
            yield from [None] if _is_lifted_by_surge(pin) else self._for_pin(pin, pod, pins) or [None]

    def _for_pin(self, pin: Pin, pod: Pod, checks: Container[str]) -> list[str | None]:
        if (ref := self._context.cluster.workload_of.get(pod.uid)) is None:
            return []
        match pin.check:
            case pod_checks.SCOPE:
                return self._for_scope(pod)
            case check if check in LIFTED_BY_OPT_IN:
                return [self._opt_in(pod, checks)]
            case storage.LOCAL_STORAGE:
                return [release_volumes(pod, ref)]
            case pod_checks.VETOES:
                # Or the annotation returns with the next pod.
                vetoes = pod_checks.find_vetoes(as_candidate(pod), self._context, pod_as="its pod template")
                return [f"if {ref} can do without it, remove the {veto.message}" for veto in vetoes]
        return []

    def _opt_in(self, pod: Pod, checks: Container[str]) -> str | None:
        command = opt_in_command(pod, self._context.cluster)
        return command and f"{command}  # {condition_to_move(pod, checks, self._context)}"

    def _for_scope(self, pod: Pod) -> list[str | None]:
        as_if_listed = replace(self._context.scope, as_if_listed=True)
        if self._context.policy.acts_in(pod.namespace) or as_if_listed.exemption(pod):
            return []
        return [f"add {pod.namespace} to the list enforce"]

    def _for_downtime(self, pod: Pod) -> list[str | None]:
        """Return the changes that let a pod surge or, failing that, let it be evicted."""
        context = self._context
        if _has_no_downtime(pod, context):
            return []
        if (ref := context.cluster.workload_of.get(pod.uid)) is None:
            return [None]
        lines: list[str | None] = []
        surging = pod
        enabled = with_surge(context, enabled=True)
        if is_single_worker(as_candidate(pod), enabled):
            lines.append(f"{opt_in_command(pod, context.cluster, SURGE)}  # {IF_TWO_MAY_RUN}")
            surging = opted_in(pod, SURGE)
            if _has_no_downtime(surging, context):
                return lines
        if not context.policy.eviction.surge.enabled:
            lines.append("set eviction.surge.enabled to true")
        if _has_no_downtime(surging, enabled):
            return lines
        if _has_no_downtime(surging, with_surge(enabled, without_probe=True)):
            return [*lines, f"give {ref} a readiness probe"]
        return [self._opt_in(pod, ()) if _has_no_downtime(opted_in(pod), context) else None]


def _has_no_downtime(pod: Pod, context: EvictionContext) -> bool:
    pins = PinFinder(context, resting={}).pins_of_move(pod)
    return not any(pin.lasting and _is_lifted_by_surge(pin) for pin in pins)


def _is_lifted_by_surge(pin: Pin) -> bool:
    return order.Trait.LIFTED_BY_SURGE in order.CHECK_NAMED[pin.check].traits
