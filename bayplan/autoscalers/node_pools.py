"""Checks Karpenter by its NodePools, which also show it under EKS Auto Mode and AKS' node auto-provisioning."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from bayplan.autoscalers.advice import LEAVE_OUT, OwnDrains, check_wait, closable_nodes
from bayplan.autoscalers.budgets import Blocked, find_blocked
from bayplan.findings import Finding, note, warning
from bayplan.installation.reader import InstallationReader, Raw
from policies.model.policy import Policy
from policies.values.formatting import format_duration, format_share
from policies.values.handover import NODE_POOL
from policies.values.pods import duration

_NODE_POOLS: Final = "/apis/karpenter.sh/v1/nodepools"
_BUILT_INTO_EKS: Final = frozenset({"general-purpose", "system"})


def inspect_node_pools(installation: InstallationReader) -> Iterator[Finding | OwnDrains]:
    """Yield what would keep each NodePool from removing a node in time, and whether it drains nodes by itself."""
    covered = {node.labels[NODE_POOL] for node in closable_nodes(installation) if NODE_POOL in node.labels}
    listed = (installation.find(_NODE_POOLS) or {}).get("items", ()) if covered else ()
    pools = {raw["metadata"]["name"]: raw["spec"] for raw in listed}
    for name in sorted(covered):
        if name in pools:
            yield from _check_pool(name, pools[name], installation)
        else:
            yield note(
                f"nodes name the NodePool {name}, but karpenter.sh/v1 does not list it",
                f"check that Karpenter 1.0 or newer runs, or {LEAVE_OUT}",
            )


def _check_pool(name: str, spec: Raw, installation: InstallationReader) -> Iterator[Finding | OwnDrains]:
    disruption = spec.get("disruption") or {}
    policy = installation.policy
    now = installation.clock.now()
    try:
        blocked = {
            reason: find_blocked(disruption.get("budgets") or (), reason, now=now)
            for reason in ("Empty", "Underutilized")
        }
    except ValueError:
        yield warning(
            f"a budget of the NodePool {name} has a schedule that cannot be read, so Karpenter may remove no node",
            "write it as five fields of a crontab",
        )
        return
    if why := _why_never_removed(spec, blocked["Empty"]):
        yield warning(
            f"Karpenter never removes an empty node of the NodePool {name}: {why}", f"change that, or {LEAVE_OUT}"
        )
        return
    wait = duration(disruption.get("consolidateAfter") or "") or 0.0
    yield from check_wait(f"Karpenter's NodePool {name}", wait, policy, setting="its consolidateAfter")
    yield from _check_schedules(name, "Empty", blocked["Empty"], policy)
    drains = _own_drains(name, disruption, blocked["Underutilized"])
    if drains.enabled and policy.plan.consolidation.last_pods == "leave":
        yield from _check_schedules(name, "Underutilized", blocked["Underutilized"], policy)
    if drains.enabled and _is_built_in(name, spec):
        drains = replace(drains, seen=f"{drains.seen}, and EKS Auto Mode lets nobody change it", switch=None)
    yield drains


def _why_never_removed(spec: Raw, empty: Blocked) -> str | None:
    if spec.get("replicas") is not None:
        return "it is static, with a fixed number of replicas"
    if (spec.get("disruption") or {}).get("consolidateAfter") == "Never":
        return "its consolidateAfter is Never"
    return "its budget for Empty is always 0" if empty.always else None


def _check_schedules(name: str, reason: str, blocked: Blocked, policy: Policy) -> Iterator[Finding]:
    if blocked.longest > policy.plan.consolidation.remove_within / 2:
        yield warning(
            f"by its schedule, the NodePool {name} has a budget of 0 for {reason} during {format_share(blocked.share)} "
            f"of the time, for up to {format_duration(blocked.longest)}: a node that is closed then may not go in time",
            f"give that budget `reasons` without {reason}, or {LEAVE_OUT}",
        )


def _own_drains(name: str, disruption: Raw, underutilized: Blocked) -> OwnDrains:
    switches = []
    if disruption.get("consolidationPolicy") == "WhenEmpty":
        switches.append("set its `consolidationPolicy: WhenEmptyOrUnderutilized`")
    if underutilized.always:
        switches.append("raise its budget for Underutilized above 0")
    if switches:
        seen = f"Karpenter removes only empty nodes of the NodePool {name}"
        return OwnDrains(enabled=False, seen=seen, switch=" and ".join(switches))
    switch = "set its `consolidationPolicy: WhenEmpty`, which gives up its cheaper replacements"
    return OwnDrains(enabled=True, seen=f"Karpenter packs the NodePool {name} too", switch=switch)


def _is_built_in(name: str, spec: Raw) -> bool:
    node_class = spec.get("template", {}).get("spec", {}).get("nodeClassRef", {})
    return name in _BUILT_INTO_EKS and node_class.get("group") == "eks.amazonaws.com"
