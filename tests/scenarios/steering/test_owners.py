"""`bayplan explain` after a move, for somebody who may read one namespace."""

import json
from contextlib import closing, nullcontext

import pytest

from simulator.kube.objects import merged
from sources.kube.api import ApiResponse, Forbidden
from tests.bayplan.explain.commands import explain
from tests.scenarios.steering.site import SteeredSite

pytestmark = pytest.mark.slow


class Confined:
    """Answers only within `shop`. `events` and `pod_patch` change what it shows."""

    def __init__(self, server):
        self.server, self.events, self.pod_patch = server, server.all("events"), {}

    def request(self, method, path, **options):
        """Answer a read."""
        if "/namespaces/shop" not in path or (path.endswith("/events") and self.events is None):
            raise Forbidden(403)
        if path.endswith("/events"):
            return ApiResponse(200, {"items": self.events})
        found = self.server.request(method, path, **options)
        if path.endswith("/pods"):
            found.body["items"] = [merged(one, self.pod_patch) for one in found.body["items"]]
        return found


@pytest.fixture(scope="module")
def moved():
    with closing(SteeredSite()) as site:
        site.overload().start().run_until(site.finished)
        site.run(45)
        yield site


@pytest.fixture
def api(moved, monkeypatch):
    made = Confined(moved.server)
    monkeypatch.setattr("bayplan.explain.command.cluster_connection", lambda _: nullcontext(made))
    return made


@pytest.fixture
def names(moved):
    (record,) = moved.finished()
    return record.pod, record.verification.replacement


def answers(names):
    return [*(explain("pod", f"shop/{name}") for name in names), explain("workload", "shop/web")]


def test_the_replacement_tells_the_cause_after_the_events_have_expired(api, names):
    api.events = []
    for text in answers(names):
        assert f"{names[1]} replaces {names[0]}, moved off hot: the node was overloaded" in text
        assert "the mode is not known" in text


def test_events_tell_the_cause_once_where_admission_marks_nothing(api, names):
    api.pod_patch = {"metadata": {"annotations": None}}
    for text in answers(names):
        assert text.count(f"SurgeStarted: shop/{names[0]} is moving from hot to calm") == 1
    assert "SurgeStarted" not in explain("workload", "shop/hog")
    assert "no sign that it moved" in explain("pod", f"shop/{names[0][:-1]}", code=2)


def test_unreadable_events_are_not_taken_for_none(api):
    api.events = None
    assert "What happened\n  not known" in explain("workload", "shop/miner")


def test_the_owners_settings_are_listed(api, names):
    api.pod_patch = {"metadata": {"annotations": {"bayplan.dev/no-evict": "yes", "bayplan.dev/surge": "false"}}}
    answer = json.loads(explain("pod", f"shop/{names[1]}", "-ojson"))
    assert answer["mode"] is None
    assert answer["settings"] == [
        "annotation bayplan.dev/no-evict='yes' on the pod: Bayplan does not move it, but a drain does",
        "no replacement starts first: annotation bayplan.dev/surge='false' on the pod",
        "no PDB selects it",
    ]


@pytest.mark.usefixtures("api")
def test_a_policy_that_is_tried_says_nothing_about_the_mode(names):
    text = explain("pod", f"shop/{names[1]}", "--policy=recommended-v2")
    assert "is only tried here; the cluster's mode is not known" in text
    assert "whether it stays is not known" in text.splitlines()[0]
    assert "moved off hot" in text
    assert "moved off hot" in explain("pod", f"shop/{names[0]}", "--policy=recommended-v2", code=2)
