"""Renders an explanation as text: the answer first, then the reasons, then any missing information.

Each cause is stated once: see `text/causes.py`.
"""

from collections import Counter
from collections.abc import Iterator
from typing import Final

from bayplan.cluster.load import describe_load, describe_user
from bayplan.cluster.policy_choice import Origin
from bayplan.explain.text import history
from bayplan.explain.text.causes import StatedCauses
from bayplan.explain.text.drains import describe_drain, describe_holds
from bayplan.explain.text.layout import SHOWN, Detail, Json, section
from bayplan.explain.text.moves import describe_moving, describe_pods, describe_verdict, may_move
from bayplan.explain.text.namespaced import describe_moves, describe_past, describe_state
from bayplan.explain.text.placement import describe_placement, describe_scores, describe_usage
from bayplan.explain.text.sparklines import draw_history
from bayplan.objectives.wording import service_cells
from bayplan.terminal import columns
from policies.drains.preview import Outcome
from policies.eviction.checks.history import RECORDED
from policies.eviction.checks.pod import PROTECTED, SCOPE
from policies.eviction.checks.workload import SOURCE_NODE
from policies.explain.next_steps import in_about
from policies.values.formatting import format_count, format_duration, format_share, name_some
from policies.values.messages import without_pod_name
from policies.values.resources import CPU
from policies.values.service_states import ServiceState
from policies.values.status import State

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
    yield from _within_namespace(answer, detail) if answer.get("namespaceOnly") else _in_full(answer, detail)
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


def _within_namespace(answer: Json, detail: Detail) -> Iterator[str]:
    yield describe_state(answer)
    yield "you may not read Bayplan's policy, so this is what the namespace shows; the mode is not known"
    nothing = "not known" if "events" in answer["missing"] else "no Event or annotation of Bayplan's tells of a move"
    yield from section("What happened", [*describe_past(answer, detail)] or [nothing])
    yield from section("Pending", (f"{pod}: {why}" for pod, why in answer["waiting"].items()))
    yield from section("What is set (docs/setup/application-teams.md)", answer["settings"])


def _policy_lines(answer: Json, detail: Detail) -> Iterator[str]:
    """Say which policy the answer uses, unless that is the installed one."""
    origin = " ".join(answer["judgedBy"][key] for key in ("origin", "name")).strip()
    if answer["judgedBy"]["origin"] != Origin.INSTALLED:
        reported = answer["reportedMode"]
        actual = f"the descheduler last ran in mode {reported}" if reported else "the cluster's mode is not known"
        yield f"the policy ({origin}) is only tried here; {actual}"
    if detail.wide:
        yield f"policy {answer['policyHash']} ({origin}), mode {answer['mode']}"


def _outlook(answer: Json, stated: StatedCauses) -> Iterator[str]:
    """Say what happens next and whether Bayplan acts, as far as no section says so."""
    if answer.get("pending"):  # the section on plans says so, and what else a Pending pod waits for
        stated.add(State.PAUSED)
    state = answer.get("descheduler", {})
    if state.get("state") not in {None, State.ACTING, State.OBSERVING} and stated.add(state["state"]):
        advice = "" if state["state"] in {State.PAUSED, State.RESTING} else "; run `bayplan doctor`"
        yield f"the descheduler's state is {history.describe_state(state)}{advice}"
    observes = answer["mode"] == "observe" or answer["enforce"]["acts"] is False
    if observes:
        stated.add(State.OBSERVING)
    says_reach = not (observes and answer.get("pending"))
    for wait in answer["waiting"]:
        news = [cause for cause in wait["causes"] if stated.add(cause["reason"], cause["pod"])]
        if news or not (wait["causes"] or wait["kind"] == "pod"):
            says_reach &= not any(_tells_of_observing(cause, answer) for cause in wait["causes"])
            yield _describe_wait(wait, answer, stated)
        elif wait["inSeconds"] is not None and stated.add("retry"):
            yield f"Bayplan tries again {in_about(wait['inSeconds'])}."
    if says_reach:
        yield answer["enforce"]["message"]


def _describe_wait(wait: Json, answer: Json, stated: StatedCauses) -> str:
    """Return a line on what happens next. It names the trouble only if neither the first line nor a section does."""
    outlook = stated.shorten(wait["outlook"])
    if (wait["kind"], wait["name"]) == (answer["kind"], answer["name"]):
        return outlook
    if wait["kind"] == "objective" and stated.miss_in(wait["name"]):
        return f"for {wait['name']}: {outlook}"
    return str(wait["message"])


def _tells_of_observing(cause: Json, answer: Json) -> bool:
    """Return whether a line with this cause says that Bayplan only observes the subject's namespace."""
    if cause["reason"] == RECORDED and cause["pod"]:
        return bool(cause["pod"].partition("/")[0] == answer["name"].partition("/")[0])
    return bool(cause["reason"] == State.OBSERVING)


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
    stated = _stated_at_the_top(answer)
    # These are built first, because they have the fullest account of each cause.
    findings = [*_findings(answer, detail, stated)]
    blocked = history.describe_blocked(answer, detail, stated)

    yield _headline(answer, was_blocked=bool(blocked))
    if answer["kind"] == "node":
        yield from filter(None, [_wanted_pods(answer)])
    if "mode" in answer:
        yield from _outlook(answer, stated)
        yield from _policy_lines(answer, detail)
    yield from _describe_if_enrolled(answer.get("eviction") or {})
    records = answer.get("records", ())
    arrivals = [record for record in records if _is_arrival(record, answer)]
    # A record says more than the marks that admission leaves on a pod, but those outlast it.
    why_here = [*history.describe_records(arrivals, detail, stated)] or describe_moves(answer.get("moves", ()))
    yield from section("Why it is here", why_here)
    yield from findings
    yield from section("Blocked in the last cycle", blocked)
    yield from section("Consolidation", _consolidation(answer.get("consolidation"), detail, stated))
    yield from section("History (^ marks values beyond the threshold)", draw_history(answer, detail))
    yield from section("If it were drained", describe_drain(answer.get("drain"), detail, stated))
    yield from _choice_of_node(answer, detail, has_record=bool(arrivals))
    titles_only = answer["kind"] == "node" and detail.most is not None and not detail.wide
    others = [record for record in records if record not in arrivals]
    yield from section("Evictions", history.describe_records(others, detail, stated, titles_only=titles_only))
    yield from section("The descheduler's own words", history.describe_log(answer) if detail.wide else ())


def _stated_at_the_top(answer: Json) -> StatedCauses:
    stated = StatedCauses()
    if answer["kind"] == "eviction":
        stated.add(answer["records"][0]["name"])
    for pod in filter(None, (answer.get("eviction"), *answer.get("pods", ()))):
        if answer.get("leftOut"):
            stated.add(SOURCE_NODE, pod["pod"])
        if answer["enforce"]["barred"]:
            stated.add(PROTECTED, pod["pod"])
            stated.add(SCOPE, pod["pod"])
    return stated


def _findings(answer: Json, detail: Detail, stated: StatedCauses) -> Iterator[str]:
    """Yield the sections that back the first line."""
    if answer["kind"] == "node":
        yield from section("Summary", columns([*_node_summary(answer, detail)]))
    yield from section("Objectives", _objectives(answer.get("objectives"), detail, stated))
    requests = (f"{advice['service']}: {advice['message']}" for advice in answer.get("higherRequests", ()))
    yield from section("CPU requests", requests)
    yield from section("Delayed evictions", describe_holds(answer.get("heldEvictions"), detail))
    if pending := answer.get("pending"):
        status = pending["scheduler"] or "has not tried it yet"
        yield from section(f"kube-scheduler's status for {pending['pod']}", [status])
        yield from section("Rules of its scheduler", answer.get("schedulerRules", ()))
        yield from section("Can Bayplan make room?", pending["plans"])
    if resize := answer.get("deferredResize"):
        yield from section("Deferred resize", [f"the kubelet has yet to add {resize['adds']}", *resize["plans"]])
    if hold := _own_hold(answer):  # no rule or safety check has a say
        yield from section("What comes next", _AFTER_HOLD if hold["held"] else ())
    elif answer.get("eviction"):
        yield from describe_moving(answer, detail, stated)
    yield from section("Pods", _pods(answer, detail, stated))
    if answer.get("plan"):
        yield from section("Plan", history.describe_plan(answer["plan"], detail, stated))


def _is_arrival(record: Json, answer: Json) -> bool:
    is_replacement = record["replacement"] == answer["name"].rpartition("/")[2]
    return answer["kind"] == "pod" and is_replacement and record["landing"] is not None


def _choice_of_node(answer: Json, detail: Detail, *, has_record: bool) -> Iterator[str]:
    if steering := answer.get("steering"):
        is_news = (steering["steeredTo"] and not has_record) or (steering["whyNot"] and answer["enforce"]["acts"])
        if is_news or detail.wide:
            yield from section(f"Choice of node for {steering['pod']}", steering["messages"])
    placement = answer.get("placement")
    if placement and (detail.wide or answer["enforce"]["acts"] or not placement["exempt"]):
        title = "Nodes that Bayplan would allow (kube-scheduler also has its own filters)"
        yield from section(title, describe_placement(answer, detail))
        changes = placement.get("whatIf", ()) if detail.wide or answer.get("pending") else ()
        opened = (f"if {what_if['change']}: {name_some(what_if['opens'], most=SHOWN)}" for what_if in changes)
        yield from section("What would open more nodes", opened)


def _objectives(found: Json | None, detail: Detail, stated: StatedCauses) -> list[str]:
    if found is None:
        return []
    about_node = (("the node is suspect", found["suspect"]), ("the node's limit", found["nodeLimit"]))
    lines = [f"{title}: {finding['message']}" for title, finding in about_node if finding]
    for service in found["services"][: detail.most]:
        stated.add_service(service["name"], is_missed=service["state"] == ServiceState.MISSED)
        lines.append("{} ({}): {}".format(*service_cells(service)))
        lines += [f"  evidence: {service['evidence']}"] if service["evidence"] else []
    lines += detail.rest(found["services"])
    return [f"as of {format_duration(found['age'])} ago", *lines] if lines and found["stale"] else lines


def _consolidation(found: Json | None, detail: Detail, stated: StatedCauses) -> Iterator[str]:
    if found is None:
        return
    if "rail" in found and stated.has((found["rail"], found["finding"])):
        yield f"it blocks the removal of its node{'' if found['lasting'] else ' for now'} ({found['rail']})"
    else:
        yield found["message"]
    rows = []
    for pin in found.get("pinnedBy", ()):
        is_new = stated.add((pin["rail"], pin["finding"]))
        why = without_pod_name(pin["message"], pin["pod"]) if is_new else "as above"
        rows.append(("", pin["pod"], pin["rail"] + ("" if pin["lasting"] else " (for now)"), why))
    yield from columns(rows[: detail.most])
    yield from detail.rest(rows, indent="  ")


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
    is_said = answer["mode"] != "observe" and any(wait["kind"] == "node" for wait in answer["waiting"])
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
    yield "pods", f"{len(pods)} in all, {sum(map(may_move, pods)) or 'none'} may move"
    checks = Counter(refusal["rail"] for pod in pods for refusal in pod["rails"])
    if checks and _is_cut_short(answer, detail):
        yield "blocked by", name_some([f"{check} ({count})" for check, count in checks.most_common()], most=SHOWN)


def _is_cut_short(answer: Json, detail: Detail) -> bool:
    return answer["kind"] == "node" and detail.most is not None and len(answer["pods"]) > detail.most


def _pods(answer: Json, detail: Detail, stated: StatedCauses) -> Iterator[str]:
    """Describe the pods of a workload or node. Of a node's many, only the first candidates and the top users show."""
    pods = shown = answer.get("pods", ())
    if _is_cut_short(answer, detail):
        users = {user["pod"] for user in answer["topUsers"]}
        ranked = sorted(pods, key=lambda pod: (pod["verdict"] != "evictable", pod["pod"] not in users))
        shown = ranked[:_PODS_OF_NODE]
    yield from describe_pods(shown, detail, stated)
    if len(shown) < len(pods):
        yield f"and {format_count(len(pods) - len(shown), 'other pod')} (--all)"
    if kept := next((pod for pod in shown if pod["rules"] and not may_move(pod)), None):
        yield f"to see what would let a pod move, run `bayplan explain pod {kept['pod']}`"


def _own_hold(answer: Json) -> Json | None:
    """Return the open hold of the pod that is explained."""
    holds = (answer.get("heldEvictions") or {}).get("open", ()) if answer["kind"] == "pod" else ()
    return next((hold for hold in holds if hold["pod"] == answer["name"]), None)


def _headline(answer: Json, *, was_blocked: bool) -> str:
    subject = f"{answer['kind']} {answer['name']}"
    match answer["kind"]:
        case "plan":
            return f"{subject}: {history.summarise_plan(answer['plan'])}"
        case "eviction":
            return f"eviction of {history.summarise_record(answer['records'][0])}"
        case "workload":
            return f"{subject}: {_workload_state(answer)}"
        case "node":
            suspect = "; suspect, so services avoid it" if (answer["objectives"] or {}).get("suspect") else ""
            return f"{subject}: {_node_state(answer) or 'its load is not known'}{suspect}"
    if answer["node"] is None:
        return f"{subject}: Pending"
    return f"{subject} on {answer['node']}: {_pod_state(answer, was_blocked=was_blocked)}"


def _pod_state(answer: Json, *, was_blocked: bool) -> str:
    if hold := _own_hold(answer):
        return f"{hold['caller']} is evicting it ({hold['state']})"
    if step := answer["planStep"]:
        action = f"moves it to {step['to']}" if step["to"] else "evicts it"
        return f"plan {step['plan']} {action} ({step['reason']})"
    eviction = answer["eviction"]
    if was_blocked and eviction["verdict"] != "stays":
        return "it may move now, but the last cycle was blocked"
    verdict = describe_verdict(eviction, is_due=any(wait["inSeconds"] is not None for wait in answer["waiting"]))
    return verdict + (f"; it could go to {eviction['destination']}" if eviction["destination"] else "")


def _workload_state(answer: Json) -> str:
    if answer["pending"]:
        return f"{answer['pending']['pod']} is Pending"
    if not answer["pods"]:
        return "it has no pods"
    nodes = name_some(sorted({pod["node"] for pod in answer["pods"]}), most=SHOWN)
    return _wanted_pods(answer) or f"its pods run on {nodes}"


def _wanted_pods(answer: Json) -> str | None:
    if not (wanted := [pod for pod in answer["pods"] if pod["rules"]]):
        return None
    free = sum(map(may_move, wanted))
    but = "" if free == len(wanted) else f", but {f'only {free}' if free else 'none'} may move"
    return f"Bayplan wants to move {len(wanted)} of its pods{but}"
