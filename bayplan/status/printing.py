"""Renders a status: in at most 25 lines the state and what a person on call asks next, then what may act."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final, TypeAlias

from bayplan.cluster.held_evictions import HELD_EVICTIONS
from bayplan.explain.load import describe_load, describe_user
from bayplan.explain.printing import columns, service_cells
from bayplan.policy.powers import describe_powers
from policies.eviction.rails.order import RAIL_NAMED
from policies.totals.wording import Balance
from policies.values.formatting import format_count, format_duration, format_share, name_some
from policies.values.messages import naming
from policies.values.status import STALE, State
from sources.kube.decode.fields import unix_seconds, unix_seconds_or_none

_Json: TypeAlias = Mapping[str, Any]
MOST_LINES: Final = 25
_MOST_REASONS: Final = 3
_MOST_ROWS: Final = 3
_PART_TITLES: Final = {"hot nodes": "overloaded nodes"}  # programs read the key
_HEALTHY: Final = frozenset({State.PAUSED, *(state for state in State if state.healthy)})


def render(status: _Json) -> list[str]:
    """Return the lines of a status."""
    powers = status.get("mayAct")
    return [*_fitted(status), *(("", *describe_powers(powers)) if powers else ()), *status.get("next", ())]


def _fitted(status: _Json) -> list[str]:
    """Shorten the lists until they fit. Blank lines go last."""
    for most in range(_MOST_ROWS, 0, -1):
        for users in range(most, 0, -1):
            if len(lines := _lines(status, most, users)) <= MOST_LINES:
                return lines
    return [*filter(None, _lines(status, 1, 1))][:MOST_LINES]


def _lines(status: _Json, most: int, users: int) -> list[str]:
    """Return the lines with at most `most` entries in each list, and `users` pods for each overloaded node."""
    sections = filter(None, _sections(status, most, users))
    return [line.rstrip() for section in sections for line in ("", *section)][1:]


def _sections(status: _Json, most: int, users: int) -> Iterator[list[str]]:
    now = unix_seconds(status["at"])
    yield [*_head(status, now)]
    yield _faults(status.get("faults") or (), most)
    yield _objectives(status.get("objectives"), most)
    too_early = status.get("starting") and (load := status["load"]) and load["source"] and not load["measured"]
    yield ["Overloaded nodes: not measured yet"] if too_early else _overloaded_nodes(status["load"], most, users)
    yield [*_under_way(status, now, most), *_last_moves(status["moves"], now, most)]
    yield _held_evictions(status, most)
    yield _consolidation(status.get("consolidation"), now, most)
    yield [*_budgets(status["budgets"], now, most), *_refusals(status["refusals"], most)]
    causes: dict[str, list[str]] = {}
    for part, cause in status["missing"].items():
        causes.setdefault(cause, []).append(_PART_TITLES.get(part, part))
    if unreachable := status.get("unreachablePods"):
        causes[
            f"{name_some(unreachable)} cannot be reached, or you may use neither pods/proxy nor pods/portforward"
        ] = ["failing tasks"]
    yield _section("Could not read", [(f"{', '.join(parts)}: {cause}",) for cause, parts in causes.items()], None)


def _section(title: str, rows: Sequence[Sequence[str]], most: int | None) -> list[str]:
    if not rows:
        return []
    more = f" ({len(rows) - most} more in -o json)" if most is not None and len(rows) > most else ""
    return [title + more, *(f"  {line}" for line in columns(rows[:most]))]


def _age(at: str, now: float) -> str:
    return format_duration(max(0, round(now - unix_seconds(at))))


def _head(status: _Json, now: float) -> Iterator[str]:
    state = status["state"]
    cause = status["cause"]
    run = status["lastRun"]
    if idle := status.get("idle"):
        yield idle["message"]
    if state == State.PAUSED and status["pause"]:
        yield f"State: {status['pause']}; end it with `bayplan resume`"
    elif status.get("starting"):
        yield f"State: starting (the descheduler {status['starting']})"
    else:
        advice = "; run `bayplan doctor`" if state not in _HEALTHY and cause else ""
        paused = f"; evictions are {status['pause']}" if status["pause"] else ""
        yield f"State: {state or 'unknown'}{f' ({cause})' if cause else ''}{paused}{advice}"
    yield from _totals(status.get("totals") or {}, now)
    if status["services"] is not None:
        nothing = f"no Deployment, DaemonSet or CronJob in {status['namespace']}"
        yield f"Runs as: {'; '.join(map(_service, status['services'])) or nothing}"
    if status.get("leftOut"):
        yield status["leftOut"]
    if run:
        # The example of a refusal has a section of its own.
        counts = (
            f"{run['evictable']} of {run['candidates']} evictable"
            if run.get("candidates")
            else "no pod may move, see the refusals"
            if any(refusal["lastCycle"] and refusal["rail"] in RAIL_NAMED for refusal in status["refusals"] or ())
            else "no rule proposed a pod"
        )
        summary = (run["summary"] or "no summary") if run.get("candidates") is None else counts
        failed = [*(run["troubles"] or {}).items()]
        errors = f"; {format_count(len(failed), 'error')}, such as {': '.join(failed[0])}" if failed else ""
        when = f"{_age(run['at'], now)} ago" if unix_seconds_or_none(run["at"]) else "undated"
        yield f"Last cycle: {when}, {summary}{'' if state == STALE else errors}"


def _faults(faults: Sequence[_Json], most: int) -> list[str]:
    if not faults:
        return []
    rows = [(fault["message"],) for fault in faults]
    advice = f"  Please report this with the traceback from `{faults[0]['logs']}`."
    if faults[0]["restartedAt"] is None:
        advice += " The kubelet will restart the container."
    return [*_section("Faults of Bayplan", rows, most), advice]


def _totals(totals: _Json, now: float) -> Iterator[str]:
    """Yield the figures of `bayplan report`."""
    for key, title in (("done", "Done"), ("observed", "Would have done (estimated)")):
        if totals.get(key):
            balance = Balance(key == "observed", totals[key]["total"])
            yield f"{title} in {_age(totals['since'], now)}: {balance.gains}; cost: {balance.costs}"


def _service(service: _Json) -> str:
    if "schedule" in service:
        return f"{service['workload']} ({'suspended' if service['suspended'] else service['schedule']})"
    return f"{service['workload']} ({service['ready']}/{service['wanted']} Ready)"


def _objectives(found: _Json | None, most: int) -> list[str]:
    if found is None:
        return []
    counts = ", ".join(f"{count} {state}" for state, count in found["counts"].items() if count)
    age = f", as of {format_duration(found['age'])} ago" if found["stale"] else ""
    lines = _section(f"Objectives: {counts}{age}", [*map(service_cells, found["services"])], most)
    if suspects := [suspect["node"] for suspect in found["suspects"]]:
        lines.append(f"  Suspect: {name_some(suspects)}, where services miss their objectives at low load")
    return lines


def _overloaded_nodes(load: _Json | None, most: int, users: int) -> list[str]:
    if load is None:
        return ["Overloaded nodes: unknown"]
    if load["source"] is None:
        return ["Overloaded nodes: this policy measures no load; `bayplan assess` does"]
    if not load["measured"]:
        return ["Overloaded nodes: unknown, because no node has fresh samples; run `bayplan doctor`"]
    hot = load["hot"]
    limit = format_share(load["hotAbove"])
    title = f"Overloaded nodes: {len(hot) or 'none'} of {load['measured']} above {limit}"
    title += f", {load['unmeasured']} more not measured" if load["unmeasured"] else ""
    if not hot:
        busiest = load["busiestOther"]
        figures = describe_load(busiest["scores"], load["fullAt"], pressure=busiest.get("pressure"))
        return [f"{title}; the busiest is {busiest['node']} ({figures})"]
    rows = []
    for node in hot[:most]:
        score = {node["resource"]: node["scores"][node["resource"]]}
        head = node["node"], describe_load(score, load["fullAt"], pressure=node.get("pressure"))
        tails = [(user["pod"], describe_user(user)) for user in (node["topUsers"] or ())[:users]] or [("", "")]
        rows += [(*(("", "") if at else head), *tail) for at, tail in enumerate(tails)]
    return _section(title + (f" ({len(hot) - most} more in -o json)" if len(hot) > most else ""), rows, None)


def _move_cells(move: _Json, now: float) -> tuple[str, ...]:
    path = move["from"] + (f" -> {move['to']}" if move["to"] else "")
    return f"{_age(move['at'], now)} ago", move["pod"], path, move["rule"]


def _move_details(move: _Json, outcome: str = "") -> str:
    """Return how a move is going or went, and why it was made."""
    said = ": ".join(filter(None, (outcome, move["message"])))
    reason = move.get("reason")
    return f"{said}; reason: {reason}" if reason and reason not in said else said


def _under_way(status: _Json, now: float, most: int) -> Iterator[str]:
    if plan := status["plan"]:
        cause = plan.get("cause", plan["trigger"])
        yield f"Plan {plan['name']} ({cause}): {plan['phase']}, {plan['done']} of {plan['steps']} steps done"
    elif why := status["noPlan"]:
        yield f"No plan for the waiting pods: {why['reason']}"
    if status["moves"] is None:
        yield "Moves: unknown"
        return
    rows = [(*_move_cells(move, now), _move_details(move)) for move in status["moves"]["underWay"]]
    yield from _section(f"Moves under way: {len(rows)}", rows, most) or ["Moves under way: none"]


def _held_evictions(status: _Json, most: int) -> list[str]:
    """Give each node a row, with the pod that it may wait longest for."""
    if (holds := status.get("heldEvictions")) is None:
        return ["Held evictions: unknown"] if HELD_EVICTIONS in status["missing"] else []
    nodes: dict[str, list[_Json]] = {}
    for hold in sorted(holds["open"], key=lambda hold: not hold["held"]):
        nodes.setdefault(hold["node"], []).append(hold)
    rows = [
        (
            node,
            f"by {first['caller']}",
            first["pod"] + (f" and {len(others)} more" if others else ""),
            f"{first['state']}: {first['message']}",
        )
        for node, (first, *others) in nodes.items()
    ]
    held = sum(hold["held"] for hold in holds["open"])
    passing = len(holds["open"]) - held
    title = f"Held evictions: {held or 'none'}" + (f", {passing} let through" if passing else "")
    ended = [f"  Ended: {holds['ended']['message']}"] if holds["ended"] else []
    return [*(_section(title, rows, most) or [title]), *ended]


def _consolidation(found: _Json | None, now: float, most: int) -> list[str]:
    if found is None:
        return []
    count = found["nodeCount"]
    moves = format_count(found["moves"], "move")
    answer = f"{format_count(count, 'node')} could go, for {moves}" if count else "no node could go"
    title = f"Consolidation ({found['mode']}, {_age(found['at'], now)} ago): {answer}"
    rows = [(node["name"], _describe_closed(node, now)) for node in found["closed"]]
    return [
        *(_section(title, rows, most) or [title]),
        *([f"  Waiting: {found['waiting']}"] if found["waiting"] else []),
        *([] if count else _staying(found)),
    ]


def _staying(found: _Json) -> Iterator[str]:
    """Yield the most common reasons why nodes stay, each with an example if the report has one."""
    for reason, count in Counter(found.get("stayingByReason") or {}).most_common(_MOST_REASONS):
        node = next((staying for staying in found.get("staying", ()) if staying["reason"] == reason), None)
        example = ", such as " + ": ".join(filter(None, map(node.get, ("name", "pod", "message")))) if node else ""
        yield f"  {format_count(count, 'node')} kept ({reason}){example}"


def _describe_closed(node: _Json, now: float) -> str:
    state = f"{format_count(node['pods'], 'pod')} left" if node["pods"] else "empty, waits for the autoscaler"
    left = round(unix_seconds(node["deadline"]) - now)
    return f"closed, {state}; " + (f"opens again in {format_duration(left)}" if left > 0 else "past its deadline")


def _last_moves(moves: _Json | None, now: float, most: int) -> list[str]:
    if moves is None:
        return []
    if not moves["last"]:
        return ["Last moves: none on record"]
    outcomes = ", ".join(f"{count} {outcome}" for outcome, count in moves["outcomes"].items())
    rows = [(*_move_cells(move, now), _move_details(move, move["outcome"])) for move in moves["last"]]
    return _section(f"Last moves: {outcomes} in the past {_age(moves['since'], now)}", rows[:most], None)


def _budgets(budgets: Sequence[_Json] | None, now: float, most: int) -> list[str]:
    if not budgets:
        return [f"Budgets: {'unknown' if budgets is None else 'no limits'}"]
    used = [budget for budget in budgets if budget["left"] < budget["max"] or not budget["max"]]
    rows = [(_limit(budget), budget["member"] or "", _left(budget, now)) for budget in used]
    return _section("Budgets in use", rows, most) or [
        f"Budgets: none of {format_count(len(budgets), 'limit')} is in use"
    ]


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


def _refusals(refusals: Sequence[_Json] | None, most: int) -> list[str]:
    if not refusals:
        return [f"Refusals: {'unknown' if refusals is None else 'none'}"]
    rows = [
        (refusal["rail"], str(refusal["lastCycle"]), _example(refusal["example"]))
        for refusal in refusals
        if refusal["lastCycle"]
    ]
    earlier = ", ".join(f"{refusal['rail']} ({refusal['total']})" for refusal in refusals[:_MOST_ROWS])
    return _section("Refused in the last cycle", rows, most) or [f"Refusals: none in the last cycle; before, {earlier}"]


def _example(decision: _Json | None) -> str:
    if decision is None:
        return ""
    subject = decision.get("pod") or decision.get("workload") or decision.get("node")
    message = decision.get("message", "")
    return message if not subject or naming(subject).search(message) else f"{subject}: {message}"
