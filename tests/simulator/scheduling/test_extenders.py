"""Extenders are asked as kube-scheduler asks them, and what they answer counts as it does there."""

import json

import pytest

from extender.http.app import create_app
from extender.metrics import RequestMetrics
from simulator.kube.objects import too_many_requests
from simulator.kube.writes import Writer
from simulator.scheduling.extenders import WsgiExtender
from simulator.scheduling.scheduler import KubeScheduler
from tests.extender.fakes import judge_of, make_state
from tests.policies.placement.cases import make_standing
from tests.raw import raw_node, raw_pod
from tests.simulator.scheduling.clusters import condition, message, pending, placed, run


class Application:
    """A WSGI application that answers each verb as told and remembers what it was asked."""

    def __init__(self, **replies):
        self.replies, self.asked = replies, []

    def __call__(self, environ, start_response):
        """Answer with 200 what there is a reply for."""
        verb = environ["PATH_INFO"].rpartition("/")[2]
        args = json.loads(environ["wsgi.input"].read(int(environ["CONTENT_LENGTH"])))
        self.asked.append((verb, args))
        reply = self.replies[verb](args) if verb in self.replies else None
        start_response("200 OK" if reply is not None else "500 INTERNAL SERVER ERROR", [])
        return [json.dumps(reply).encode()]


def keep(*names):
    return lambda args: {
        "NodeNames": [name for name in args["NodeNames"] if name in names],
        "FailedAndUnresolvableNodes": {name: "node(s) sunk" for name in args["NodeNames"] if name not in names},
    }


def test_it_filters_what_plugins_left_and_its_scores_count_ten_times(api):
    scores = {"n2": 3, "n3": 4}
    app = Application(
        filter=keep("n2", "n3"), prioritize=lambda _: [{"Host": n, "Score": s} for n, s in scores.items()]
    )
    api.put(*(raw_node(f"n{at}") for at in range(1, 4)), raw_node("full", cpu=1), pending("p"))
    KubeScheduler(api, extenders=[WsgiExtender(app=app)]).step()
    assert placed(api)["p"] == "n3"
    (verb, args), (then, more) = app.asked
    assert (verb, then) == ("filter", "prioritize")
    assert (args["NodeNames"], args["Nodes"]) == (["n1", "n2", "n3"], None)
    assert args["Pod"]["metadata"]["name"] == "p"
    assert more["NodeNames"] == ["n2", "n3"]


def test_its_reasons_are_told_and_anything_wakes_whom_it_refused(api):
    app = Application(filter=keep())
    scheduler = KubeScheduler(api, extenders=[WsgiExtender(app=app)])
    api.put(raw_node("n1"), pending("p"))
    scheduler.step()
    assert message(api, "p").startswith("0/1 nodes are available: 1 node(s) sunk. preemption: ")
    app.replies = {"filter": keep("n1")}
    api.put(pending("p", patch={"metadata": {"annotations": {"try": "again"}}}))
    assert scheduler.step() == 1


@pytest.mark.parametrize("trouble", [{"latency": 6.0}, {}])
def test_one_that_fails_is_passed_over(api, trouble):
    api.put(raw_node("n1"), raw_node("n2"), pending("p"))
    assert KubeScheduler(api, extenders=[WsgiExtender(app=Application(), **trouble)]).step() == 1


def test_after_errors_a_pod_backs_off_for_longer_and_longer(api, clock, monkeypatch):
    tried = []

    def refuse(*_):
        tried.append(clock.monotonic())
        raise too_many_requests()

    monkeypatch.setattr(Writer, "bind", refuse)
    scheduler = KubeScheduler(api)
    api.put(raw_node("n1"), pending("p"))
    while clock.monotonic() < 45:
        scheduler.step()
        clock.advance(0.5)
    assert condition(api, "p")["reason"] == "SchedulerError"
    assert tried == [0, 2, 5, 10, 19, 30, 41]  # 1, 2, 4, 8, 10, 10 s, each up to the end of its second


def test_the_shipped_one_keeps_pods_off_an_overloaded_node(api):
    state = make_state([make_standing("n1", -0.5), make_standing("n2", 0.5)])
    extender = WsgiExtender(app=create_app(judge_of(state), RequestMetrics()))
    api.put(raw_node("n1"), raw_node("n2", cpu=1000), raw_pod("p", node=None))
    assert KubeScheduler(api, name="bayplan-scheduler", extenders=[extender]).step() == 1
    assert placed(api)["p"] == "n2"


def test_a_slow_one_holds_everybody_up(api, clock):
    app = Application(filter=keep("n1"))
    scheduler = KubeScheduler(api, extenders=[WsgiExtender(app=app, latency=2.0)])
    api.put(raw_node("n1"), *(pending(f"p{at}") for at in range(3)))
    run(scheduler, clock, 3)
    assert list(placed(api).values()) == ["n1", "n1", None]


def test_it_chooses_among_the_nodes_for_preemption(api):
    def second(args):
        return {"NodeNameToMetaVictims": {"n2": args["NodeNameToMetaVictims"]["n2"]}}

    app = Application(preempt=second)
    api.put(raw_node("n1", cpu=1000), raw_node("n2", cpu=1000), pending("vip", cpu=500, priority=9))
    api.put(raw_pod("a", node="n1", cpu=900), raw_pod("b", node="n2", cpu=900, priority=1))
    KubeScheduler(api, extenders=[WsgiExtender(app=app)]).step()
    (_, args), *_ = [each for each in app.asked if each[0] == "preempt"]
    assert args["NodeNameToMetaVictims"]["n1"] == {"Pods": [{"UID": "uid-a"}], "NumPDBViolations": 0}
    assert api.find("pods", "vip")["status"]["nominatedNodeName"] == "n2"
