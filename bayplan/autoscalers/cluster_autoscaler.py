"""Checks that Cluster Autoscaler, your own or your provider's, removes the nodes that are not Karpenter's."""

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Final

from bayplan.autoscalers.advice import LEAVE_OUT, PIN, OwnDrains, check_wait, closable_nodes
from bayplan.autoscalers.finding import DeployedAutoscaler, find_deployed, has_live_status
from bayplan.cluster.providers import find_provider
from bayplan.findings import Finding, note, warning
from bayplan.helm import write_value
from bayplan.installation.reader import InstallationReader
from policies.consolidation.last_pods import DEFAULT_THRESHOLD, LONGEST_GRACE
from policies.values.cluster import Cluster, Node
from policies.values.formatting import first_and_count, format_share
from policies.values.handover import NODE_POOL
from policies.values.pods import duration, live_pods
from policies.values.resources import CPU, MEMORY
from policies.values.workload_kinds import DAEMON_SET, traits_of

_THRESHOLD: Final = "scale-down-utilization-threshold"
_UNNEEDED: Final = "scale-down-unneeded-time"
_GRACE: Final = "max-graceful-termination-sec"
_NEARLY_EMPTY: Final = 0.15  # of a node, beside its DaemonSets; arbitrary
_DEFAULT_WAIT: Final = 600.0
_FALSE: Final = frozenset({"false", "f", "0"})
_LOW: Final = "to just above your DaemonSets' share of a node"
PROVIDER_SWITCHES: Final = {
    "GKE": None,  # it offers two profiles, and both drain
    "AKS": f"lower the threshold {_LOW}, with `az aks update --cluster-autoscaler-profile {_THRESHOLD}=SHARE`",
}


def inspect_cluster_autoscaler(installation: InstallationReader) -> Iterator[Finding | OwnDrains]:
    """Yield what would keep it from removing a node in time, and whether it drains nodes by itself."""
    nodes = its_nodes(installation)
    deployed = find_deployed(installation)
    for autoscaler in deployed:
        yield from _check_deployed(autoscaler, nodes, installation)
    if nodes and not deployed and has_live_status(installation):
        yield from _check_managed(provider_of(installation), installation)


def its_nodes(installation: InstallationReader) -> list[Node]:
    """Return the nodes that consolidation may close, and that are not Karpenter's."""
    return [node for node in closable_nodes(installation) if NODE_POOL not in node.labels]


def provider_of(installation: InstallationReader) -> str:
    """Name the service that manages the control plane, or return an empty string."""
    return find_provider(installation.cluster(), installation.server_version) or ""


def _check_managed(provider: str, installation: InstallationReader) -> Iterator[Finding | OwnDrains]:
    who = (
        f"{provider}'s managed Cluster Autoscaler" if provider in PROVIDER_SWITCHES else "a managed Cluster Autoscaler"
    )
    switch = PROVIDER_SWITCHES.get(provider, f"if your provider allows it, lower {_THRESHOLD} {_LOW}")
    caveat = (
        "and has no setting against that" if switch is None else "unless you changed its settings, which cannot be read"
    )
    yield from check_wait(f"at its defaults, {who}", _DEFAULT_WAIT, installation.policy, setting=None)
    yield OwnDrains(enabled=True, seen=f"{who} drains nodes by itself, {caveat}", switch=switch)


def _check_deployed(
    found: DeployedAutoscaler, nodes: Sequence[Node], installation: InstallationReader
) -> Iterator[Finding | OwnDrains]:
    name = found.name
    flags = found.flags
    if flags.get("scale-down-enabled", "").lower() in _FALSE:
        if nodes:
            yield warning(
                f"{name} never removes a node: it has --scale-down-enabled=false", f"remove that flag, or {LEAVE_OUT}"
            )
        return
    if "$" in flags.get(_UNNEEDED, ""):
        yield note(
            f"the --{_UNNEEDED} of {name} cannot be read",
            "check that it is at most half of plan.consolidation.removeWithin",
        )
    wait = (duration(flags[_UNNEEDED]) or 0.0) if _UNNEEDED in flags else _DEFAULT_WAIT
    if nodes:
        yield from check_wait(name, wait, installation.policy, setting=f"--{_UNNEEDED}")
    try:
        threshold = float(flags.get(_THRESHOLD, DEFAULT_THRESHOLD))
    except ValueError:
        yield note(
            f"the --{_THRESHOLD} of {name} cannot be read",
            "check that it is above the share of a node that DaemonSets request",
        )
        return
    counts_agents = flags.get("ignore-daemonsets-utilization", "false").lower() in _FALSE
    if counts_agents and (kept := _kept_by_daemon_sets(installation.cluster(), nodes, threshold)):
        yield warning(
            f"{name} never removes {first_and_count(kept)}: DaemonSets alone request more than its threshold "
            f"of {format_share(threshold)}",
            "give it --ignore-daemonsets-utilization=true",
        )
    unset = installation.policy.plan.consolidation.max_daemon_share is None
    lenient = threshold > DEFAULT_THRESHOLD or not counts_agents
    if unset and lenient and (kept := _kept_by_daemon_sets(installation.cluster(), nodes, DEFAULT_THRESHOLD)):
        yield note(
            f"consolidation uses the defaults of {name}, under which DaemonSets keep {first_and_count(kept)}",
            write_value("policy.plan.consolidation.maxDaemonShare", format_share(threshold if counts_agents else 1.0)),
        )
    agents_near = counts_agents and _kept_by_daemon_sets(installation.cluster(), nodes, threshold - _NEARLY_EMPTY)
    lowered = threshold <= _NEARLY_EMPTY or (threshold < DEFAULT_THRESHOLD and bool(agents_near))
    if installation.policy.plan.consolidation.last_pods == "leave" and nodes and not lowered:
        yield from _check_last_pods(found, threshold)
    yield _own_drains(name, threshold, lowered=lowered)


def _check_last_pods(found: DeployedAutoscaler, threshold: float) -> Iterator[Finding]:
    """Report flags below the defaults, by which Bayplan judges what a drain will do."""
    harms = {}
    if threshold < DEFAULT_THRESHOLD:
        harms[_THRESHOLD] = "a node may keep its last pods, and the others then move for nothing"
    if (grace := found.flags.get(_GRACE, "")).isdecimal() and int(grace) < LONGEST_GRACE:
        harms[_GRACE] = "it may cut short the grace period of the last pods"
    for flag, harm in harms.items():
        yield warning(
            f"plan.consolidation.lastPods is leave, but {found.name} has --{flag}={found.flags[flag]}: {harm}",
            f"remove that flag, or {PIN}",
        )


def _own_drains(name: str, threshold: float, *, lowered: bool) -> OwnDrains:
    nodes = f"nodes up to {format_share(threshold)} requested"
    restore = f"remove its --{_THRESHOLD}" if threshold < DEFAULT_THRESHOLD else None
    if lowered:
        return OwnDrains(enabled=False, seen=f"{name} drains only {nodes}", switch=restore)
    switch = f"lower its --{_THRESHOLD} {_LOW}"
    return OwnDrains(enabled=True, seen=f"{name} drains {nodes} by itself", switch=switch, restore=restore)


def _kept_by_daemon_sets(cluster: Cluster, nodes: Sequence[Node], threshold: float) -> list[str]:
    requested: Counter[tuple[str | None, str]] = Counter()
    for pod in live_pods(cluster.pods.values()):
        if traits_of(pod.owner) is DAEMON_SET:
            requested.update({(pod.node, name): pod.requests[name] for name in (CPU, MEMORY)})
    return [
        node.name
        for node in nodes
        if any(requested[node.name, name] > threshold * node.allocatable[name] for name in (CPU, MEMORY))
    ]
