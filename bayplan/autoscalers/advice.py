"""Advises on what all autoscalers have: drains of their own, and a wait before they remove a node."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from bayplan.findings import Finding, warning
from bayplan.helm import VALUES_FILE, write_value
from bayplan.installation.reader import InstallationReader
from policies.consolidation.nodes import why_never_emptied
from policies.model.fields import duration_text
from policies.model.policy import Policy
from policies.scope import excluded_nodes
from policies.values.cluster import NODES, Node

LEAVE_OUT: Final = f"leave its nodes out of `policy.plan.consolidation.nodeSelector` in {VALUES_FILE}"
PIN: Final = write_value("policy.plan.consolidation.lastPods", "pin")


@dataclass(frozen=True, slots=True, kw_only=True)
class OwnDrains:
    """Whether an autoscaler drains nodes that still have pods, in the words of `seen`.

    `switch` says how to reverse that, and is None if no setting does. `restore` says how to undo a setting that makes
    it drain fewer nodes than by default.
    """

    enabled: bool
    seen: str
    switch: str | None
    restore: str | None = None


def check_wait(who: str, seconds: float, policy: Policy, *, setting: str | None) -> Iterator[Finding]:
    """Report a wait that does not fit into `removeWithin`, half of which the moves may take."""
    within = policy.plan.consolidation.remove_within
    if seconds > within / 2:
        outcome = "never removes a node in time" if seconds >= within else "may not remove a node in time"
        shorten = f", or lower {setting} to {duration_text(within / 2)}" if setting else ""
        yield warning(
            f"{who} {outcome}: it waits {duration_text(seconds)} after the last move, "
            f"and plan.consolidation.removeWithin is {duration_text(within)}",
            f"{write_value('policy.plan.consolidation.removeWithin', duration_text(2 * seconds))}{shorten}",
        )


def closable_nodes(installation: InstallationReader) -> list[Node]:
    """Return the nodes that consolidation may close at some time, whichever pods pin them now."""
    nodes = installation.cluster(NODES).nodes
    policy = installation.policy
    included = (nodes[name] for name in sorted(nodes.keys() - excluded_nodes(nodes, policy).keys()))
    return [node for node in included if why_never_emptied(node, policy) is None]
