"""What is left of a running plan when some of its steps fail."""

from collections.abc import Collection, Container, Iterable
from dataclasses import replace

from policies.plans.progress import progress
from policies.values.cluster import Cluster
from policies.values.plans import UNHELD, Plan, PlanEntry


def without_steps(plan: Plan, failed: Iterable[PlanEntry], *, evicted: Container[str]) -> Plan:
    """Return the plan without these steps, the entries that need their room, and the steps that only served those.

    A controller's pods are interchangeable, so its entries go together. `evicted` has the UIDs of the pods that left.
    """
    lost = list[PlanEntry]()
    more = list(failed)
    kept = plan.entries
    while more:
        lost += more
        gone = {entry.uid for entry in lost}
        controllers = {entry.controller for entry in lost} - {None}
        kept = tuple(entry for entry in kept if entry.uid not in gone)
        blocked = {entry.source for entry in lost if entry.uid not in evicted} - {None}
        unneeded = {entry.target for entry in lost} - {entry.target for entry in kept} - {None}
        more = [
            entry
            for entry in kept
            if entry.controller in controllers
            or entry.target in blocked
            or (entry.source in unneeded and entry.uid not in evicted)
        ]
    # A step may clear a topology domain rather than a node, which shows only when nothing is left to place.
    in_vain = all(entry.disrupts for entry in kept) and not all(entry.disrupts for entry in lost)
    return _only(plan, () if in_vain else kept)


def overtaken_steps(plan: Plan, now: Cluster, *, before: Cluster | None) -> list[PlanEntry]:
    """Return the steps that changes in the cluster would end even if their controller were the only one planned.

    Unreserved room is lost node by node, so there a pending pod is judged with all that would end with it.
    """
    if plan.trigger == UNHELD:
        placed = (entry for entry in plan.entries if not entry.disrupts)
        return [
            entry for entry in placed if progress(part_for(plan, entry.target), now, before=before).abort is not None
        ]
    own = (
        (step, [entry for entry in plan.entries if entry.controller == step.controller]) for step in plan.disruptions
    )
    return [step for step, entries in own if progress(_only(plan, entries), now, before=before).abort is not None]


def part_for(plan: Plan, node: str | None) -> Plan:
    """Return the part of a plan that stands or falls with the pending pods of one node.

    That is all of it if a step frees no such node, as it may clear a topology domain for any of them.
    """
    placed = [entry for entry in plan.entries if not entry.disrupts]
    if not {step.source for step in plan.disruptions} <= {entry.target for entry in placed}:
        return plan
    rest = without_steps(plan, (entry for entry in placed if entry.target == node), evicted=())
    others = {entry.uid for entry in rest.entries}
    return _only(plan, [entry for entry in plan.entries if entry.uid not in others])


def _only(plan: Plan, entries: Collection[PlanEntry]) -> Plan:
    controllers = {entry.controller for entry in entries}
    return replace(
        plan,
        entries=tuple(entries),
        quotas=tuple(quota for quota in plan.quotas if quota.controller in controllers),
        headcounts=tuple(headcount for headcount in plan.headcounts if headcount.controller in controllers),
    )
