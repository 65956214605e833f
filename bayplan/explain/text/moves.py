"""Puts into words whether a pod should move, and whether it may."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from bayplan.explain.text.layout import Detail, Json, section, to_the_second
from policies.eviction.checks.cluster import READABLE
from policies.explain.evaluation import NOT_PROPOSED
from policies.explain.rule_reasons import NOT_MEASURED

_ACTIONS: Final = {None: "moved", "restart": "restarted", "clean-up": "removed"}
VERDICTS: Final = {
    "stays": "it stays",
    "evictable": "Bayplan wants to move it, if another node fits it",
    "unprotected": "it stays unless Bayplan finds a reason to move it",
}


def describe_moving(answer: Json, detail: Detail) -> Iterator[str]:
    """Yield the sections on whether a running pod should move, and whether it may."""
    eviction = answer["eviction"]
    reasons = [*_rules(eviction, detail), *_other_rules(eviction, detail)]
    if not reasons and not answer.get("waiting"):
        reasons = ["not known without its node's past load" if eviction["proposed"] is None else "none so far"]
    yield from section("Its own limits", answer.get("ownLimits", ()))
    yield from section("Reasons to move it", reasons)
    yield from section("Safety checks that block a move", _checks(eviction) or ["none"])
    yield from section("How it would move", _surge(eviction.get("surge")))
    if eviction["verdict"] == "stays":
        changes = [*_what_if(eviction["whatIf"], detail)]
        yield from section("What would let it move", changes or ["none of the changes that were tested"])
    yield from section("Its replacement", answer.get("replacement", ()))


def describe_verdict(eviction: Json) -> str:
    """Say whether a pod moves or stays."""
    observed = eviction.get("observed", False) and eviction["verdict"] != "stays"
    return _verdict_if_listed(eviction) + (" (only observed)" if observed else "")


def _verdict_if_listed(eviction: Json) -> str:
    if (eviction.get("surge") or {}).get("detachedUntil"):
        return "it is being replaced, and serves until the new pod is Ready"
    if eviction["verdict"] == "evictable" and (action := eviction["rules"][0].get("action")):
        return f"it can be {_ACTIONS[action]}"
    if any(refusal["rail"] == READABLE for refusal in eviction["rails"]):  # for this user; Bayplan has its own rights
        return "whether it stays is not known, as some objects could not be read"
    if eviction["rules"] and eviction["rails"]:
        return f"it stays, because a safety check blocks its move ({eviction['rails'][0]['rail']})"
    return VERDICTS[eviction["verdict"]]


def _rules(eviction: Json, detail: Detail) -> Iterator[str]:
    for proposal in eviction["rules"]:
        action = _ACTIONS[proposal.get("action")]
        yield f"Bayplan wants it {action} (rule {proposal['rule']}{_when(proposal, detail)}): {proposal['reason']}"
    for declined in eviction["declined"]:
        yield f"Bayplan sees a problem (rule {declined['rule']}): {declined['trouble']}"
        yield f"  but does not move this pod for it: {declined['why']}"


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
    silent = eviction.get("notProposed", ())
    if detail.wide:
        yield from (f"{skipped['rule']} does not apply: {skipped['why']}" for skipped in silent)
    elif any(skipped["why"] == NOT_MEASURED for skipped in silent):
        yield f"whether load is a reason is not known: {NOT_MEASURED}"


def _checks(eviction: Json) -> list[str]:
    name = f"{eviction['pod']}: "  # a line above has it
    return [f"{refusal['message'].removeprefix(name)} ({refusal['rail']})" for refusal in eviction["rails"]]


def _surge(surge: Json | None) -> list[str]:
    if surge is None:
        return []
    if surge["detachedUntil"]:
        deadline = to_the_second(surge["detachedUntil"])
        return [f"the move is under way; it is rolled back at {deadline} if unfinished, or by `bayplan give-back`"]
    if surge.get("drawback"):
        return [f"its replacement could start first, but a plain eviction is preferred: {surge['drawback']}"]
    if surge["possible"]:
        return ["its replacement would start first"]
    return [f"its replacement cannot start first: {surge['whyNot']}"]


def _what_if(changes: Sequence[Json], detail: Detail) -> Iterator[str]:
    """Yield the changes that would let a pod move. Those that are not enough are shown only if none is."""
    has_no_reason = bool(changes) and all(NOT_PROPOSED in what_if["leaves"] for what_if in changes)
    if has_no_reason and not detail.wide:
        yield "no change of the safety checks, because it has no reason to move now"
        return
    enough = [what_if for what_if in changes if not what_if["leaves"]]
    for what_if in changes if detail.wide else enough or changes:
        cleared = f"clears {', '.join(what_if['lifts'])}; " if detail.wide and what_if["lifts"] else ""
        left = ["no reason to move it" if name == NOT_PROPOSED else name for name in what_if["leaves"]]
        result = f"it still stays ({', '.join(left)})" if left else "nothing else keeps it"
        yield f"if {', and '.join(what_if['changes'])}: {cleared}{result}"


def describe_pods(pods: Iterable[Json], detail: Detail) -> Iterator[str]:
    """Yield each pod's verdict, with the reasons for and against a move."""
    for pod in pods:
        yield f"{pod['pod']} on {pod['node']}: {describe_verdict(pod)}"
        if (pod.get("surge") or {}).get("detachedUntil"):
            continue
        yield from (f"  {line}" for line in (*_rules(pod, detail), *_checks(pod)))
