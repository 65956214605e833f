"""Puts into words what Bayplan has done: its plans, its evictions and its last cycle."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from bayplan.explain.text.layout import SHOWN, Detail, Json, to_the_second
from bayplan.terminal import columns
from policies.values.evictions import REQUEST_PREFIX, Landing, RecordState
from policies.values.formatting import format_count, format_quantity, format_share, name_some
from policies.values.messages import without_pod_name
from policies.values.plans import PlanAction
from policies.values.resources import CPU, MEMORY

_STEP: Final = ("action", "pod", "from", "to", "reason")
_STATES: Final[Mapping[str, str]] = {
    RecordState.INTENT: "eviction under way",
    RecordState.ACCEPTED: "evicted",
    RecordState.REFUSED: "not evicted",
    RecordState.DENIED: "an admission webhook denied the eviction",
    RecordState.UNKNOWN: "not known whether it was evicted",
    RecordState.OBSERVED: "only observed, not evicted",
}
_HELPED: Final = {True: "helped", False: "did not help", None: ""}
_AS_EXPECTED: Final = {"destination": "yes", "alternative": "no, on another possible node", "other": "no"}
_LEAST_SHARE: Final = 0.001  # anything less would be printed as 0%


def describe_decision(decision: Json) -> str:
    """Describe what a cycle decided about one pod, or about a problem for which it found no pod."""
    subject = decision.get("pod", decision.get("trouble"))
    if "rail" in decision:
        why = without_pod_name(decision["message"], subject) if "pod" in decision else decision["message"]
        return f"{subject}: blocked: {why} ({decision['rail']})"
    what = {"observed": "would move", "surging": "is moving", "unknown": "may have been evicted"}
    kind = decision["decision"]
    return f"{subject}: {what.get(kind, kind)}, to {decision.get('destination', 'any node')}"


def describe_descheduler(answer: Json, detail: Detail) -> Iterator[str]:
    """Yield the descheduler's state, and what its last cycle and its Events say about the subject."""
    state = answer.get("descheduler", {})
    if "state" in state:
        cause = f" ({state['cause']})" if state.get("cause") else ""
        yield f"state, {to_the_second(state.get('updatedAt'))}: {state['state']}{cause}"
    if run := answer.get("lastRun"):
        yield f"last cycle, {to_the_second(run.get('at'))}: {run.get('summary', 'no summary')}"
        yield from (f"  {describe_decision(decision)}" for decision in run["decisions"][: detail.most])
        yield from detail.rest(run["decisions"], indent="  ")
    for event in answer.get("events", ()):
        yield f"{event['reason']}, {to_the_second(event['at'])}: {event['message']}"


def summarise_plan(plan: Json) -> str:
    """Say what a plan sets out to do: `2 moves, and no pod is left waiting`."""
    actions = [entry["action"] for entry in plan["entries"]]
    counts = {"move": actions.count(PlanAction.MOVE), "eviction": actions.count(PlanAction.EVICT)}
    steps = name_some([format_count(count, noun) for noun, count in counts.items() if count]) or "no moves"
    # The solver counts the pods that get no node under the keys U[0], U[1] and so on, one for each priority.
    unplaced = [count for name, count in plan["vector"].items() if name.startswith("U")]
    if not unplaced:
        return steps
    waiting = sum(unplaced)
    pods = format_count(waiting, "pod") if waiting else "no pod"
    return f"{steps}, and {pods} {'are' if waiting > 1 else 'is'} left waiting"


def describe_plan(plan: Json, detail: Detail) -> Iterator[str]:
    yield f"{plan['phase']}: {plan['reason'] or 'in progress'}"
    if plan["mode"] == "observe":
        yield "it is only observed, so no pod moves"
    yield f"done so far: placed {plan['placed']}, moved {plan['moved']}, evicted {plan['evicted']}"
    if detail.wide:
        yield f"trigger {plan['trigger']}, mode {plan['mode']}, policy {plan['policyHash']}"
    if detail.wide and plan["vector"]:
        yield "the solver's objective: " + ", ".join(f"{name} {value}" for name, value in plan["vector"].items())
    for condition in plan["conditions"] or ():
        if detail.wide or condition["status"] != "True":
            yield f"{condition['type']}: {condition['status']} ({condition['reason']}) {condition['message']}"
    steps = [[entry[key] or "-" for key in _STEP] for entry in plan["entries"]]
    yield from ["", *columns([_STEP, *steps])] if steps else ()


def summarise_record(record: Json) -> str:
    """Say what became of an eviction, and whether it helped."""
    state = _STATES.get(record["state"], record["state"])
    outcome = ", and that ".join(filter(None, (state, _HELPED[record["helped"]])))
    return f"{record['pod']} from {record['node']}: {outcome}"


def describe_records(records: Sequence[Json], detail: Detail, *, titles_only: bool) -> Iterator[str]:
    """Yield the newest evictions, each with its reason and its result unless `titles_only` is set."""
    for record in records[: detail.most]:
        yield f"{to_the_second(record['at'])} {summarise_record(record)} (record {record['name']})"
        if not titles_only:
            rows = _story(record) | (_figures(record) if detail.wide else {})
            yield from columns([("", label, text) for label, text in rows.items() if text])
    yield from detail.rest(records)


def _story(record: Json) -> dict[str, str | None]:
    surge = record["surge"] or {}
    benefit = record["benefit"]
    result = benefit["message"] + ("" if benefit["final"] else " so far") if benefit else record["effect"]
    return {
        "why": f"{record['reason']} (rule {record['rule']})",
        "the pod": _usage(record["evidence"]),
        "chosen node": record["destination"],
        "progress": surge.get("message"),
        "API server": None if record["state"] in {RecordState.ACCEPTED, RecordState.OBSERVED} else record["answer"],
        "outcome": record["landing"] and Landing(record["landing"]).in_words,
        "replacement": record["replacement"] and f"{record['replacement']} on {record['replacementNode'] or 'no node'}",
        "result": result,
    }


def _usage(evidence: Mapping[str, float]) -> str:
    """Describe the pod at its eviction. A record has its usage only as a share of the node."""
    parts = []
    if (share := evidence.get(f"pod.{CPU}")) is not None:
        amount = f"under {format_share(_LEAST_SHARE)}" if share < _LEAST_SHARE else format_share(share)
        parts.append(f"used {amount} of its node's CPU")
    requests = [
        f"{format_quantity(resource, round(requested))} {label}"
        for resource, label in ((CPU, "CPU"), (MEMORY, "memory"))
        if (requested := evidence.get(REQUEST_PREFIX + resource))
    ]
    if requests:
        parts.append(f"requested {name_some(requests)}")
    return "; ".join(parts)


def _figures(record: Json) -> dict[str, str | None]:
    def listed(numbers: Mapping[str, float]) -> str:
        return ", ".join(f"{name} {value:.3g}" for name, value in numbers.items())

    return {
        "state": record["state"],
        "API server": record["answer"],
        "surge": (record["surge"] or {}).get("phase"),
        "possible nodes": name_some(record["alternatives"], most=SHOWN),
        "as expected": _AS_EXPECTED.get(record["landedOn"]),
        "evidence": listed(record["evidence"]),
        "before": listed(record["before"]),
        "after": listed(record["after"]),
        "policy": record["policyHash"],
    }
