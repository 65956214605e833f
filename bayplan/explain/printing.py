"""Renders an explanation as text: the answer first, then the reasons, then any missing information."""

from collections import Counter
from collections.abc import Iterator
from typing import Final

from bayplan.cluster.load import describe_load, describe_user
from bayplan.cluster.policy_choice import Origin
from bayplan.explain.text import history
from bayplan.explain.text.drains import describe_drain, describe_holds
from bayplan.explain.text.layout import SHOWN, Detail, Json, section
from bayplan.explain.text.moves import VERDICTS, describe_moving, describe_pods, describe_verdict
from bayplan.explain.text.namespaced import describe_moves, describe_past, describe_state
from bayplan.explain.text.placement import describe_placement, describe_scores, describe_usage
from bayplan.explain.text.sparklines import draw_history
from bayplan.objectives.wording import service_cells
from bayplan.terminal import columns
from policies.drains.preview import Outcome
from policies.values.evictions import RecordState
from policies.values.formatting import format_count, format_duration, format_share, name_some
from policies.values.messages import without_pod_name
from policies.values.resources import CPU

_PODS_OF_NODE: Final = 3
_AFTER_HOLD: Final = (
    "once its replacement is Ready, or the time is up, the caller's next try evicts it, if its PDB allows that",
    "if the caller stops retrying, the pod stays and its replacement goes",
)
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
    yield from section("Delayed evictions", describe_holds(answer.get("heldEvictions"), detail))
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
        yield from describe_moving(answer, detail)
    yield from section("Consolidation", _consolidation(answer.get("consolidation"), detail))
    yield from section("History (^ marks values beyond the threshold)", draw_history(answer, detail))
    yield from section("Pods", _node_pods(answer, detail) if is_node else describe_pods(answer.get("pods", ()), detail))
    yield from section("If it were drained", describe_drain(answer.get("drain"), detail))
    if steering := answer.get("steering"):
        yield from section(f"Choice of node for {steering['pod']}", steering["messages"])
    if placement := answer.get("placement"):
        yield from section(
            "Nodes that Bayplan would allow (kube-scheduler also has its own filters)",
            describe_placement(answer, detail),
        )
        opened = (
            f"if {what_if['change']}: {name_some(what_if['opens'], most=SHOWN)}"
            for what_if in placement.get("whatIf", ())
        )
        yield from section("What would open more nodes", opened if detail.wide or pending else ())
    if answer.get("plan"):
        yield from section("Plan", history.describe_plan(answer["plan"], detail))
    yield from section("Descheduler", history.describe_descheduler(answer, detail))
    titles_only = is_node and detail.most is not None and not detail.wide
    records = history.describe_records(answer.get("records", ()), detail, titles_only=titles_only)
    yield from section("Evictions", records)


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


def _consolidation(found: Json | None, detail: Detail) -> Iterator[str]:
    if found is None:
        return
    yield found["message"]
    pins = found.get("pinnedBy", ())
    checks = (pin["rail"] + ("" if pin["lasting"] else " (for now)") for pin in pins)
    shown = zip(pins[: detail.most], checks, strict=False)
    yield from columns([("", pin["pod"], check, without_pod_name(pin["message"], pin["pod"])) for pin, check in shown])
    yield from detail.rest(pins, indent="  ")


def _node_state(answer: Json) -> str | None:
    if why := answer.get("leftOut"):
        return f"left out ({why}); Bayplan does not move pods to or from it"
    row = answer.get("standing")
    if not row:
        return describe_usage(answer["load"], answer["fullAt"]) if answer.get("load") else None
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
    state = f"overloaded ({describe_usage({busiest: load[busiest]}, answer['fullAt'])}); {effect}"
    # Between the two thresholds nothing moves, which looks like a fault unless it is said.
    is_said = any(wait["kind"] == "node" for wait in answer.get("waiting", ()))
    if busiest == CPU and load[CPU] <= answer.get("movesAbove", 0) and not is_said:
        return f"{state}. Pods are moved off for load only above {format_share(answer['movesAbove'])}"
    return state


def _node_summary(answer: Json, detail: Detail) -> Iterator[tuple[str, str]]:
    """Yield a node's load, who causes it, and what Bayplan can do about it."""
    if answer["load"]:
        estimated = answer.get("pressureEstimated", False)
        load = describe_load(answer["load"], answer["fullAt"], pressure=answer.get("pressure"), estimated=estimated)
        after = describe_load(answer["loadWithoutEvicted"], answer["fullAt"])
        yield "load", load + (f"; without the evicted pods, {after}" if after else "")
    if (row := answer.get("standing")) and detail.wide:
        yield "scores", describe_scores(row)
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
        yield "next", f"{evictable[0]['pod']}: {describe_verdict(evictable[0])}"
    for decision in (answer["lastRun"] or {}).get("decisions", ())[:1]:  # an eviction comes before refusals
        yield "last cycle", history.describe_decision(decision)


def _node_pods(answer: Json, detail: Detail) -> Iterator[str]:
    """Describe a node's pods; unless all are asked for, only the first candidates and the top users."""
    pods = answer["pods"]
    users = {user["pod"] for user in answer["topUsers"]}
    if detail.most is None or len(pods) <= detail.most:
        yield from describe_pods(pods, detail)
        return
    first = sorted(pods, key=lambda pod: (pod["verdict"] != "evictable", pod["pod"] not in users))
    yield from describe_pods(first[:_PODS_OF_NODE], detail)
    yield f"and {format_count(len(pods) - _PODS_OF_NODE, 'other pod')} (--all)"


def _own_hold(answer: Json) -> Json | None:
    """Return the open hold of the pod that is explained."""
    holds = (answer.get("heldEvictions") or {}).get("open", ()) if answer["kind"] == "pod" else ()
    return next((hold for hold in holds if hold["pod"] == answer["name"]), None)


def _headline(answer: Json) -> str:
    subject = f"{answer['kind']} {answer['name']}"
    if answer.get("plan"):
        return f"{subject}: {history.summarise_plan(answer['plan'])}"
    if answer["kind"] == "eviction":
        return f"eviction of {history.summarise_record(answer['records'][0])}"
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
        verdict = describe_verdict(eviction)
        if verdict == VERDICTS["stays"] and any(wait["inSeconds"] is not None for wait in answer.get("waiting", ())):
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
