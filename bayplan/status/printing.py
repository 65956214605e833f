"""Says what a status means: the state, then the troubles, then the rest. `layout` fits that on one screen."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final

from bayplan.cluster.held_evictions import HELD_EVICTIONS
from bayplan.cluster.load import describe_load, describe_user, estimates_pressure
from bayplan.objectives.wording import service_cells
from bayplan.powers import describe_power_troubles, describe_powers
from bayplan.status import layout
from bayplan.status.layout import Entry, Section
from bayplan.status.phrases import Phrases
from policies.eviction.checks.cluster import PAUSED
from policies.eviction.checks.order import CHECK_NAMED
from policies.totals.wording import Balance
from policies.values.formatting import format_count, format_duration, format_share, name_some, printable, shorten
from policies.values.grouping import group_by
from policies.values.messages import naming
from policies.values.status import STALE, State
from sources.kube.decode.fields import unix_seconds, unix_seconds_or_none

type _Json = Mapping[str, Any]
_MOST_REASONS: Final = 3
_LONGEST_REASON: Final = 170  # characters, or two lines
# Programs read the words on the left in the JSON, so only the text has the plainer ones.
_PART_TITLES: Final = {"hot nodes": "overloaded nodes", HELD_EVICTIONS: "delayed evictions"}
_OUTCOMES: Final = {"in vain": "did not help", "refused": "blocked"}
_HEALTHY: Final = frozenset({State.PAUSED, *(state for state in State if state.healthy)})


def render(status: _Json, phrases: Phrases, *, wide: bool = False) -> list[str]:
    """Return the lines of a status. With `wide`, nothing is shortened, and what never changes is added."""
    now = unix_seconds(status["at"])
    head = [*_head(status, now, wide=wide)]
    sections = [
        *_faults(status.get("faults")),
        *_objectives(status, phrases, wide=wide),
        *_overloaded_nodes(status, wide=wide),
        *_pending_pods(status, wide=wide),
        *_other_waits(status),
        *_held_evictions(status),
        *_unreadable(status),
        *_under_way(status, now, wide=wide),
        *_last_moves(status, now, wide=wide),
        *_consolidation(status.get("consolidation"), now),
        *_refusals(status["refusals"], wide=wide),
        *_budgets(status["budgets"], now, wide=wide),
        *(_advice(step, phrases.commands.get(step, "")) for step in status.get("next", ())),
        *_totals(status.get("totals") or {}, now),
    ]
    sections.sort(key=lambda section: not section.is_trouble)
    if not wide:
        return layout.on_one_screen(head, sections)
    lines = layout.in_full(head, sections)
    if powers := status.get("mayAct"):
        lines += ["", *describe_powers(powers)]
    return lines


def _age(at: str, now: float) -> str:
    return format_duration(max(0, round(now - unix_seconds(at))))


def _waits(status: _Json, kind: str) -> list[_Json]:
    return [wait for wait in status.get("waiting") or () if wait["kind"] == kind]


def _about(subject: str | None, message: str) -> str:
    """Put the subject before a message, unless the message names it already."""
    return message if not subject or naming(subject).search(message) else f"{subject}: {message}"


def _head(status: _Json, now: float, *, wide: bool) -> Iterator[Section]:
    if idle := status.get("idle"):
        yield _advice(idle["message"], idle["command"])
    yield Section(title=_state(status), notes=[wait["message"] for wait in _waits(status, "policy")])

    services = status["services"]
    advice = "; run `bayplan doctor`" if status["state"] in _HEALTHY else ""  # in other states, the state line says so
    if unready := [_service(service) for service in services or () if _lacks_pods(service)]:
        yield Section(title=f"Not Ready: {', '.join(unready)}{advice}")
    if powers := status.get("mayAct"):
        yield from (Section(title=trouble + advice) for trouble in describe_power_troubles(powers))
    if wide and services is not None:
        nothing = f"no Deployment, DaemonSet or CronJob in {status['namespace']}"
        yield Section(title=f"Runs as: {'; '.join(map(_service, services)) or nothing}")
    if wide and status.get("leftOut"):
        yield Section(title=status["leftOut"])
    if status["lastRun"]:
        yield Section(title=_last_cycle(status, now))


def _state(status: _Json) -> str:
    state = status["state"]
    cause = status["cause"]
    if state == State.PAUSED and status["pause"]:
        return f"State: {status['pause']}; end it with `bayplan resume`"
    if status.get("starting"):
        return f"State: starting (the descheduler {status['starting']})"
    advice = "; run `bayplan doctor`" if state not in _HEALTHY and cause else ""
    paused = f"; evictions are {status['pause']}" if status["pause"] else ""
    return f"State: {state or 'unknown'}{f' ({cause})' if cause else ''}{paused}{advice}"


def _lacks_pods(service: _Json) -> bool:
    return "ready" in service and service["ready"] < max(1, service["wanted"])


def _service(service: _Json) -> str:
    if "schedule" in service:
        return f"{service['workload']} ({'suspended' if service['suspended'] else service['schedule']})"
    return f"{service['workload']} ({service['ready']}/{service['wanted']} Ready)"


def _last_cycle(status: _Json, now: float) -> str:
    run = status["lastRun"]
    is_move_due = any(wait["inSeconds"] is not None for wait in status.get("waiting") or () if wait["kind"] != "policy")
    summary = _cycle_summary(run, status["refusals"] or (), is_move_due=is_move_due)
    failed = [*(run["troubles"] or {}).items()]
    if failed and status["state"] != STALE:
        summary += f"; {format_count(len(failed), 'error')}, such as {': '.join(failed[0])}"
    when = f"{_age(run['at'], now)} ago" if unix_seconds_or_none(run["at"]) else "undated"
    return f"Last cycle: {when}, {summary}"


def _cycle_summary(run: _Json, refusals: Sequence[_Json], *, is_move_due: bool) -> str:
    if run.get("candidates") is None:
        return run["summary"] or "no summary"
    if run["evictable"]:
        staying = run["candidates"] - run["evictable"]
        return f"chose {format_count(run['evictable'], 'pod')} to move" + (
            f"; {staying} had to stay" if staying else ""
        )
    if run["candidates"]:
        return f"considered {format_count(run['candidates'], 'pod')}, but none may move"
    checks = {refusal["rail"] for refusal in refusals if refusal["lastCycle"]}
    if checks & CHECK_NAMED.keys():
        return "no pod moved, because of the pause" if checks == {PAUSED} else "safety checks let no pod move"
    # A cycle that was blocked, or that lacked data, cannot tell whether a move is needed.
    if checks or run["troubles"]:
        return "no pod chosen"
    return "nothing to move yet" if is_move_due else "nothing to move"


def _faults(faults: Sequence[_Json] | None) -> Iterator[Section]:
    if not faults:
        return
    advice = [f"Please report this with the traceback from `{faults[0]['logs']}`."]
    if faults[0]["restartedAt"] is None:
        advice.append("The kubelet will restart the container.")
    entries = [Entry((fault["message"],)) for fault in faults]
    yield Section(title="Faults of Bayplan", entries=entries, notes=advice, is_trouble=True)


def _objectives(status: _Json, phrases: Phrases, *, wide: bool) -> Iterator[Section]:
    if (found := status.get("objectives")) is None:
        return
    counts = {state: count for state, count in found["counts"].items() if count}
    title = "Objectives: " + ", ".join(f"{count} {state}" for state, count in counts.items())
    if found["stale"]:
        title += f", as of {format_duration(found['age'])} ago"
    services = found["services"]
    unmet = _count_unmet(status)
    waits = {wait["name"]: wait for wait in _waits(status, "objective")}
    if wide or len(services) == 1:
        entries = [_service_in_full(service, waits.get(service["name"]), phrases) for service in services]
    elif unmet == 1:
        first, *others = services
        entries = [_service_in_full(first, waits.get(first["name"]), phrases), *_service_lines(others, waits, phrases)]
    else:
        entries = _service_lines(services, waits, phrases)
    suspects = name_some([suspect["node"] for suspect in found["suspects"]])
    notes = [f"Suspect: {suspects}, where services miss their objectives at low load"] if suspects else []
    yield Section(title=title, entries=entries, notes=notes, is_trouble=bool(unmet), urgent=unmet)


def _count_unmet(status: _Json) -> int:
    return sum(service["state"] != "met" for service in (status.get("objectives") or {}).get("services", ()))


def _service_in_full(service: _Json, wait: _Json | None, phrases: Phrases) -> Entry:
    """Return a service's row, and below it the latency, the move or what holds it up, and the advice."""
    name, state, _ = service_cells(service)
    following = wait["outlook"] if wait else None
    action = service["action"]
    if name in phrases.moves and phrases.moves[name][0] != "moved":  # the wait is about the same move
        following = None
    return Entry((name, state, ""), [service["message"], action, following, (service["request"] or {}).get("message")])


def _service_lines(services: Sequence[_Json], waits: Mapping[str, _Json], phrases: Phrases) -> list[Entry]:
    """Return one line for each service. The latencies give way if a line would not fit."""
    rows = []
    for service in services:
        request = service["request"] or {}
        # An HPA, a limit or a lack of room can make the request harmful, and only the whole advice says so.
        advice = f"a {request['cpu']} CPU request may help (see -o wide)" if request.get("cpu") else ""
        steps = (_service_step(service, waits.get(service["name"]), phrases), advice)
        rows.append((*service_cells(service)[:2], service["worst"] or "", "; ".join(filter(None, steps))))
    if not layout.fits([row for row, service in zip(rows, services, strict=True) if service["worst"]]):
        rows = [(name, state, "", step) for name, state, _, step in rows]
    return [
        Entry((name, state, "  ".join(filter(None, (worst, step))) if service["worst"] else step or service["message"]))
        for (name, state, worst, step), service in zip(rows, services, strict=True)
    ]


def _service_step(service: _Json, wait: _Json | None, phrases: Phrases) -> str:
    """Return a service's countdown, or else its move without the names: `moving its neighbour`."""
    if service["state"] == "disabled":
        return ""  # its line gives the cause instead
    if wait and wait["inSeconds"] is not None:
        return f"next try in {format_duration(max(1, wait['inSeconds']))}"
    if wait and wait["cronRun"]:
        return f"next try at the CronJob's {wait['cronRun']}"
    return " ".join(phrases.moves.get(service["name"], ()))


def _overloaded_nodes(status: _Json, *, wide: bool) -> Iterator[Section]:
    load = status["load"]
    if load is None:
        yield Section(title="Overloaded nodes: unknown")
    elif load["source"] is None:
        if wide:
            yield Section(title="Overloaded nodes: this policy measures no load; `bayplan assess` does")
    elif load["measured"]:
        yield _measured_nodes(status, wide=wide)
    elif status.get("starting"):
        yield Section(title="Overloaded nodes: not measured yet")
    else:
        title = "Overloaded nodes: unknown, because no node has fresh samples; run `bayplan doctor`"
        yield Section(title=title, is_trouble=True)


def _measured_nodes(status: _Json, *, wide: bool) -> Section:
    load = status["load"]
    overloaded = load["hot"]
    title = (
        f"Overloaded nodes: {len(overloaded) or 'none'} of {load['measured']} above {format_share(load['hotAbove'])}"
    )
    if load["unmeasured"]:
        title += f", {load['unmeasured']} more not measured"

    def describe(node: _Json) -> str:
        scores = node["scores"] if wide else {node["resource"]: node["scores"][node["resource"]]}
        estimated = estimates_pressure(load["source"])
        return describe_load(scores, load["fullAt"], pressure=node.get("pressure"), estimated=estimated)

    if not overloaded:
        busiest = load["busiestOther"]
        return Section(title=f"{title}; the busiest is {busiest['node']} ({describe(busiest)})")
    most_users = None if wide or len(overloaded) == 1 else 1
    entries = []
    for node in overloaded:
        users = [f"{user['pod']} {describe_user(user)}" for user in node["topUsers"] or ()]
        # The node's row shows its load already.
        waits = [wait["outlook"] for wait in _waits(status, "node") if wait["name"] == node["node"]]
        notes = [*waits, *users[:most_users]]
        entries.append(Entry((node["node"], describe(node)), notes))
    return Section(title=title, entries=entries, is_trouble=True)


def _wait_entry(wait: _Json) -> Entry:
    return Entry((_about(wait["name"], wait["message"]),))


def _pending_pods(status: _Json, *, wide: bool) -> Iterator[Section]:
    waits = _waits(status, "pod")
    if waits:
        yield Section(title="Pending pods", entries=[*map(_wait_entry, waits)], is_trouble=True)
    if status["noPlan"] and not status["plan"] and (wide or not waits):
        yield Section(title=f"No plan for the waiting pods: {status['noPlan']['reason']}", is_trouble=True)


def _other_waits(status: _Json) -> Iterator[Section]:
    """Show the waits of nodes and services that have no row, as when the load cannot be read from here."""
    nodes = {node["node"] for node in (status["load"] or {}).get("hot", ())}
    services = {service["name"] for service in (status.get("objectives") or {}).get("services", ())}
    waits = [wait for wait in _waits(status, "node") if wait["name"] not in nodes]
    waits += [wait for wait in _waits(status, "objective") if wait["name"] not in services]
    if waits:
        yield Section(title="Waiting", entries=[*map(_wait_entry, waits)], is_trouble=True)


def _held_evictions(status: _Json) -> Iterator[Section]:
    """Give each node a row, with the pod that it may wait longest for."""
    if (holds := status.get("heldEvictions")) is None:
        if HELD_EVICTIONS in status["missing"]:
            yield Section(title="Delayed evictions: unknown")
        return
    held_first = sorted(holds["open"], key=lambda hold: not hold["held"])
    nodes = group_by(held_first, lambda hold: hold["node"])
    entries = []
    for node, (first, *others) in nodes.items():
        pods = first["pod"] + (f" and {len(others)} more" if others else "")
        entries.append(Entry((node, f"by {first['caller']}", pods), [f"{first['state']}: {first['message']}"]))
    held = sum(hold["held"] for hold in holds["open"])
    passing = len(holds["open"]) - held
    title = f"Delayed evictions: {held or 'none'}" + (f", {passing} let through" if passing else "")
    ended = [f"Ended: {holds['ended']['message']}"] if holds["ended"] else []
    if entries or ended:
        yield Section(title=title, entries=entries, notes=ended, is_trouble=bool(entries))


def _unreadable(status: _Json) -> Iterator[Section]:
    parts_by_cause: dict[str, list[str]] = {}
    for part, cause in status["missing"].items():
        parts_by_cause.setdefault(cause, []).append(_PART_TITLES.get(part, part))
    if unreachable := status.get("unreachablePods"):
        cause = f"{name_some(unreachable)} cannot be reached, or you may use neither pods/proxy nor pods/portforward"
        parts_by_cause[cause] = ["failing tasks"]
    if notes := [f"{', '.join(parts)}: {cause}" for cause, parts in parts_by_cause.items()]:
        yield Section(title="Could not read", notes=notes, is_trouble=True)


def _under_way(status: _Json, now: float, *, wide: bool) -> Iterator[Section]:
    if plan := status["plan"]:
        cause = plan.get("cause", plan["trigger"])
        progress = f"{plan['phase']}, {plan['done']} of {plan['steps']} steps done"
        yield Section(title=f"Plan {plan['name']} ({cause}): {progress}")
    if status["moves"] is None:
        yield Section(title="Moves: unknown")
    elif moves := status["moves"]["underWay"]:
        entries = [_move(move, now, outcome="", wide=wide) for move in moves]
        yield Section(title=f"Moves under way: {len(moves)}", entries=entries)


def _last_moves(status: _Json, now: float, *, wide: bool) -> Iterator[Section]:
    if not (moves := status["moves"]) or not moves["last"]:
        return
    outcomes = ", ".join(f"{count} {_OUTCOMES.get(outcome, outcome)}" for outcome, count in moves["outcomes"].items())
    entries = [
        _move(move, now, outcome=_OUTCOMES.get(move["outcome"], move["outcome"]), wide=wide) for move in moves["last"]
    ]
    if not wide and _count_unmet(status) > 1:  # a line for each move too, so that all three fit
        entries = [Entry(entry.cells) for entry in entries]
    yield Section(title=f"Last moves: {outcomes} in the past {_age(moves['since'], now)}", entries=entries)


def _move(move: _Json, now: float, *, outcome: str, wide: bool) -> Entry:
    """Return a move's row, and below it how the move is going or went, and why it was made."""
    path = move["from"] + (f" -> {move['to']}" if move["to"] else "")
    rule = [move["rule"]] if wide else []
    row = (f"{_age(move['at'], now)} ago", move["pod"], path, *rule, outcome)
    notes = [move["message"]]
    if move["reason"] not in {"", move["message"]}:
        notes.append(f"reason: {move['reason']}")
    if not wide:  # the reasons that older releases stored end with the numbers behind them
        notes = [shorten(printable(note), _LONGEST_REASON) for note in notes]
    return Entry(row, notes)


def _consolidation(found: _Json | None, now: float) -> Iterator[Section]:
    if found is None:
        return
    count = found["nodeCount"]
    moves = format_count(found["moves"], "move")
    answer = f"{format_count(count, 'node')} could go, for {moves}" if count else "no node could go"
    entries = [Entry((node["name"], _describe_closed(node, now))) for node in found["closed"]]
    notes = [f"Waiting: {found['waiting']}"] if found["waiting"] else []
    if not count:
        notes += _staying(found)
    title = f"Consolidation ({found['mode']}, {_age(found['at'], now)} ago): {answer}"
    yield Section(title=title, entries=entries, notes=notes)


def _staying(found: _Json) -> Iterator[str]:
    """Yield the most common reasons why nodes stay, each with an example if the report has one."""
    for reason, count in Counter(found.get("stayingByReason") or {}).most_common(_MOST_REASONS):
        node = next((staying for staying in found.get("staying", ()) if staying["reason"] == reason), None)
        example = f", such as {_describe_staying(node)}" if node else ""
        yield f"{format_count(count, 'node')} kept ({reason}){example}"


def _describe_staying(node: _Json) -> str:
    why = _about(node.get("pod"), node["message"]) if node.get("message") else node.get("pod")
    return f"{node['name']}: {why}" if why else node["name"]


def _describe_closed(node: _Json, now: float) -> str:
    state = f"{format_count(node['pods'], 'pod')} left" if node["pods"] else "empty, waits for the autoscaler"
    left = round(unix_seconds(node["deadline"]) - now)
    return f"closed, {state}; " + (f"opens again in {format_duration(left)}" if left > 0 else "past its deadline")


def _refusals(refusals: Sequence[_Json] | None, *, wide: bool) -> Iterator[Section]:
    if refusals is None:
        yield Section(title="Blocked moves: unknown")
        return
    if entries := [Entry((_refusal(refusal),)) for refusal in refusals if refusal["lastCycle"]]:
        yield Section(title="Blocked in the last cycle", entries=entries)
    if wide and refusals:
        totals = ", ".join(f"{refusal['rail']} ({refusal['total']})" for refusal in refusals)
        yield Section(title=f"Blocked in all cycles: {totals}")


def _refusal(refusal: _Json) -> str:
    """Return an example in words, and then the name of the check, which the reader can search for."""
    times = refusal["lastCycle"]
    check = f"safety check `{refusal['rail']}`" + (f", {times} times" if times > 1 else "")
    if (example := refusal["example"]) is None:
        return check
    subject = example.get("pod") or example.get("workload") or example.get("node")
    return f"{_about(subject, example.get('message', ''))} ({check})"


def _budgets(budgets: Sequence[_Json] | None, now: float, *, wide: bool) -> Iterator[Section]:
    if budgets is None:
        yield Section(title="Rate limits: unknown")
        return
    # By default, only the budgets that hold back the next ordinary move.
    shown = [budget for budget in budgets if wide or budget["left"] <= budget.get("kept", 0)]
    if entries := [Entry((_limit(budget), budget["member"] or "", _left(budget, now))) for budget in shown]:
        yield Section(title="Rate limits" if wide else "Rate limits in use", entries=entries)


def _limit(budget: _Json) -> str:
    scope = "" if budget["scope"] == "cluster" else f" per {budget['scope']}"
    owner = "" if budget["section"] == "eviction" else f" ({budget['section']})"
    share = f" or {format_share(budget['orShare'])} of pods" if "orShare" in budget else ""
    return f"{budget['max']}{share}{scope} in {format_duration(budget['window'])}{owner}"


def _left(budget: _Json, now: float) -> str:
    if "orShare" in budget:  # the share of an unknown number of pods may allow more
        return f"at least {budget['left']} left"
    if budget["freesAt"]:
        return f"used up; next in {format_duration(max(1, round(unix_seconds(budget['freesAt']) - now)))}"
    return f"{budget['left']} left" + (", only for urgent moves" if 0 < budget["left"] <= budget.get("kept", 0) else "")


def _advice(text: str, command: str) -> Section:
    """Give the command at the end of some advice a line of its own."""
    return Section(title=text.removesuffix(command).rstrip(), command=command)


def _totals(totals: _Json, now: float) -> Iterator[Section]:
    """Yield the figures of `bayplan report`."""
    for key, verb, label in (("done", "made", "Gain"), ("observed", "would have made", "Estimated gain")):
        if totals.get(key):
            balance = Balance(key == "observed", totals[key]["total"])
            gains = "none so far" if balance.gains == "no gain" else balance.gains
            title = f"In the past {_age(totals['since'], now)}, Bayplan {verb} {balance.costs}. {label}: {gains}"
            yield Section(title=title, is_extra=True)
