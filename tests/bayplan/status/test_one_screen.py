"""`bayplan status` fits 24 lines of 100 columns, with the trouble first, and never cuts a name."""

import re
import shlex

import pytest

from bayplan.status import printing
from bayplan.status.phrases import Phrases
from policies.explain.next_steps import NextStep, Wait
from sources.kube.api import Forbidden
from sources.kube.decode.fields import rfc3339
from tests.bayplan.status.installation import assert_fits_one_screen, status, wide_status
from tests.builders import NOW

pytestmark = pytest.mark.usefixtures("api")

SHORT_NAMES = ("node-2", "shop/encoder-58796d544b-b2kfw")
LONG_NAMES = ("ip-10-120-131-204.eu-central-1.compute.internal", f"payments-production/{'ledger-' * 7}58796d544b-b2kfw")
WAIT = (
    "It has been like this for 2 min. A pod moves in about 4 min (3 more than usual, because Prometheus scrapes "
    "once a minute), unless the load falls before that time."
)
OLD_REASON = (
    "node-2 is at 153% of cpu (56% of it due to pressure; limit 100%) for 6 min; shop/encoder-58796d544b-b2kfw uses "
    "44%; the expected time above 90% goes from 74% to 0% on node-2 and from 0% to 0% on node-3"
)


def render(found, *, wide=False, command=""):
    services = (found.get("objectives") or {}).get("services", ())
    moves = {service["name"]: ("moved", "its pod") for service in services}
    commands = dict.fromkeys(found.get("next", ()), command)
    return printing.render(found, Phrases(moves=moves, commands=commands), wide=wide)


def waits(kind, *names):
    return [Wait(kind, name, "", NextStep(WAIT, 240)).as_json() for name in names]


def load(*hot, source="prometheus"):
    calm = {"node": "node-9", "resource": "cpu", "scores": {"cpu": 0.5}}
    counts = {"measured": 50, "unmeasured": 0}
    return {"source": source, "hotAbove": 0.9, "fullAt": {}, "hot": hot, "busiestOther": calm, **counts}


def overloaded(nodes, pods, source="prometheus"):
    users = [{"pod": pods[0], "resource": "cpu", "use": 3, "requests": 0.5}] * 3
    figures = {"resource": "cpu", "scores": {"cpu": 1.17}, "pressure": {"cpu": 0.21}, "topUsers": users}
    hot = [{"node": node, **figures} for node in nodes]
    return {"load": load(*hot, source=source), "waiting": waits("node", *nodes)}


def missed(_nodes, pods):
    facts = {"state": "missed", "replicas": {"missing": 1, "measured": 3}, "action": f"moved {pods[0]}"}
    facts |= {"worst": "p99 between 250 and 500 ms against 250", "request": None}
    services = [{"name": name, "message": "p99 between 250 and 500 ms against 250", **facts} for name in pods]
    objectives = {"counts": {"missed": len(pods)}, "stale": False, "services": services, "suspects": []}
    return {"objectives": objectives, "waiting": waits("objective", *pods)}


def pending(_nodes, pods):
    return {"waiting": waits("pod", *pods)}


def draining(nodes, pods):
    hold = {"pod": pods[0], "caller": "admin", "held": True, "state": "held", "message": f"{pods[0]} is not Ready"}
    return {"heldEvictions": {"open": [{"node": node, **hold} for node in nodes], "ended": None}}


def failing(_nodes, pods):
    fault = {"message": f"a task in {pods[0]} keeps failing: {'KeyError ' * 200}", "restartedAt": None}
    return {"faults": [fault | {"logs": "kubectl -n bayplan-system logs bayplan-extender-x7k2p"}] * len(pods)}


TROUBLES = {
    "Overloaded nodes: ": overloaded,
    "Objectives: ": missed,
    "Pending pods": pending,
    "Delayed evictions: ": draining,
    "Faults of Bayplan": failing,
}


@pytest.fixture
def calm():
    """Return the JSON of a healthy cluster in which pods have moved, with the long reasons of an older release."""
    node, pod = SHORT_NAMES
    move = {"at": rfc3339(NOW - 60), "pod": pod, "from": node, "to": "node-3", "rule": "expectedOverload"}
    move |= {"outcome": "helped", "message": "node-2 went from 153% to 52%", "reason": OLD_REASON}
    moves = {"underWay": [], "last": [move] * 20, "outcomes": {"helped": 20}, "since": rfc3339(NOW - 3600)}
    found = status("-ojson") | {"moves": moves, "load": load()}
    found.pop("waiting", None)
    return found


@pytest.mark.parametrize("names", [SHORT_NAMES, LONG_NAMES])
@pytest.mark.parametrize("title", TROUBLES)
def test_one_trouble_comes_first_and_leaves_space_for_the_last_move(calm, title, names):
    node, pod = names
    trouble = TROUBLES[title]([node], [pod])

    lines = render(calm | trouble)

    assert_fits_one_screen(lines)
    assert lines[lines.index("") + 1].startswith(title)
    assert any(pod in line for line in lines)
    assert any(line.startswith("Last moves: 20 helped") for line in lines)
    assert " ".join(" ".join(lines).split()).count(WAIT) == len(trouble.get("waiting", ()))


def test_many_troubles_each_keep_their_title_and_say_how_much_is_hidden(calm):
    nodes = [f"node-{number}" for number in range(40)]
    pods = [f"shop/web-{number}" for number in range(40)]
    troubles = [make(nodes, pods) for make in (overloaded, missed, pending, draining)]
    for trouble in troubles:
        calm |= trouble
    calm["waiting"] = [wait for trouble in troubles for wait in trouble.get("waiting", ())]

    lines = render(calm)

    assert_fits_one_screen(lines)
    titles = [line.split()[0] for line in lines if re.search(r"\(3\d more with -o wide\)$", line)]
    assert titles == ["Objectives:", "Overloaded", "Pending", "Delayed"]
    assert lines[-1] == "There is more: run `bayplan status -o wide`"
    assert "\n".join(render(calm, wide=True)).count(WAIT) == 120


@pytest.mark.parametrize("count", [2, 3, 10])
def test_several_services_get_one_line_each_and_leave_space_for_the_last_moves(calm, count):
    names = [f"shop-production/checkout-{number}" for number in range(count)]

    lines = render(calm | missed([], names))

    assert_fits_one_screen(lines)
    for name in names:
        (line,) = (line for line in lines if name in line)
        assert line.endswith("next try in 4 min")
    assert sum("node-2 -> node-3" in line for line in lines) == 3


def test_a_name_that_is_wider_than_the_screen_stays_whole(calm):
    pod = "shop/" + "very-long-" * 15

    assert any(pod in line for line in render(calm | pending([], [pod])))


@pytest.mark.parametrize(("kind", "name"), [("policy", ""), ("node", "node-7"), ("objective", "shop/web")])
def test_a_wait_without_a_row_of_its_own_is_shown_too(calm, kind, name):
    text = " ".join(" ".join(render(calm | {"waiting": waits(kind, name)})).split())

    assert f"{name}: {WAIT}" in text if name else f"(enforce: shop) {WAIT}" in text


def test_the_end_of_an_old_reason_and_the_rule_are_behind_wide(calm):
    text = "\n".join(render(calm))
    wide = "\n".join(render(calm, wide=True))

    assert "reason: node-2 is at 153% of cpu" in text
    assert ("0% on node-3" in text, "expectedOverload" in text) == (False, False)
    assert (OLD_REASON in wide, "expectedOverload" in wide) == (True, True)


def test_a_long_command_can_still_be_pasted(calm):
    command = "helm upgrade bayplan deploy/chart -n bayplan-system" + " --set 'enforce={NAMESPACE}'" * 6

    lines = render(calm | {"next": [f"To let it act in a namespace: {command}"]}, command=command)

    assert_fits_one_screen(lines)
    printed = "\n".join(lines).partition("To let it act in a namespace:\n")[2]
    assert shlex.split(printed.replace("\\\n", "")) == shlex.split(command)


@pytest.mark.parametrize(("source", "kind"), [("metrics-server", "estimated pressure"), ("prometheus", "pressure")])
def test_pressure_that_is_not_measured_is_called_an_estimate(calm, source, kind):
    lines = render(calm | overloaded(["node-2"], ["shop/web"], source))

    assert f"  node-2  cpu 117% (96% usage + 21% {kind})" in lines


def test_what_never_changes_is_behind_wide():
    assert status() == "State: acting (enforce: shop)\nLast cycle: 20 s ago, nothing to move"
    assert all(
        title in wide_status() for title in ("Runs as: ", "Rate limits\n", "Bayplan acts nowhere", "permissions needed")
    )


@pytest.mark.parametrize(
    ("run", "check", "expected"),
    [
        ({}, "cluster-overloaded", "no pod chosen"),
        ({}, "no-history", "no pod chosen"),
        ({}, "limits", "safety checks let no pod move"),
        ({}, "paused", "no pod moved, because of the pause"),
        ({"troubles": {"signals": "timed out"}}, None, "no pod chosen; 1 error, such as signals: timed out"),
        ({"candidates": 1, "evictable": 1}, None, "chose 1 pod to move"),
        ({"candidates": 3, "evictable": 1}, None, "chose 1 pod to move; 2 had to stay"),
        ({"candidates": 2}, None, "considered 2 pods, but none may move"),
    ],
)
def test_the_last_cycle_has_nothing_to_move_only_if_nothing_hindered_it(calm, run, check, expected):
    refusals = [{"rail": check, "lastCycle": 1, "total": 1, "example": None}] if check else []

    lines = render(calm | {"lastRun": calm["lastRun"] | run, "refusals": refusals})

    assert f"Last cycle: 20 s ago, {expected}" in lines


def test_the_last_cycle_is_no_all_clear_while_a_move_is_due(calm):
    due = {"kind": "node", "name": "n1", "message": "A pod can move in about 4 min.", "inSeconds": 240}

    assert "Last cycle: 20 s ago, nothing to move yet" in render(calm | {"waiting": [due]})


def test_pending_pods_are_read_with_one_bounded_request(api):
    api.answers["/api/v1/pods"] = {"metadata": {"continue": "more"}, "items": []}

    status("-ojson")

    assert [query for path, query in api.asked if path == "/api/v1/pods"] == [
        {"fieldSelector": "spec.nodeName=", "limit": "500"}
    ]


def test_a_refused_list_of_pending_pods_is_noted(api):
    api.answers["/api/v1/pods"] = Forbidden(403, message='User "me" cannot list resource "pods"')

    assert "Could not read\nPending pods: you may not list pods" in status()
