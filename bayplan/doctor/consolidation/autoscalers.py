"""Checks that an autoscaler removes the emptied nodes, and says whether it should also drain nodes by itself."""

from collections.abc import Iterable, Iterator
from typing import Final

from bayplan.autoscalers.advice import PIN, OwnDrains
from bayplan.autoscalers.cluster_autoscaler import PROVIDER_SWITCHES, inspect_cluster_autoscaler, its_nodes, provider_of
from bayplan.autoscalers.node_pools import inspect_node_pools
from bayplan.doctor.consolidation.observing import about_consolidation
from bayplan.doctor.webhooks.drains import INSTALL, why_not_held
from bayplan.findings import Finding, note, warning
from bayplan.helm import VALUES_FILE
from bayplan.installation.reader import InstallationReader
from policies.model.fields import EVERYWHERE
from policies.model.policy import Policy
from policies.values.formatting import first_and_count

_HOLD: Final = f"let Bayplan protect drains, and keep the autoscaler's default settings: {INSTALL}"
_KEEP: Final = "no action needed: keep its default settings"
_PRICE: Final = "nodes that Bayplan may not empty stay, so there may be more nodes than with the autoscaler alone"


def as_findings(found: Iterable[Finding | OwnDrains], installation: InstallationReader) -> Iterator[Finding]:
    """Turn what is known of autoscalers' own drains into advice, and pass the other findings on."""
    return (advise_on_drains(finding, installation) if isinstance(finding, OwnDrains) else finding for finding in found)


def advise_on_drains(drains: OwnDrains, installation: InstallationReader) -> Finding:
    """Say whether the autoscaler should drain by itself. It should if its drains are held, or are needed."""
    policy = installation.policy
    why_unprotected = why_not_held(installation)
    if not drains.enabled:
        return _without_own_drains(drains, policy, held=why_unprotected is None)
    if why_unprotected is None:
        narrowed = policy.drains.namespace_selector.compiled().requirements or policy.scope.namespaces.include
        listed = EVERYWHERE not in {*policy.enforce, *policy.drains.enforce}
        where = ", but only in the namespaces that the policy selects" if narrowed or listed else ""
        fix = f"to save more nodes, {drains.restore}" if drains.restore else _KEEP
        return note(f"{drains.seen}; Bayplan protects its drains{where}", fix)
    seen = f"{drains.seen}; that takes single replicas down, since drains are not protected ({why_unprotected})"
    if drains.switch is None or policy.plan.consolidation.last_pods == "leave":
        return warning(seen, _HOLD)
    return warning(seen, f"{_HOLD}\nor {drains.switch}; but then {_PRICE}")


def _without_own_drains(drains: OwnDrains, policy: Policy, *, held: bool) -> Finding:
    if policy.plan.consolidation.last_pods == "leave":
        return warning(
            f"plan.consolidation.lastPods is leave, but {drains.seen}: a node may keep its last pods, "
            "and the others then move for nothing",
            f"{PIN}, or {drains.switch}" + ("" if held else f"; but first {_HOLD}"),
        )
    fix = f"drains are protected, so {drains.switch}" if held else f"no action needed. To free them too, {_HOLD}"
    return note(f"{drains.seen}: {_PRICE}", fix)


@about_consolidation
def check_cluster_autoscaler(installation: InstallationReader) -> Iterator[Finding]:
    """Report how Cluster Autoscaler's settings suit the policy, or that there is no autoscaler."""
    found = False
    for finding in as_findings(inspect_cluster_autoscaler(installation), installation):
        found = True
        yield finding
    if found or not (nodes := its_nodes(installation)):
        return
    provider = provider_of(installation)
    start = (
        f"turn on {provider}'s autoscaling for their pools"
        if provider in PROVIDER_SWITCHES
        else "install an autoscaler"
    )
    yield warning(
        f"no autoscaler was found for {first_and_count([node.name for node in nodes])}; "
        "unless something removes an emptied node, its pods move for nothing",
        f"{start}, or leave these nodes out of `policy.plan.consolidation.nodeSelector` in {VALUES_FILE}",
    )


@about_consolidation
def check_karpenter(installation: InstallationReader) -> Iterator[Finding]:
    """Report NodePools that would not remove a node in time, and how their own drains suit the policy."""
    return as_findings(inspect_node_pools(installation), installation)
