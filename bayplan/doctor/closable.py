"""What the checks of a hand-over share: the nodes concerned, and when a finding matters."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import wraps

from bayplan.doctor.findings import CannotCheckError, Finding, Severity, note
from bayplan.doctor.installation import InstallationReader
from policies.consolidation.nodes import why_never_emptied
from policies.scope import excluded_nodes
from policies.values.cluster import NODES, Node
from sources.kube.api import ApiError

type _Check = Callable[[InstallationReader], Iterator[Finding]]


def closable_nodes(installation: InstallationReader) -> list[Node]:
    """Return the nodes that consolidation may close at some time, whichever pods pin them now."""
    nodes = installation.cluster(NODES).nodes
    policy = installation.policy
    included = (nodes[name] for name in sorted(nodes.keys() - excluded_nodes(nodes, policy).keys()))
    return [node for node in included if why_never_emptied(node, policy) is None]


def about_hand_over(check: _Check) -> _Check:
    """Run a check only if consolidation is on. While it observes, nothing is harmed yet, so all findings are notes."""

    @wraps(check)
    def run(installation: InstallationReader) -> Iterator[Finding]:
        if installation.policy.consolidates:
            yield from check(installation)
        elif installation.policy.plan.consolidation.enabled:
            try:
                for finding in check(installation):
                    yield replace(
                        finding, severity=Severity.NOTE, seen=f"once consolidation is enforced: {finding.seen}"
                    )
            except (CannotCheckError, ApiError) as problem:
                yield note(f"consolidation was not fully checked: {problem}", "check again before you enforce it")

    return run
