"""Renders an explanation as text: the answer first, then the reasons, then any missing information."""

import math
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final

from bayplan.explain import history_printing
from bayplan.explain.layout import SHOWN, Detail, Json, section, to_the_second
from bayplan.explain.layout import columns as columns  # noqa: PLC0414  # other commands import it from here
from bayplan.explain.load import describe_load, describe_user, measured_scores
from bayplan.explain.namespaced_printing import describe_moves, describe_past, describe_state
from bayplan.policy.choice import Origin
from policies.drains.preview import Outcome
from policies.eviction.checks.cluster import READABLE
from policies.explain.evaluation import NOT_PROPOSED
from policies.explain.rule_reasons import NOT_MEASURED
from policies.values.evictions import RecordState
from policies.values.formatting import format_count, format_duration, format_share, format_slack, name_some
from policies.values.messages import without_pod_name
from policies.values.resources import CPU, MEMORY

_NOT_PACKED: Final = "the pod is not packed: its peak is unknown, or no suitable node has room for that"
_BARS: Final = "▁▂▃▄▅▆▇█"
_WIDTH: Final = 60
_PODS_OF_NODE: Final = 3
_NOTABLE_LOAD: Final = 0.05  # of a node
_ACTIONS: Final = {None: "moved", "restart": "restarted", "clean-up": "removed"}
_DRAINED: Final = {
    Outcome.HANGS: "would hang",
    Outcome.GAP: "with downtime",
    Outcome.UNKNOWN: "unknown",
    Outcome.SURGES: "replaced first",
    Outcome.NO_GAP: "without downtime",
    Outcome.STAYS: "would stay",
}
_DRAINED_POD: Final = {Outcome.GAP: "downtime", Outcome.SURGES: "no downtime", Outcome.NO_GAP: "no downtime"}
_AFTER_HOLD: Final = (
    "once its replacement is Ready, or the time is up, the caller's next try evicts it, if its PDB allows that",
    "if the caller stops retrying, the pod stays and its replacement goes",
)
_VERDICTS: Final = {
    "stays": "it stays",
    "evictable": "Bayplan wants to move it, if another node fits it",
    "unprotected": "it stays unless Bayplan finds a reason to move it",
}
# These gaps come with nearly every answer, and the user cannot close them.
_USUAL_GAPS: Final = {
    "anti-affinity": "other pods' anti-affinity",
    "whole-cluster checks": "checks that need the whole cluster",
    "extender state": "the active plan",
    "surges": "whether a replacement may start first",
    "drain's surges": "whether a replacement may start first",
}
_GAP_LABELS: Final = {"node verdicts": "which nodes accept pods", "rules and history": "past load"}


def render(answer: Json, *, everything: bool, wide: bool = False) -> Iterator[str]:
    """Yield the lines of an explanation.

    Long lists are truncated unless `everything` is set. `wide` adds the numbers behind the answer.
    """
    detail = Detail(most=None if everything else SHOWN, wide=wide)
    yield from _within_namespace(answer, detail.most) if answer.get("namespaceOnly") else _in_full(answer, detail)
    yield from section("Not known", _gaps(answer, detail))


def _gaps(answer: Json, detail: Detail) -> Iterator[str]:
    missing = answer["missing"]
    folded = [] if detail.wide else [what for what in missing if what in _USUAL_GAPS]
    yield from (f"{_GAP_LABELS.get(what, what)}: {why}" for what, why in missing.items() if what not in folded)
    if folded and _expects_a_move(answer):
        labels = dict.fromkeys(_USUAL_GAPS[what] for what in folded)
        yield f"not fully checked here (-o wide says why): {'; '.join(labels)}"


def _expects_a_move(answer: Json) -> bool:
    """Return whether the answer says that a pod can move. A check that was left out could still prevent that."""
    judged = [answer.get("eviction") or {}, *answer.get("pods", ())]
    if any(pod.get("verdict") == "evictable" for pod in judged):
        return True
    drained = (answer.get("drain") or {}).get("pods", ())
    return any(pod["withDrains"]["outcome"] == Outcome.SURGES for pod in drained)


def _within_namespace(answer: Json, most: int | None) -> Iterator[str]:
    yield describe_state(answer)
    yield "you may not read Bayplan's policy, so this is what the namespace shows; the mode is not known"
    nothing = "not known" if "events" in answer["missing"] else "no Event or annotation of Bayplan's tells of a move"
    yield from section("What happened", [*describe_past(answer, most and 2 * most)] or [nothing])
    yield from section("Pending", (f"{pod}: {why}" for pod, why in answer["waiting"].items()))
    yield from section("What is set (docs/setup/application-teams.md)", answer["settings"])


def _policy_lines(answer: Json, detail: Detail) -> Iterator[str]:
    """Say which policy the answer uses, unless that is the installed one, and whether Bayplan acts."""
    origin = " ".join(answer["judgedBy"][key] for key in ("origin", "name")).strip()
    if answer["judgedBy"]["origin"] != Origin.INSTALLED:
        reported = answer.get("reportedMode")
        actual = f"the descheduler last ran in mode {reported}" if reported else "the cluster's mode is not known"
        yield f"the policy ({origin}) is only tried here; {actual}"
    if detail.wide or not _has_said_observing(answer):
        yield answer["enforce"]["message"]
    if detail.wide:
        yield f"policy {answer['policyHash']} ({origin}), mode {answer['mode']}"


def _has_said_observing(answer: Json) -> bool:
    """Return whether a line on what a node waits for already says that Bayplan acts nowhere."""
    if answer["kind"] != "node" or answer["mode"] != "observe":
        return False
    return any("only observes" in wait["message"] for wait in answer.get("waiting", ()))


def _describe_if_enrolled(eviction: Json) -> list[str]:
    if "ifEnrolled" not in eviction:
        return []
    checks = eviction["ifEnrolled"]["rails"]
    assumption = (
        "the pod is out of scope today, but `bayplan assess` assumes that Bayplan places every namespace's pods"
    )
    if checks is None:
        return [assumption]
    outcome = f"it still stays ({', '.join(checks)})" if checks else "it may move"
    return [assumption, f"once Bayplan places this pod, {outcome}"]


def _in_full(answer: Json, detail: Detail) -> Iterator[str]:
    yield _headline(answer)
    yield from (wait["message"] for wait in answer.get("waiting", ()))
    if "mode" in answer:
        yield from _policy_lines(answer, detail)
    yield from _describe_if_enrolled(answer.get("eviction") or {})
    yield from section("Why it is here", describe_moves(answer.get("moves") or _recorded_arrival(answer)))
    is_node = answer["kind"] == "node"
    if is_node:
        yield from section("Summary", columns([*_node_summary(answer, detail)]))
    yield from section("Objectives", _objectives(answer.get("objectives"), detail))
    requests = (f"{advice['service']}: {advice['message']}" for advice in answer.get("higherRequests", ()))
    yield from section("CPU requests", requests)
    yield from section("Delayed evictions", _holds(answer.get("heldEvictions"), detail))
    if pending := answer.get("pending"):
        yield from section(
            f"kube-scheduler's status for {pending['pod']}", [pending["scheduler"] or "has not tried it yet"]
        )
        yield from section("Rules of its scheduler", answer.get("schedulerRules", ()))
        yield from section("Can Bayplan make room?", pending["plans"])
    yield from _deferred_resize(answer.get("deferredResize"))
    if hold := _own_hold(answer):  # no rule or safety check has a say
        yield from section("What comes next", _AFTER_HOLD if hold["held"] else ())
    elif answer.get("eviction"):
        yield from _moving(answer, detail)
    yield from section("Consolidation", _consolidation(answer.get("consolidation"), detail))
    yield from section("History (^ marks values beyond the threshold)", _sparklines(answer, detail))
    yield from section("Pods", _node_pods(answer, detail) if is_node else _pods(answer.get("pods", ()), detail))
    yield from section("If it were drained", _drain(answer.get("drain"), detail))
    if steering := answer.get("steering"):
        yield from section(f"Choice of node for {steering['pod']}", steering["messages"])
    if placement := answer.get("placement"):
        yield from section(
            "Nodes that Bayplan would allow (kube-scheduler also has its own filters)", _nodes(answer, detail)
        )
        opened = (
            f"if {what_if['change']}: {name_some(what_if['opens'], most=SHOWN)}"
            for what_if in placement.get("whatIf", ())
        )
        yield from section("What would open more nodes", opened if detail.wide or pending else ())
    if answer.get("plan"):
        yield from section("Plan", history_printing.describe_plan(answer["plan"], detail))
    yield from section("Descheduler", history_printing.describe_descheduler(answer, detail))
    titles_only = is_node and detail.most is not None and not detail.wide
    records = history_printing.describe_records(answer.get("records", ()), detail, titles_only=titles_only)
    yield from section("Evictions", records)


def _moving(answer: Json, detail: Detail) -> Iterator[str]:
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


def _recorded_arrival(answer: Json) -> Iterator[Json]:
    """Yield the move that a pod came by. The extender, unlike admission, leaves no mark on the pod."""
    if answer["kind"] != "pod":
        return
    for record in answer.get("records", ()):
        if record["landing"] and record["replacement"] == answer["name"].rpartition("/")[2]:
            cause = f"moved off {record['node']} ({record['rule']}): {record['reason']}"
            yield {"at": record["at"], "pod": record["replacement"], "replaces": record["pod"], "cause": cause}


def _deferred_resize(found: Json | None) -> list[str]:
    return section("Deferred resize", [f"the kubelet has yet to add {found['adds']}", *found["plans"]] if found else ())


def _objectives(found: Json | None, detail: Detail) -> list[str]:
    if found is None:
        return []
    about_node = (("the node is suspect", found["suspect"]), ("the node's limit", found["nodeLimit"]))
    lines = [f"{title}: {finding['message']}" for title, finding in about_node if finding]
    for service in found["services"][: detail.most]:
        lines.append("{} ({}): {}".format(*service_cells(service)))
        lines += [f"  evidence: {service['evidence']}"] if service["evidence"] else []
    lines += detail.rest(found["services"])
    return [f"as of {format_duration(found['age'])} ago", *lines] if lines and found["stale"] else lines


def service_cells(service: Json) -> tuple[str, str, str]:
    """Return a service's name, its state, and its latency with what is being done."""
    replicas = service["replicas"]
    state = service["state"] + (f" by {replicas['missing']} of {replicas['measured']}" if replicas["missing"] else "")
    return service["name"], state, "; ".join(filter(None, (service["message"], service["action"])))


def _consolidation(found: Json | None, detail: Detail) -> Iterator[str]:
    if found is None:
        return
    yield found["message"]
    pins = found.get("pinnedBy", ())
    checks = (pin["rail"] + ("" if pin["lasting"] else " (for now)") for pin in pins)
    shown = zip(pins[: detail.most], checks, strict=False)
    yield from columns([("", pin["pod"], check, without_pod_name(pin["message"], pin["pod"])) for pin, check in shown])
    yield from detail.rest(pins, indent="  ")


def _holds(holds: Json | None, detail: Detail) -> Iterator[str]:
    if holds is None:
        return
    rows = [
        (hold["pod"], hold["node"], f"by {hold['caller']}", f"{hold['state']}: {hold['message']}")
        for hold in holds["open"]
    ]
    yield from columns(rows[: detail.most])
    yield from detail.rest(rows)
    if holds["ended"]:
        yield f"ended: {holds['ended']['message']}"
    for hold in holds["last"][: detail.most]:
        gap = f"; no Ready pod for {format_duration(hold['gapSeconds'])}" if hold["gapSeconds"] else ""
        yield f"  {to_the_second(hold['requestedAt'])} {hold['pod']} by {hold['caller']}: {hold['message']}{gap}"


def _drain(drain: Json | None, detail: Detail) -> Iterator[str]:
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
        unlisted = f"in neither enforce nor drains.enforce: {name_some(drain['observedIn'], most=SHOWN)}"
        rows = [("now", f"{now} ({unlisted})"), ("with drains", on), ("without drains", off)]
    else:
        rows = [("now, with drains", on), ("without drains", off)]
    yield from [on] if on == off else columns(rows)
    needs = [(flag, pod["pod"]) for pod in drain["pods"] for flag in pod["kubectlNeeds"]]
    for flag in sorted({flag for flag, _ in needs}):
        yield f"kubectl refuses without {flag}: {name_some([pod for other, pod in needs if other == flag], most=SHOWN)}"
    quiet = () if detail.most is None else (Outcome.NO_GAP, Outcome.STAYS)
    pods = [_drained_cells(pod) for pod in drain["pods"] if pod["withDrains"]["outcome"] not in quiet]
    yield from columns([("", "pod", "without", "with drains", "why"), *pods[: detail.most]]) if pods else ()
    yield from detail.rest(pods, indent="  ")


def _drained_cells(pod: Json) -> tuple[str, ...]:
    on = pod["withDrains"]
    off = pod["withoutDrains"]
    why = on["message"] if on["outcome"] == off["outcome"] else f"{off['message']}; {on['message']}"
    return "", pod["pod"], *(_DRAINED_POD.get(case["outcome"], case["outcome"]) for case in (off, on)), why


def _node_state(answer: Json) -> str | None:
    if why := answer.get("leftOut"):
        return f"left out ({why}); Bayplan does not move pods to or from it"
    row = answer.get("standing")
    if not row:
        return _load(answer["load"], answer["fullAt"]) if answer.get("load") else None
    if row["unusable"]:
        return str(row["unusable"])
    if row["congested"]:
        return _busy_state(answer)
    is_open = "open to moved pods" if answer.get("steeredBy") == "webhook" else "open to new pods"
    return "not measured" if row["confidence"] == "unknown" else is_open


def _busy_state(answer: Json) -> str:
    by_webhook = answer.get("steeredBy") == "webhook"
    effect = "Bayplan moves no pod to it, but the scheduler may place new ones" if by_webhook else "new pods avoid it"
    if not answer.get("overloaded"):
        return f"avoided, for the load expected from new pods or for a slow service; {effect}"
    load = answer["load"]
    busiest = max(load, key=load.__getitem__)
    state = f"overloaded ({_load({busiest: load[busiest]}, answer['fullAt'])}); {effect}"
    # Between the two thresholds nothing moves, which looks like a fault unless it is said.
    is_said = any(wait["kind"] == "node" for wait in answer.get("waiting", ()))
    if busiest == CPU and load[CPU] <= answer.get("movesAbove", 0) and not is_said:
        return f"{state}. Pods are moved off for load only above {format_share(answer['movesAbove'])}"
    return state


def _load(scores: Mapping[str, float], full_at: Mapping[str, float]) -> str:
    """Describe a node's load as `kubectl top` would: `cpu 5%, memory 2%`. Unused resources are left out."""
    return ", ".join(
        f"{name} {format_share(max(score, 0.0) * full_at.get(name, 1.0))}"
        for name, score in scores.items()
        if name in {CPU, MEMORY} or round(score, 2)
    )


def _node_summary(answer: Json, detail: Detail) -> Iterator[tuple[str, str]]:
    """Yield a node's load, who causes it, and what Bayplan can do about it."""
    if answer["load"]:
        estimated = answer.get("pressureEstimated", False)
        load = describe_load(answer["load"], answer["fullAt"], pressure=answer.get("pressure"), estimated=estimated)
        after = describe_load(answer["loadWithoutEvicted"], answer["fullAt"])
        yield "load", load + (f"; without the evicted pods, {after}" if after else "")
    if (row := answer.get("standing")) and detail.wide:
        yield "scores", _scores(row)
    users = columns([(user["pod"], describe_user(user)) for user in answer["topUsers"]])
    yield from (("" if at else "top users", line) for at, line in enumerate(users))
    pods = answer["pods"]
    wanted = sum(bool(pod["rules"]) for pod in pods)
    evictable = [pod for pod in pods if pod["verdict"] == "evictable"]
    checks = Counter(check for pod in pods for check in dict.fromkeys(refusal["rail"] for refusal in pod["rails"]))
    proposed = f", {wanted} that Bayplan wants to move" if wanted else ""
    yield "pods", f"{len(pods)} in all{proposed}, {sum(bool(pod['rails']) for pod in pods)} that may not move"
    if checks:
        yield "blocked by", name_some([f"{check} ({count})" for check, count in checks.most_common()], most=SHOWN)
    if evictable:
        yield "next", f"{evictable[0]['pod']}: {_verdict(evictable[0])}"
    for decision in (answer["lastRun"] or {}).get("decisions", ())[:1]:  # an eviction comes before refusals
        yield "last cycle", history_printing.describe_decision(decision)


def _node_pods(answer: Json, detail: Detail) -> Iterator[str]:
    """Describe a node's pods; unless all are asked for, only the first candidates and the top users."""
    pods = answer["pods"]
    users = {user["pod"] for user in answer["topUsers"]}
    if detail.most is None or len(pods) <= detail.most:
        yield from _pods(pods, detail)
        return
    first = sorted(pods, key=lambda pod: (pod["verdict"] != "evictable", pod["pod"] not in users))
    yield from _pods(first[:_PODS_OF_NODE], detail)
    yield f"and {format_count(len(pods) - _PODS_OF_NODE, 'other pod')} (--all)"


def _own_hold(answer: Json) -> Json | None:
    """Return the open hold of the pod that is explained."""
    holds = (answer.get("heldEvictions") or {}).get("open", ()) if answer["kind"] == "pod" else ()
    return next((hold for hold in holds if hold["pod"] == answer["name"]), None)


def _headline(answer: Json) -> str:
    subject = f"{answer['kind']} {answer['name']}"
    if answer.get("plan"):
        return f"{subject}: {history_printing.summarise_plan(answer['plan'])}"
    if answer["kind"] == "eviction":
        return f"eviction of {history_printing.summarise_record(answer['records'][0])}"
    if hold := _own_hold(answer):
        return f"{subject} on {hold['node']}: {hold['caller']} is evicting it ({hold['state']})"
    eviction = answer.get("eviction") or {}
    states = {record["state"] for record in answer.get("records", ()) if record["pod"] == answer["name"]}
    if RecordState.OBSERVED in states and eviction.get("observed") and eviction["verdict"] == "stays":
        return f"{subject} on {answer['node']}: it stays; it would have left already, but is only observed"
    return _verdict_headline(answer, subject)


def _verdict_headline(answer: Json, subject: str) -> str:
    if step := answer.get("planStep"):
        action = f"moves it to {step['to']}" if step["to"] else "evicts it"
        return f"{subject} on {answer['node']}: plan {step['plan']} {action} ({step['reason']})"
    if eviction := answer.get("eviction"):
        refused = [
            decision["rail"] for decision in (answer["lastRun"] or {}).get("decisions", ()) if "rail" in decision
        ]
        if refused and eviction["verdict"] != "stays":
            blocked = f"nothing blocks a move now, but the last cycle was blocked ({refused[0]})"
            return f"{subject} on {answer['node']}: {blocked}"
        destination = f"; it could move to {eviction['destination']}" if eviction["destination"] else ""
        verdict = _verdict(eviction)
        if verdict == _VERDICTS["stays"] and any(wait["inSeconds"] is not None for wait in answer.get("waiting", ())):
            verdict += " for now"
        return f"{subject} on {answer['node']}: {verdict}{destination}"
    if state := _node_state(answer):
        suspect = "; suspect, so services avoid it" if (answer.get("objectives") or {}).get("suspect") else ""
        return f"{subject}: {state}{suspect}"
    if answer["kind"] == "workload":
        return f"{subject}: {_workload_state(answer)}"
    return f"{subject}: Pending" if answer["kind"] == "pod" else subject


def _workload_state(answer: Json) -> str:
    if answer["pending"]:
        return f"{answer['pending']['pod']} is Pending"
    if not answer["pods"]:
        return "it has no pods"
    if wanted := sum(bool(pod["rules"]) for pod in answer["pods"]):
        return f"Bayplan wants to move {wanted} of its pods"
    return f"its pods run on {name_some(sorted({pod['node'] for pod in answer['pods']}), most=SHOWN)}"


def _verdict(eviction: Json) -> str:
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
    return _VERDICTS[eviction["verdict"]]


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


def _pods(pods: Iterable[Json], detail: Detail) -> Iterator[str]:
    for pod in pods:
        yield f"{pod['pod']} on {pod['node']}: {_verdict(pod)}"
        if (pod.get("surge") or {}).get("detachedUntil"):
            continue
        yield from (f"  {line}" for line in (*_rules(pod, detail), *_checks(pod)))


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


def _sparklines(answer: Json, detail: Detail) -> list[str]:
    """Draw the series. One that has stayed within its threshold says little, so only `wide` shows it."""
    rows = []
    for curve in answer.get("series", ()):
        bars, marks = sparkline(curve["values"], threshold=curve["threshold"], bad=curve["bad"])
        if "^" in marks or detail.wide:
            rows.append((curve["name"].replace(" slack of ", " of "), bars, _figures(curve, answer.get("fullAt", {}))))
        if "^" in marks:
            rows.append(("", marks, ""))
    return columns(rows)


def _figures(curve: Json, full_at: Mapping[str, float]) -> str:
    def worded(value: float | None) -> str:
        if value is None:
            return "unknown"
        if curve["bad"] == "below":  # how far a service is from its objective
            return format_slack(value)
        return format_share(value * full_at.get(curve["name"].split()[0], 1.0))

    span = format_duration(curve["step"] * (len(curve["values"]) - 1))
    average = f", on average {worded(curve['average'])}" if "average" in curve else ""
    return f"last {span}, now {worded(curve['values'][-1])}{average}, threshold {worded(curve['threshold'])}"


def _nodes(answer: Json, detail: Detail) -> Iterator[str]:
    placement = answer["placement"]
    if placement["exempt"]:
        yield f"every node passes: {placement['exempt']}"
    if immovable := placement.get("immovable"):
        node = immovable["pinnedNode"]
        result = f"so it prefers {node}, which has such pods already" if node else "but no node with such pods suits it"
        yield f"the pod can never move ({immovable['rail']}), {result}"
    if "packedOn" in placement:
        node = placement["packedOn"]
        yield f"the pod is packed on {node}, the fullest node with room at its peak" if node else _NOT_PACKED
    yield from placement.get("sampling", ())
    groups: dict[tuple[int, str], list[Json]] = {}
    for row in placement["nodes"]:
        rank, text = _group(row)
        groups.setdefault((-1, f"(its own) {text}") if row["node"] == answer.get("node") else (rank, text), []).append(
            row
        )
    for (_, text), rows in sorted(groups.items()):
        yield f"{len(rows)} {text}"
        rows.sort(key=lambda row: (-row["score"], -(row.get("headroom") or 0)))
        cells = [_node_cells(row, answer.get("fullAt", {}), detail) for row in rows[: detail.most]]
        yield from columns(cells)
        yield from detail.rest(rows, indent="  ")


def _group(row: Json) -> tuple[int, str]:
    if row["reason"] == "buoyancy":
        return 0, "filtered out: too busy for new pods (which causes no scale-up)"
    if row["reason"]:
        return 0, f"filtered out: {row['text'].removeprefix('node(s) ')}"
    if row["spared"]:
        return 1, "allowed, although busy"
    if row.get("unusable"):
        return 2, f"allowed, but {row['unusable']}"
    if row.get("leftOut"):
        return 2, f"allowed, but left out ({row['leftOut']})"
    return (4, "allowed") if row["confidence"] == "full" else (3, "allowed, not fully measured")


def _node_cells(row: Json, full_at: Mapping[str, float], detail: Detail) -> tuple[str, ...]:
    reason = row.get("scoreReason")
    if detail.wide:
        return "", row["node"], _scores(row), f"score {row['score']}" + (f": {reason}" if reason else "")
    readings = row["resources"]
    unmeasured = [f"{name} not measured" for name, reading in readings.items() if reading["score"] is None]
    load = ", ".join(filter(None, (_load(measured_scores(row), full_at), *unmeasured)))
    notes = [f"less preferred: {reason}"] if reason else []
    if any(reading["assumed"] >= _NOTABLE_LOAD for reading in readings.values()):
        notes.append("more load is expected from new pods")
    if (row.get("slack") or 0) < 0:
        notes.append(f"a service there is {format_slack(row['slack'])}")
    return "", row["node"], load, "; ".join(notes)


def _scores(row: Json) -> str:
    """Describe a node by the numbers that the extender uses."""

    def number(value: float | None) -> str:
        return "unknown" if value is None else f"{value:.2f}"

    resources = ", ".join(
        f"{name} {reading['state'] if reading['score'] is None else number(reading['score'])}"
        + (f" ({reading['pressure']:.2f} of it pressure)" if round(reading.get("pressure", 0), 2) else "")
        + (f" ({reading['assumed']:+.2f} assumed)" if round(reading["assumed"], 2) else "")
        for name, reading in row["resources"].items()
    )
    slack = "" if row.get("slack") is None else f", slack {row['slack']:.2f}"
    return f"headroom {number(row.get('headroom'))}{slack}  {resources}{_expected(row)}"


def _expected(row: Json) -> str:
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
