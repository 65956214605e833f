"""Puts into words what Bayplan has done: its plans, its evictions and its last cycle."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from bayplan.explain.text.causes import StatedCauses
from bayplan.explain.text.layout import SHOWN, Detail, Json, to_the_second
from bayplan.terminal import columns
from policies.values.evictions import Landing, RecordState
from policies.values.formatting import format_count, name_some
from policies.values.messages import without_pod_name
from policies.values.plans import PlanAction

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


def describe_blocked(answer: Json, detail: Detail, stated: StatedCauses) -> list[str]:
    """Return what blocked the last cycle beyond the checks that have just run. Some need the whole cluster."""
    lines = []
    for decision in (answer.get("lastRun") or {}).get("decisions", ()):
        pod = decision.get("pod")
        if "rail" in decision and stated.add(decision["rail"], pod):
            why = without_pod_name(decision["message"], pod) if pod else decision["message"]
            why = stated.shorten(why) if stated.add((decision["rail"], why)) else "as above"
            trouble = decision.get("trouble", "no pod moved")
            if service := stated.miss_in(trouble):
                trouble = f"no pod moved for {service}"
            subject = f"{pod} stayed" if pod else trouble
            lines.append(f"{subject}: {why} ({decision['rail']})")
    return [*lines[: detail.most], *detail.rest(lines)]


def describe_log(answer: Json) -> Iterator[str]:
    """Yield the descheduler's own words: its state, its last cycle and its Events. They repeat other sections."""
    if "state" in (state := answer.get("descheduler", {})):
        yield f"state, {to_the_second(state.get('updatedAt'))}: {describe_state(state)}"
    if run := answer.get("lastRun"):
        yield f"last cycle, {to_the_second(run.get('at'))}: {run.get('summary', 'no summary')}"
    for event in answer.get("events", ()):
        yield f"{event['reason']}, {to_the_second(event['at'])}: {event['message']}"


def describe_state(state: Json) -> str:
    return f"{state['state']} ({state['cause']})" if state.get("cause") else state["state"]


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


def describe_plan(plan: Json, detail: Detail, stated: StatedCauses) -> Iterator[str]:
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
    for entry in plan["entries"]:
        stated.add(entry["reason"], entry["pod"])
    steps = [[entry[key] or "-" for key in _STEP] for entry in plan["entries"]]
    yield from ["", *columns([_STEP, *steps])] if steps else ()


def summarise_record(record: Json) -> str:
    """Say what became of an eviction, and whether it helped."""
    state = _STATES.get(record["state"], record["state"])
    outcome = ", and that ".join(filter(None, (state, _HELPED[record["helped"]])))
    return f"{record['pod']} from {record['node']}: {outcome}"


def describe_records(
    records: Sequence[Json], detail: Detail, stated: StatedCauses, *, titles_only: bool = False
) -> Iterator[str]:
    """Yield the newest evictions, each with its reason and its result unless `titles_only` is set."""
    for record in records[: detail.most]:
        summary = f" {summarise_record(record)}" if stated.add(record["name"]) else ""
        yield f"{to_the_second(record['at'])}{summary} (record {record['name']})"
        if not titles_only:
            rows = _story(record, stated) | (_figures(record) if detail.wide else {})
            yield from columns([("", label, text) for label, text in rows.items() if text])
    yield from detail.rest(records)


def _story(record: Json, stated: StatedCauses) -> dict[str, str | None]:
    benefit = record["benefit"]
    is_new = not stated.has(record["rule"], record["pod"]) and stated.add(record["reason"], record["pod"])
    return {
        "why": f"{stated.shorten(record['reason'])} (rule {record['rule']})" if is_new else None,
        "chosen node": None if record["destination"] == record["replacementNode"] else record["destination"],
        "progress": (record["surge"] or {}).get("message"),
        "API server": None if record["state"] in {RecordState.ACCEPTED, RecordState.OBSERVED} else record["answer"],
        "outcome": None if record["landing"] in {None, Landing.MOVED} else Landing(record["landing"]).in_words,
        "replacement": record["replacement"] and f"{record['replacement']} on {record['replacementNode'] or 'no node'}",
        "result": benefit["message"] + ("" if benefit["final"] else " so far") if benefit else record["effect"],
    }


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
