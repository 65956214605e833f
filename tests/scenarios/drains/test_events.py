"""What a workload's owners are told about a drain."""

import pytest

from descheduler.drains.events import HoldEvents
from descheduler.reporting.events import EventWriter
from policies.values.drains import EvictionHold
from simulator.services import OWN
from sources.kube.api import ApiError
from tests.builders import make_cluster
from tests.scenarios.drains.views import told


@pytest.mark.slow
def test_a_held_drain_is_told_once_on_the_pod_its_workload_and_its_replacement(new_site):
    site = new_site().add().start()
    site.drain()
    site.run(60)
    old, new = site.hold().pod, site.hold().replacement
    events = [(one["reason"], one["involvedObject"]["name"], one["count"]) for one in site.server.all("events")]
    expected = [("DrainHeld", old), ("DrainHeld", "web"), ("Drained", old), ("Drained", new), ("Drained", "web")]
    assert sorted(events) == sorted((*one, 1) for one in expected)
    assert told(site)["DrainHeld"].startswith(f"kubectl drain asked to evict default/{old} from n1; Bayplan holds")


@pytest.mark.slow
def test_a_pause_is_told_with_its_gap_but_without_its_author(new_site):
    site = new_site(start_after=20).add().start()
    site.drain()
    site.run(2)
    site.pause()
    site.run(30)
    assert told(site).keys() == {"DrainHeld", "DrainReleased", "Drained", "DrainGap"}
    assert told(site)["DrainReleased"].endswith("Bayplan is paused or stopped")
    assert "ops" not in str(told(site))


@pytest.mark.slow
def test_an_observed_drain_is_not_said_to_be_held(new_site):
    site = new_site(enforce=[]).add().start()
    site.drain()
    site.run(20)
    assert told(site).keys() == {"Drained", "DrainGap"}
    assert "it would have been held" in told(site)["Drained"]


@pytest.mark.slow
def test_a_cancelled_drain_says_that_the_pod_stays(new_site):
    site = new_site().add().start()
    site.cordon(by="kubectl")
    assert site.refusal(site.names()[0], "admin", deleteOptions={})
    site.run(1)
    site.edit("nodes", "n1", {"spec": {"unschedulable": False}})
    site.run(110)
    assert "stays on n1" in told(site, "Pod")["DrainCancelled"]


@pytest.mark.parametrize(("takes", "tried"), [(0.0, 40), (0.125, 4), (2.0, 1)])
def test_events_take_little_of_the_holds_time(new_site, takes, tried):
    clock, calls = new_site().cluster.clock, []

    class Failing:
        def request(self, *call, **_):
            calls.append(call)
            clock.advance(takes)
            raise ApiError("no answer")

    events = HoldEvents(EventWriter(Failing(), instance="a", clock=clock), clock)
    for name in map(str, range(50)):
        hold = EvictionHold(pod_uid=name, pod=name, namespace="shop", node="n1")
        events.note(hold, hold, make_cluster())

    events.write_some()
    events.write_some()

    assert len(calls) == tried


def test_no_answer_to_an_eviction_names_anything_of_another_namespace(new_site):
    site = new_site().add().start(leader=False)
    site.server.put({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "lab"}})
    drain = site.drain()
    site.run(1)
    path = f"/apis/bayplan.dev/v1alpha1/namespaces/{OWN}/evictionholds/{site.hold().pod_uid}"
    patch = {"status": {"message": "label team/owner is required; it waits for lab/secret"}}
    site.server.request("PATCH", path, body=patch, content_type="application/merge-patch+json")
    site.run(6)
    assert "label team/owner is required; it waits for [withheld" in drain.refusals[-1]
    assert "secret" not in drain.refusals[-1]


def test_the_probe_does_not_tell_who_has_paused_bayplan(new_site):
    site = new_site().add().start(leader=False)
    site.pause()
    site.run(1)
    assert site.refusal("bayplan-probe", "team", deleteOptions={"dryRun": ["All"]}).endswith("Bayplan is paused")
