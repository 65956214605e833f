"""Renders an explanation as text: the answer first, then the reasons, then any missing information."""

import math
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Final

from bayplan.explain.load import describe_load, describe_user
from bayplan.explain.namespaced_printing import describe_moves, describe_past, describe_state
from bayplan.policy.choice import ASSESSED_PRESET, Origin
from policies.drains.preview import Outcome
from policies.eviction.rails.cluster import READABLE
from policies.model.fields import duration_text
from policies.values.evictions import RecordState
from policies.values.formatting import format_count, format_duration

_NOT_PACKED: Final = "the pod is not packed: its peak is unknown, or no suitable node has room for that"
_Json = Mapping[str, Any]
_BARS: Final = "▁▂▃▄▅▆▇█"
_WIDTH: Final = 60
_SHOWN: Final = 5  # nodes of a group, and records
_PODS_OF_NODE: Final = 3
_STEP: Final = ("action", "pod", "from", "to", "reason")
_ACTIONS: Final = {None: "moved", "restart": "restarted", "clean-up": "removed"}
_DRAINED: Final = {
    Outcome.HANGS: "would hang",
    Outcome.GAP: "with a gap",
    Outcome.UNKNOWN: "unknown",
    Outcome.SURGES: "without a gap by a surge",
    Outcome.NO_GAP: "without a gap",
    Outcome.STAYS: "would stay",
}
_AFTER_HOLD: Final = (
    "once its replacement is Ready, or the time is up, the caller's next try evicts it, if its PDB allows that",
    "if the caller stops retrying, the pod stays and its replacement goes",
)
_VERDICTS: Final = {
    "stays": "it stays",
    "evictable": "it can be evicted if another node fits it",
    "unprotected": "nothing protects it",
}


def render(answer: _Json, *, everything: bool) -> Iterator[str]:
    """Yield the lines of an explanation. Long lists are truncated unless `everything` is set."""
    most = None if everything else _SHOWN
    yield from _within_namespace(answer, most) if answer.get("namespaceOnly") else _in_full(answer, most)
    yield from _section("Not known", (f"{what}: {why}" for what, why in answer["missing"].items()))


def _within_namespace(answer: _Json, most: int | None) -> Iterator[str]:
    yield describe_state(answer)
    yield "you may not read Bayplan's policy, so this is what the namespace shows; the mode is not known"
    nothing = "not known" if "events" in answer["missing"] else "no Event or annotation of Bayplan's tells of a move"
    yield from _section("What happened", [*describe_past(answer, most and 2 * most)] or [nothing])
    yield from _section("Pending", (f"{pod}: {why}" for pod, why in answer["waiting"].items()))
    yield from _section("What is set (docs/application-teams.md)", answer["settings"])


def _policy_line(answer: _Json) -> str:
    origin = " ".join(answer["judgedBy"][key] for key in ("origin", "name")).strip()
    policy = f"policy {answer['policyHash']} ({origin})"
    mode = str(answer["mode"])
    if answer["judgedBy"]["origin"] == "installed":
        recorded = ": evictions are only recorded" if mode == "observe" else ""
        return policy if "enforce" in answer else f"{policy}, mode {mode}{recorded}"
    if answer["judgedBy"]["origin"] == Origin.DEFAULT:
        return (
            f"judged by the built-in defaults (policy {answer['policyHash']}); "
            f"`bayplan assess` uses the preset {ASSESSED_PRESET}, so add --policy {ASSESSED_PRESET} to compare with it"
        )
    reported = answer.get("reportedMode")
    actual = f"the descheduler last ran in mode {reported}" if reported else "the cluster's mode is not known"
    return f"{policy} is only tried here; {actual}"


def _describe_if_enrolled(eviction: _Json) -> list[str]:
    if "ifEnrolled" not in eviction:
        return []
    rails = eviction["ifEnrolled"]["rails"]
    assumption = (
        "the pod is out of scope today, but `bayplan assess` assumes its advised layout, with every namespace enrolled"
    )
    if rails is None:
        return [assumption]
    outcome = f"it still stays ({', '.join(rails)})" if rails else "it may move"
    return [assumption, f"once Bayplan steers this pod, {outcome}"]


def _in_full(answer: _Json, most: int | None) -> Iterator[str]:
    yield _headline(answer)
    if "mode" in answer:
        yield from filter(None, (_policy_line(answer), answer.get("enforce", {}).get("message")))
    yield from _describe_if_enrolled(answer.get("eviction") or {})
    yield from _section("Why it is here", describe_moves(answer.get("moves") or _recorded_arrival(answer)))
    eviction = answer.get("eviction")
    placement = answer.get("placement")
    if answer["kind"] == "node":
        yield from _section("Summary", columns([*_node_summary(answer)]))
    yield from _section("Objectives", _objectives(answer.get("objectives"), most))
    yield from _section("Held evictions", _holds(answer.get("heldEvictions"), most))
    if pending := answer.get("pending"):
        yield from _section(
            f"kube-scheduler's status for {pending['pod']}", [pending["scheduler"] or "has not tried it yet"]
        )
        yield from _section("Rules of its scheduler", answer.get("schedulerRules", ()))
        yield from _section("Plans", pending["plans"])
    yield from _deferred_resize(answer.get("deferredResize"))
    if hold := _own_hold(answer):  # no rule or rail has a say
        yield from _section("What comes next", _AFTER_HOLD if hold["held"] else ())
    elif eviction:
        yield from _section("Its own limits", answer.get("ownLimits", ()))
        yield from _section("Rules", _rules(eviction) + _other_rules(eviction))
        yield from _section("Rails that protect it", _rails(eviction) or ["none"])
        yield from _section("Surge", _surge(eviction.get("surge")))
        yield from _section(
            "What would change that", [*_what_if(eviction["whatIf"])] or ["none of the changes that were tested"]
        )
        yield from _section("Its replacement", answer.get("replacement", ()))
    yield from _section("Consolidation", _consolidation(answer.get("consolidation"), most))
    if answer.get("standing"):
        yield from _section("Scores", columns([_node_cells(answer["standing"])]))
    yield from _section("Signals (^ marks values beyond the threshold)", _sparklines(answer.get("series", ())))
    yield from _section("Pods", _node_pods(answer, most) if answer["kind"] == "node" else _pods(answer.get("pods", ())))
    yield from _section("If it were drained", _drain(answer.get("drain"), most))
    if steering := answer.get("steering"):
        yield from _section(f"Steering of {steering['pod']}", steering["messages"])
    if placement:
        title = "Nodes according to Bayplan's filter (kube-scheduler's own filters run first)"
        yield from _section(title, _nodes(placement, answer.get("node"), most))
        opened = (f"if {what_if['change']}: {_some(what_if['opens'])}" for what_if in placement.get("whatIf", ()))
        yield from _section("What would open more nodes", opened)
    if answer.get("plan"):
        yield from _section("Plan", _plan(answer["plan"]))
    yield from _section("Descheduler", _descheduler(answer, most))
    list_records = _record_titles if answer["kind"] == "node" and most else _records
    yield from _section("Evictions", list_records(answer.get("records", ()), most))


def _recorded_arrival(answer: _Json) -> Iterator[_Json]:
    """Yield the move that a pod came by. The extender, unlike admission, leaves no mark on the pod."""
    if answer["kind"] != "pod":
        return
    for record in answer.get("records", ()):
        if record["landing"] and record["replacement"] == answer["name"].rpartition("/")[2]:
            cause = f"moved off {record['node']} ({record['rule']}): {record['reason']}"
            yield {"at": record["at"], "pod": record["replacement"], "replaces": record["pod"], "cause": cause}


def _deferred_resize(found: _Json | None) -> list[str]:
    return _section(
        "Deferred resize", [f"the kubelet has yet to add {found['adds']}", *found["plans"]] if found else ()
    )


def _objectives(found: _Json | None, most: int | None) -> list[str]:
    if found is None:
        return []
    about_node = (("the node is suspect", found["suspect"]), ("the node's limit", found["nodeLimit"]))
    lines = [f"{title}: {finding['message']}" for title, finding in about_node if finding]
    for service in found["services"][:most]:
        lines.append("{} ({}): {}".format(*service_cells(service)))
        lines += [f"  evidence: {service['evidence']}"] if service["evidence"] else []
    if most is not None and len(found["services"]) > most:
        lines.append(f"and {len(found['services']) - most} more (--all)")
    return [f"as of {format_duration(found['age'])} ago", *lines] if lines and found["stale"] else lines


def service_cells(service: _Json) -> tuple[str, str, str]:
    """Return a service's name, its state, and its latency with what is being done."""
    replicas = service["replicas"]
    state = service["state"] + (f" by {replicas['missing']} of {replicas['measured']}" if replicas["missing"] else "")
    return service["name"], state, "; ".join(filter(None, (service["message"], service["action"])))


def _consolidation(found: _Json | None, most: int | None) -> Iterator[str]:
    if found is None:
        return
    yield found["message"]
    pins = found.get("pinnedBy", ())
    rails = (pin["rail"] + ("" if pin["lasting"] else " (for now)") for pin in pins)
    yield from columns([("", pin["pod"], rail, pin["message"]) for pin, rail in zip(pins[:most], rails, strict=False)])
    if most is not None and len(pins) > most:
        yield f"  and {len(pins) - most} more (--all)"


def _holds(holds: _Json | None, most: int | None) -> Iterator[str]:
    if holds is None:
        return
    rows = [
        (hold["pod"], hold["node"], f"by {hold['caller']}", f"{hold['state']}: {hold['message']}")
        for hold in holds["open"]
    ]
    yield from columns(rows[:most])
    if most is not None and len(rows) > most:
        yield f"and {len(rows) - most} more (--all)"
    if holds["ended"]:
        yield f"ended: {holds['ended']['message']}"
    for hold in holds["last"][:most]:
        gap = f"; no Ready pod for {format_duration(hold['gapSeconds'])}" if hold["gapSeconds"] else ""
        yield f"  {hold['requestedAt']} {hold['pod']} by {hold['caller']}: {hold['message']}{gap}"


def _drain(drain: _Json | None, most: int | None) -> Iterator[str]:
    """Count a drain's outcomes, and name the pods; unless all are asked for, only the first troubled ones."""
    if drain is None or not drain["pods"]:
        return
    now, on, off = (
        ", ".join(f"{drain[key][outcome]} {text}" for outcome, text in _DRAINED.items() if drain[key][outcome])
        for key in ("now", "withDrains", "withoutDrains")
    )
    if drain["withDrains"][Outcome.SURGES] and not drain["roomChecked"]:
        on += ", if the replacements find room"
    if drain["whyOff"]:
        rows = [("now", f"{off} ({drain['whyOff']})"), ("with drains", on)]
    elif drain["observedIn"]:
        unlisted = f"in neither enforce nor drains.enforce: {_some(drain['observedIn'])}"
        rows = [("now", f"{now} ({unlisted})"), ("with drains", on), ("without drains", off)]
    else:
        rows = [("now, with drains", on), ("without drains", off)]
    yield from [on] if on == off else columns(rows)
    needs = [(flag, pod["pod"]) for pod in drain["pods"] for flag in pod["kubectlNeeds"]]
    for flag in sorted({flag for flag, _ in needs}):
        yield f"kubectl refuses without {flag}: {_some([pod for other, pod in needs if other == flag])}"
    quiet = () if most is None else (Outcome.NO_GAP, Outcome.STAYS)
    pods = [_drained_cells(pod) for pod in drain["pods"] if pod["withDrains"]["outcome"] not in quiet]
    yield from columns([("", "pod", "without", "with drains", "why"), *pods[:most]]) if pods else ()
    if most is not None and len(pods) > most:
        yield f"  and {len(pods) - most} more (--all)"


def _drained_cells(pod: _Json) -> tuple[str, ...]:
    on = pod["withDrains"]
    off = pod["withoutDrains"]
    why = on["message"] if on["outcome"] == off["outcome"] else f"{off['message']}; {on['message']}"
    return "", pod["pod"], off["outcome"], on["outcome"], why


def _node_state(answer: _Json) -> str | None:
    if why := answer.get("leftOut"):
        return f"left out ({why}); Bayplan does not move pods to or from it"
    if row := answer.get("standing"):
        state = "overloaded" if answer.get("overloaded") else "avoided"  # for slack, or the load assumed for new pods
        cool = "open to new pods"
        hot = f"{state} (below buoyancy.filterBelow)"
        if answer.get("steeredBy") == "webhook":
            cool = "open to moved pods"
            hot = f"{hot}; Bayplan moves no pod here, but the scheduler may place new ones"
        usual = "not measured" if row["confidence"] == "unknown" else cool
        return str(row["unusable"] or (hot if row["congested"] else usual))
    return None


def _node_summary(answer: _Json) -> Iterator[tuple[str, str]]:
    """Yield a node's load, who causes it, and what Bayplan can do about it."""
    if answer["load"]:
        estimated = answer.get("pressureEstimated", False)
        load = describe_load(answer["load"], answer["fullAt"], pressure=answer.get("pressure"), estimated=estimated)
        after = describe_load(answer["loadWithoutEvicted"], answer["fullAt"])
        yield "load", load + (f"; without the evicted pods, {after}" if after else "")
    users = columns([(user["pod"], describe_user(user)) for user in answer["topUsers"]])
    yield from (("" if at else "top users", line) for at, line in enumerate(users))
    pods = answer["pods"]
    wanted = sum(bool(pod["rules"]) for pod in pods)
    evictable = [pod for pod in pods if pod["verdict"] == "evictable"]
    rails = Counter(rail for pod in pods for rail in dict.fromkeys(refusal["rail"] for refusal in pod["rails"]))
    proposed = f", {wanted} proposed by a rule" if any(pod["proposed"] is not None for pod in pods) else ""
    yield "pods", f"{len(pods)} in all{proposed}, {sum(bool(pod['rails']) for pod in pods)} protected"
    if rails:
        yield "protected by", _some([f"{rail} ({count})" for rail, count in rails.most_common()])
    if evictable:
        yield "next", f"{evictable[0]['pod']}: {_verdict(evictable[0])}"
    for decision in (answer["lastRun"] or {}).get("decisions", ())[:1]:  # an eviction comes before refusals
        yield "last cycle", _decision(decision)


def _node_pods(answer: _Json, most: int | None) -> Iterator[str]:
    """Describe a node's pods; unless all are asked for, only the first candidates and the top users."""
    pods = answer["pods"]
    users = {user["pod"] for user in answer["topUsers"]}
    if most is None or len(pods) <= most:
        yield from _pods(pods)
        return
    first = sorted(pods, key=lambda pod: (pod["verdict"] != "evictable", pod["pod"] not in users))
    yield from _pods(first[:_PODS_OF_NODE])
    yield f"and {format_count(len(pods) - _PODS_OF_NODE, 'other pod')} (--all)"


def _own_hold(answer: _Json) -> _Json | None:
    """Return the open hold of the pod that is explained."""
    holds = (answer.get("heldEvictions") or {}).get("open", ()) if answer["kind"] == "pod" else ()
    return next((hold for hold in holds if hold["pod"] == answer["name"]), None)


def _headline(answer: _Json) -> str:
    subject = f"{answer['kind']} {answer['name']}"
    if hold := _own_hold(answer):
        return f"{subject} on {hold['node']}: {hold['caller']} is evicting it ({hold['state']})"
    eviction = answer.get("eviction") or {}
    states = {record["state"] for record in answer.get("records", ()) if record["pod"] == answer["name"]}
    if RecordState.OBSERVED in states and eviction.get("observed") and eviction["verdict"] == "stays":
        return f"{subject} on {answer['node']}: it stays; it would have left already, but is only observed"
    return _verdict_headline(answer, subject)


def _verdict_headline(answer: _Json, subject: str) -> str:
    if step := answer.get("planStep"):
        action = f"moves it to {step['to']}" if step["to"] else "evicts it"
        return f"{subject} on {answer['node']}: plan {step['plan']} {action} ({step['reason']})"
    if eviction := answer.get("eviction"):
        refused = [
            decision["rail"] for decision in (answer["lastRun"] or {}).get("decisions", ()) if "rail" in decision
        ]
        if refused and eviction["verdict"] != "stays":
            return f"{subject} on {answer['node']}: no rail protects it now, but the last cycle refused ({refused[0]})"
        destination = f"; it could move to {eviction['destination']}" if eviction["destination"] else ""
        return f"{subject} on {answer['node']}: {_verdict(eviction)}{destination}"
    if state := _node_state(answer):
        suspect = "; suspect, so services avoid it" if (answer.get("objectives") or {}).get("suspect") else ""
        return f"{subject}: {state}{suspect}"
    if answer["kind"] == "workload" and not answer["pods"] and not answer["pending"]:
        return f"{subject}: it has no pods"
    return f"{subject}: Pending" if answer["kind"] == "pod" else subject


def _verdict(eviction: _Json) -> str:
    observed = eviction.get("observed", False) and eviction["verdict"] != "stays"
    return _verdict_if_listed(eviction) + (" (only observed)" if observed else "")


def _verdict_if_listed(eviction: _Json) -> str:
    if (eviction.get("surge") or {}).get("detachedUntil"):
        return "it is detached, and serves until its replacement is Ready"
    if eviction["verdict"] == "evictable" and (action := eviction["rules"][0].get("action")):
        return f"it can be {_ACTIONS[action]}"
    if any(refusal["rail"] == READABLE for refusal in eviction["rails"]):  # for this user; Bayplan has its own rights
        return "whether it stays is not known, as some objects could not be read"
    return _VERDICTS[eviction["verdict"]]


def _section(title: str, lines: Iterable[str]) -> list[str]:
    body = [f"  {line}".rstrip() for line in lines]
    return ["", title, *body] if body else []


def columns(rows: Sequence[Sequence[str]]) -> list[str]:
    """Return each row as a line, with its cells padded to columns."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return ["  ".join(map(str.ljust, row, widths)) for row in rows]


def _number(value: float | None) -> str:
    return "unknown" if value is None else f"{value:.2f}"


def _some(names: Sequence[str]) -> str:
    return ", ".join(names[:_SHOWN]) + (f" and {len(names) - _SHOWN} more" if len(names) > _SHOWN else "")


def _rules(eviction: _Json) -> list[str]:
    lines = [
        f"{proposal['rule']} wants it {_ACTIONS[proposal.get('action')]} ({_rank(proposal)}): {proposal['reason']}"
        for proposal in eviction["rules"]
    ]
    lines += [
        f"{declined['rule']} sees {declined['trouble']}, but does not propose moving it ({declined['why']})"
        for declined in eviction["declined"]
    ]
    return lines or ["not known without signal history" if eviction["proposed"] is None else "no rule wants it moved"]


def _rank(rule: _Json) -> str:
    if "record" in rule:
        return "in an earlier cycle; the trouble lasts"
    return "in the descheduler's last cycle" if rule.get("reported") else f"candidate {rule['rank']}"


def _other_rules(eviction: _Json) -> list[str]:
    lines = [f"{skipped['rule']} does not apply: {skipped['why']}" for skipped in eviction.get("notProposed", ())]
    if unknown := eviction.get("notEvaluated"):
        rules = ", ".join(skipped["rule"] for skipped in unknown)
        lines.insert(0, f"not evaluated here ({rules}): {unknown[0]['why']}")
    return lines


def _rails(eviction: _Json) -> list[str]:
    return columns([(refusal["rail"], refusal["message"]) for refusal in eviction["rails"]])


def _surge(surge: _Json | None) -> list[str]:
    if surge is None:
        return []
    if surge["detachedUntil"]:
        return [f"in progress; the pod is given back by {surge['detachedUntil']}, or by `bayplan give-back`"]
    if surge.get("drawback"):
        return [f"possible, but a plain eviction is preferred: {surge['drawback']}"]
    return ["possible: its replacement would start first" if surge["possible"] else f"not possible: {surge['whyNot']}"]


def _what_if(changes: Iterable[_Json]) -> Iterator[str]:
    for what_if in changes:
        lifts = f"lifts {', '.join(what_if['lifts'])}; " if what_if["lifts"] else ""
        left = f"it stays ({', '.join(what_if['leaves'])})" if what_if["leaves"] else "nothing else keeps it"
        yield f"if {', and '.join(what_if['changes'])}: {lifts}{left}"


def _pods(pods: Iterable[_Json]) -> Iterator[str]:
    for pod in pods:
        yield f"{pod['pod']} on {pod['node']}: {_verdict(pod)}"
        if (pod.get("surge") or {}).get("detachedUntil"):
            continue
        yield from (f"  {line}" for line in (*(() if pod["proposed"] is None else _rules(pod)), *_rails(pod)))


def sparkline(values: Sequence[float | None], *, threshold: float, bad: str) -> tuple[str, str]:
    """Return a sparkline, and a line that marks the values beyond the threshold.

    The scale includes 0 and the threshold. An unknown value is drawn as a dot. In a long series, each bar shows the
    worst of several values.
    """
    worst = max if bad == "above" else min
    size = max(1, math.ceil(len(values) / _WIDTH))
    groups = ([sample for sample in values[at : at + size] if sample is not None] for at in range(0, len(values), size))
    points = [worst(group) if group else None for group in groups]
    scale = [0.0, threshold, *(point for point in points if point is not None)]
    low = min(scale)
    span = max(scale) - min(scale) or 1.0
    bars = ("·" if point is None else _BARS[round((point - low) / span * (len(_BARS) - 1))] for point in points)
    marks = (" " if point is None or worst(point, threshold) == threshold else "^" for point in points)
    return "".join(bars), "".join(marks)


def _sparklines(series: Iterable[_Json]) -> list[str]:
    rows = []
    for curve in series:
        bars, marks = sparkline(curve["values"], threshold=curve["threshold"], bad=curve["bad"])
        average = f", average {_number(curve['average'])}" if "average" in curve else ""
        span = duration_text(curve["step"] * (len(curve["values"]) - 1))
        figures = f"{span}, now {_number(curve['values'][-1])}{average}, threshold {curve['threshold']:g}"
        rows += [(curve["name"], bars, figures)] + ([("", marks, "")] if "^" in marks else [])
    return columns(rows)


def _nodes(placement: _Json, own: str | None, most: int | None) -> Iterator[str]:
    if placement["exempt"]:
        yield f"every node passes: {placement['exempt']}"
    if immovable := placement.get("immovable"):
        node = immovable["pinnedNode"]
        result = f"so it prefers {node}, which is pinned already" if node else "but no pinned node is fit for it"
        yield f"the pod can never move (rail {immovable['rail']}), {result}"
    if "packedOn" in placement:
        node = placement["packedOn"]
        yield f"the pod is packed on {node}, the fullest node with room at its peak" if node else _NOT_PACKED
    yield from placement.get("sampling", ())
    groups: dict[tuple[int, str], list[_Json]] = {}
    for row in placement["nodes"]:
        rank, text = _group(row)
        groups.setdefault((-1, f"(its own) {text}") if row["node"] == own else (rank, text), []).append(row)
    for (_, text), rows in sorted(groups.items()):
        yield f"{len(rows)} {text}"
        rows.sort(key=lambda row: (-row["score"], -(row.get("headroom") or 0)))
        yield from columns([("", *_node_cells(row), _score(row)) for row in rows[:most]])
        if most is not None and len(rows) > most:
            yield f"  and {len(rows) - most} more (--all)"


def _group(row: _Json) -> tuple[int, str]:
    if row["reason"]:
        return 0, f"refused: {row['text'].removeprefix('node(s) ')}"
    if row["spared"]:
        return 1, "feasible, although below buoyancy.filterBelow"
    if row.get("unusable"):
        return 2, f"passed, but {row['unusable']}"
    if row.get("leftOut"):
        return 2, f"passed, but left out ({row['leftOut']})"
    return (4, "feasible") if row["confidence"] == "full" else (3, "feasible, not fully measured")


def _score(row: _Json) -> str:
    reason = row.get("scoreReason")
    return f"score {row['score']}" if reason is None else f"score {row['score']}: {reason}"


def _node_cells(row: _Json) -> tuple[str, ...]:
    resources = ", ".join(
        f"{name} {reading['state'] if reading['score'] is None else _number(reading['score'])}"
        + (f" ({reading['pressure']:.2f} of it pressure)" if round(reading.get("pressure", 0), 2) else "")
        + (f" ({reading['assumed']:+.2f} assumed)" if reading["assumed"] else "")
        for name, reading in row["resources"].items()
    )
    slack = "" if row.get("slack") is None else f", slack {row['slack']:.2f}"
    return row["node"], f"headroom {_number(row.get('headroom'))}{slack}", resources + _expected(row)


def _expected(row: _Json) -> str:
    """Describe a node's expected load, if nodes are ranked by it."""
    return "".join(
        f"; {name} expected to peak at {expected['peak']:.0%}"
        + (
            f", above {expected['limit']:.0%} for {share:.0%} of the time"
            if (share := round(expected["timeOverLimit"], 2))
            else ""
        )
        for name, expected in row.get("expected", {}).items()
    )


def _decision(decision: _Json) -> str:
    if "rail" in decision:
        why = f"by {decision['rail']}: {decision['message']}"
    else:
        why = f"to {decision.get('destination', 'any node')}"
    return f"{decision.get('pod', decision.get('trouble'))} {decision['decision']} {why}"


def _descheduler(answer: _Json, most: int | None) -> Iterator[str]:
    if "state" in (state := answer.get("descheduler", {})):
        cause = f" ({state['cause']})" if state.get("cause") else ""
        yield f"state, {state.get('updatedAt', 'undated')}: {state['state']}{cause}"
    if run := answer.get("lastRun"):
        yield f"last cycle, {run.get('at', 'undated')}: {run.get('summary', 'no summary')}"
        yield from (f"  {_decision(decision)}" for decision in run["decisions"][:most])
        if most is not None and len(run["decisions"]) > most:
            yield f"  and {len(run['decisions']) - most} more (--all)"
    yield from (f"{event['reason']}, {event['at']}: {event['message']}" for event in answer.get("events", ()))


def _plan(plan: _Json) -> Iterator[str]:
    yield f"{plan['phase']}: {plan['reason'] or 'in progress'}"
    yield f"trigger {plan['trigger']}, mode {plan['mode']}, policy {plan['policyHash']}"
    yield f"placed {plan['placed']}, moved {plan['moved']}, evicted {plan['evicted']}"
    if plan["vector"]:
        yield "chosen by " + ", ".join(f"{name} {value}" for name, value in plan["vector"].items())
    yield from (
        f"{condition['type']}: {condition['status']} ({condition['reason']}) {condition['message']}"
        for condition in plan["conditions"] or ()
    )
    steps = [[entry[key] or "-" for key in _STEP] for entry in plan["entries"]]
    yield from ["", *columns([_STEP, *steps])] if steps else ()


def _record_title(record: _Json) -> str:
    return f"{record['at']} {record['pod']} from {record['node']}: {record['state']} (record {record['name']})"


def _record_titles(records: Sequence[_Json], most: int | None) -> Iterator[str]:
    for record in records[:most]:
        yield _record_title(record) + {True: ", helped", False: ", in vain", None: ""}[record["helped"]]
    if most is not None and len(records) > most:
        yield f"and {len(records) - most} older (--all)"


def _records(records: Sequence[_Json], most: int | None) -> Iterator[str]:
    for record in records[:most]:
        yield _record_title(record)
        changes = (
            f"{name} {_number(record['before'].get(name))} to {value:.2f}" for name, value in record["after"].items()
        )
        lines = {
            f"rule {record['rule']}": record["reason"],
            "evidence": ", ".join(f"{name} {value:.3g}" for name, value in record["evidence"].items()),
            "policy": record["policyHash"],
            "expected on": record["destination"],
            "possible nodes": _some(record["alternatives"]),
            "surge": record["surge"]
            and ": ".join(filter(None, (record["surge"]["phase"], record["surge"]["message"]))),
            "Eviction API": record["answer"],
            "landing": record["landing"],
            "replacement": record["replacement"]
            and f"{record['replacement']} on {record['replacementNode'] or 'no node'}",
            "as expected": {"destination": "yes", "alternative": "no, on another possible node", "other": "no"}.get(
                record["landedOn"]
            ),
            "effect": ", ".join(changes),
            "benefit": record["benefit"]
            and record["benefit"]["message"] + ("" if record["benefit"]["final"] else " so far"),
            "helped": {True: "yes", False: "no"}.get(record["helped"]),
        }
        yield from columns([("", name, text) for name, text in lines.items() if text])
    if most is not None and len(records) > most:
        yield f"and {len(records) - most} older (--all)"
