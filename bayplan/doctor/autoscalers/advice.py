"""Advises on what all autoscalers have: drains of their own, and a wait before they remove a node."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Final

from bayplan.doctor.drains import INSTALL, why_not_held
from bayplan.doctor.findings import Finding, note, warning
from bayplan.doctor.installation import InstallationReader
from bayplan.helm import VALUES_FILE, write_value
from policies.model.fields import EVERYWHERE, duration_text
from policies.model.policy import Policy

LEAVE_OUT: Final = f"leave its nodes out of `policy.plan.consolidation.nodeSelector` in {VALUES_FILE}"
PIN: Final = write_value("policy.plan.consolidation.lastPods", "pin")
_HOLD: Final = f"let Bayplan protect drains, and keep the autoscaler's default settings: {INSTALL}"
_KEEP: Final = "no action needed: keep its default settings"
_PRICE: Final = "nodes that Bayplan may not empty stay, so there may be more nodes than with the autoscaler alone"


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


def as_findings(found: Iterable[Finding | OwnDrains], installation: InstallationReader) -> Iterator[Finding]:
    """Turn what is known of autoscalers' own drains into advice, and pass the other findings on."""
    return (advise_on_drains(finding, installation) if isinstance(finding, OwnDrains) else finding for finding in found)


def advise_on_drains(drains: OwnDrains, installation: InstallationReader) -> Finding:
    """Say whether the autoscaler should drain by itself. It should if its drains are held, or are needed."""
    policy = installation.policy
    unreserved = why_not_held(installation)
    if not drains.enabled:
        return _without_own_drains(drains, policy, held=unreserved is None)
    if unreserved is None:
        narrowed = policy.drains.namespace_selector.compiled().requirements or policy.scope.namespaces.include
        listed = EVERYWHERE not in {*policy.enforce, *policy.drains.enforce}
        where = ", but only in the namespaces that the policy selects" if narrowed or listed else ""
        fix = f"to save more nodes, {drains.restore}" if drains.restore else _KEEP
        return note(f"{drains.seen}; Bayplan protects its drains{where}", fix)
    seen = f"{drains.seen}; that takes single replicas down, since drains are not protected ({unreserved})"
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
