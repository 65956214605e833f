"""Puts into words whether a pod should move, and whether it may."""

from collections.abc import Iterable, Iterator
from typing import Final

from bayplan.explain.text.causes import StatedCauses
from bayplan.explain.text.layout import Detail, Json, section, to_the_second
from policies.eviction.checks.cluster import READABLE
from policies.eviction.checks.history import COOL_DOWN, RECORDED
from policies.eviction.checks.limits import LIMITS
from policies.eviction.checks.pod import DAEMON_SET, PROTECTED, SCOPE, STATIC
from policies.eviction.checks.surge import NO_SURGE
from policies.explain.evaluation import NOT_MEASURED, NOT_PROPOSED
from policies.values.formatting import name_some
from policies.values.messages import without_pod_name
from policies.values.status import State

_ACTIONS: Final = {None: "moved", "restart": "restarted", "clean-up": "removed"}
_NO_REASON: Final = "Bayplan has no reason to move it"
_OUTSIDE_ANY_SCOPE: Final = frozenset({DAEMON_SET, STATIC, PROTECTED})
_OF_AN_OBSERVED_MOVE: Final = frozenset({RECORDED, COOL_DOWN, LIMITS})  # the move's own record sets these off


def describe_verdict(eviction: Json, *, is_due: bool = False) -> str:
    """Say whether a pod may move or stays. `is_due` means that Bayplan has yet to look for a move off its node."""
    if _is_replaced(eviction):
        return "it is being replaced, and serves until the new pod is Ready"
    if any(refusal["rail"] == READABLE for refusal in eviction["rails"]):  # for this user; Bayplan has its own rights
        return "whether it stays is not known, as some objects could not be read"
    if was_observed(eviction):
        return "it stays; it would have left already, but is only observed"
    has_no_reason = eviction["proposed"] is False and not eviction["declined"] and not is_due
    if eviction["rails"]:
        return f"it stays, because {_NO_REASON if has_no_reason else 'a safety check blocks its move'}"
    if eviction["rules"]:
        action = eviction["rules"][0].get("action")
        verdict = f"it may be {_ACTIONS[action]}" if action else "it may move"
        return f"{verdict} (only observed)" if eviction["observed"] else verdict
    but = f"but {_NO_REASON}" if has_no_reason else "but stays for now"
    return f"it may move, {'if Bayplan finds a reason' if eviction['proposed'] is None else but}"


def may_move(eviction: Json) -> bool:
    """Return whether no safety check blocks a pod's move, or did so before the move was observed."""
    return not eviction["rails"] or was_observed(eviction)


def was_observed(eviction: Json) -> bool:
    """Return whether a pod is still there only because its move was recorded instead of made."""
    return eviction["observed"] and any(refusal["rail"] == RECORDED for refusal in eviction["rails"])


def _is_replaced(eviction: Json) -> bool:
    return bool(eviction["surge"] and eviction["surge"]["detachedUntil"])


def describe_moving(answer: Json, detail: Detail, stated: StatedCauses) -> Iterator[str]:
    """Yield the sections on whether a running pod should move, whether it may, and what would let it."""
    eviction = answer["eviction"]
    if _is_replaced(eviction):
        deadline = to_the_second(eviction["surge"]["detachedUntil"])
        rollback = f"from {deadline} on, it is rolled back as soon as that is safe; `bayplan give-back` does so at once"
        yield from section("How it moves", [rollback])
        return
    yield from section("Reasons to move it", [*_rules(eviction, detail, stated), *_other_rules(eviction, detail)])
    yield from section("Safety checks that block a move", _checks(eviction, stated))
    if eviction["verdict"] == "stays" and (detail.wide or not may_move(eviction)):
        changes = [*_what_if(eviction["whatIf"], detail)]
        yield from section("What would let it move", changes or ["none of the changes that were tested"])
    yield from section("How it would move", _method(eviction))
    yield from section("Its own limits", answer["ownLimits"])
    yield from section("Its replacement", answer["replacement"])


def _rules(eviction: Json, detail: Detail, stated: StatedCauses) -> Iterator[str]:
    for proposal in eviction["rules"]:
        stated.add(proposal["rule"], eviction["pod"])
        # A rule's reasons for the pods of one node differ only in each pod's own figures.
        reason = proposal["reason"] if detail.wide else stated.shorten(proposal["reason"])
        why = f": {reason}" if stated.add(proposal["rule"], eviction["node"]) or detail.wide else " too"
        action = _ACTIONS[proposal.get("action")]
        yield f"Bayplan wants it {action} (rule {proposal['rule']}{_when(proposal, detail)}){why}"
    for declined in eviction["declined"]:
        stated.add(declined["rail"])
        if not stated.add((declined["trouble"], declined["finding"])):
            continue
        why_not = f"{stated.shorten(declined['finding'])} ({declined['rail']})"
        if service := stated.miss_in(declined["trouble"]):
            yield f"Bayplan moves no pod for {service} (rule {declined['rule']}): {why_not}"
        else:
            yield f"Bayplan sees a problem (rule {declined['rule']}): {declined['trouble']}"
            yield f"  but moves no pod for it: {why_not}"


def _when(proposal: Json, detail: Detail) -> str:
    if "record" in proposal:
        return ", in an earlier cycle; the problem lasts"
    if proposal.get("reported"):
        return ", in the descheduler's last cycle"
    return f", candidate {proposal['rank']}" if detail.wide else ""


def _other_rules(eviction: Json, detail: Detail) -> Iterator[str]:
    if unknown := eviction.get("notEvaluated"):
        rules = f" ({', '.join(skipped['rule'] for skipped in unknown)})" if detail.wide else ""
        is_wanted_for_load = any(proposal.get("reported") for proposal in eviction["rules"])
        question = "whether it has further reasons to move" if is_wanted_for_load else "whether load is a reason"
        yield f"{question} cannot be checked from here{rules}: {unknown[0]['why']}"
    silent = eviction["notProposed"]
    if detail.wide:
        yield from (f"{skipped['rule']} does not apply: {skipped['why']}" for skipped in silent)
    elif any(skipped["why"] == NOT_MEASURED for skipped in silent):
        yield f"whether load is a reason is not known: {NOT_MEASURED}"


def _checks(eviction: Json, stated: StatedCauses) -> Iterator[str]:
    """Yield what the safety checks have found. What to do about it is left to `_what_if`, which has tested that."""
    pod = eviction["pod"]
    checks = {refusal["rail"] for refusal in eviction["rails"]}
    implied = {READABLE}  # by the verdict; the section on what is not known names the objects
    implied |= _OF_AN_OBSERVED_MOVE if was_observed(eviction) else set()
    implied |= {SCOPE} if checks & _OUTSIDE_ANY_SCOPE else set()
    as_above = []
    for refusal in eviction["rails"]:
        check = refusal["rail"]
        finding = without_pod_name(refusal["finding"], pod)
        is_new = stated.add(check, pod) and stated.add((check, finding))
        if refusal["stopsAll"]:
            stated.add(State.STOPPED)
        if check in implied:
            continue
        if is_new:
            yield f"{finding} ({check})"
        else:
            as_above.append(check)
    if as_above:
        yield f"as above: {name_some(as_above, most=len(as_above))}"
    obstacles = (refusal["noSurge"] for refusal in (*eviction["rails"], *eviction["declined"]))
    if obstacle := next(filter(None, obstacles), None):
        stated.add(NO_SURGE, pod)
        if stated.add((NO_SURGE, obstacle)):
            yield f"its replacement cannot start first: {obstacle}"


def _method(eviction: Json) -> list[str]:
    surge = eviction["surge"]
    if surge is None or (eviction["rails"] and not surge["possible"]):  # the checks say why, if that matters
        return []
    if surge["drawback"]:
        return [f"its replacement could start first, but a plain eviction is preferred: {surge['drawback']}"]
    if surge["possible"]:
        return ["its replacement would start first"]
    return [f"its replacement cannot start first: {surge['whyNot']}"]


def _what_if(changes: Iterable[Json], detail: Detail) -> Iterator[str]:
    """Yield the changes that would let a pod move. Those that are not enough are shown only if none is."""
    helpful = [what_if for what_if in changes if detail.wide or {*what_if["lifts"]} - {NOT_PROPOSED}]
    enough = [what_if for what_if in helpful if {*what_if["leaves"]} <= {NOT_PROPOSED}]
    if not detail.wide:  # a combination contains the single changes
        helpful = enough or [what_if for what_if in helpful if len(what_if["changes"]) > 1] or helpful
    for what_if in helpful:
        cleared = f"clears {', '.join(what_if['lifts'])}; " if detail.wide and what_if["lifts"] else ""
        left = [name for name in what_if["leaves"] if name != NOT_PROPOSED]
        result = f"it still stays ({', '.join(left)})" if left else "it may move"
        *steps, last = (f"{'  and' if at else 'if'} {change}" for at, change in enumerate(what_if["changes"]))
        yield from (*steps, f"{last}: {cleared}{result}")


def describe_pods(pods: Iterable[Json], detail: Detail, stated: StatedCauses) -> Iterator[str]:
    """Yield each pod's verdict, with the reasons for and against a move."""
    for pod in pods:
        yield f"{pod['pod']} on {pod['node']}: {describe_verdict(pod)}"
        if not _is_replaced(pod):
            yield from (f"  {line}" for line in (*_rules(pod, detail, stated), *_checks(pod, stated)))
