"""Whole cycles after an eviction whose replacement does not start. Each cycle is a new process, as with `--once`."""

import pytest

from policies.eviction.checks.order import first_plan_refusal, under_plan
from policies.values.evictions import Landing
from policies.values.other_namespaces import WITHHELD
from simulator.kube.objects import timestamp
from simulator.kube.writes import with_condition
from tests.descheduler.cycles import refusals
from tests.descheduler.scripted import demand
from tests.descheduler.site import Site, policy
from tests.policies.situations import make_candidate, make_record, make_situation

DAY = 86_400.0


def saturated_site(*apps):
    """Return a cluster whose n1 stays saturated, with three pods of each app there, and in which no new pod starts."""
    site = Site(policy=policy(), demands=dict.fromkeys((*apps, "other"), 0.3), start_after=10 * DAY)
    site.others = {"n1": 4.6 - 0.3 * len(apps), "rest": -3.0}
    for app in apps:
        site.add(app, "n1", "n1", "n1", "rest", "rest")
    return site


def run(site, after=0.0):
    site.clock.advance(after)
    return refusals(site.process())


def unready(site, app):
    pods = (raw for raw in site.server.all("pods") if raw["metadata"]["labels"]["app"] == app)
    return [raw for raw in pods if raw["status"]["phase"] == "Pending" and "deletionTimestamp" not in raw["metadata"]]


def set_ready(site, pod, ready="True"):
    now = site.clock.now()
    status = pod["status"] | {"phase": "Running", "startTime": timestamp(now)}
    site.edit("pods", pod["metadata"]["name"], {"status": with_condition(status, "Ready", ready, at=now)})


@pytest.mark.slow
@pytest.mark.parametrize("node", ["n2", "n1", None], ids=["bound elsewhere", "returned", "unschedulable"])
def test_workload_loses_one_pod_only_until_its_replacement_is_ready(node):
    site = saturated_site("web")
    site.place = lambda _: node
    run(site)
    run(site, 60)

    for after in (600, DAY, DAY):
        assert run(site, after)["web-1"] == "failed-replacement"
    assert site.evictions() == ["web-0"]

    (replacement,) = unready(site, "web")
    if node is None:
        site.server.bind(replacement["metadata"]["name"], "n2", "default")
    set_ready(site, *unready(site, "web"))
    run(site, 30)

    assert len(site.evictions()) == 2
    assert "readyAt" in site.records()["web-0"]


def test_deleting_the_broken_replacement_lifts_nothing():
    site = saturated_site("web")
    run(site)
    run(site, 600)

    site.server.remove("pods", unready(site, "web")[0]["metadata"]["name"])

    assert run(site, DAY)["web-1"] == "failed-replacement"


def test_scaling_the_broken_replacement_away_lifts_nothing():
    site = saturated_site("web")
    run(site)
    run(site, 600)

    site.edit("replicasets", "web-rs", {"spec": {"replicas": 4}})
    site.edit("deployments", "web", {"spec": {"replicas": 4}})

    assert not unready(site, "web")
    assert run(site, DAY)["web-1"] == "failed-replacement"


def test_replacement_that_is_ready_only_at_the_timeout_has_not_recovered():
    site = saturated_site("web")
    run(site)
    run(site, 595)
    (replacement,) = unready(site, "web")
    set_ready(site, replacement)
    run(site, 5)

    set_ready(site, replacement, "False")

    assert run(site, DAY)["web-1"] == "failed-replacement"
    assert "readyAt" not in site.records()["web-0"]


def test_record_of_a_failed_replacement_goes_with_its_workload():
    site = saturated_site("web")
    run(site)
    run(site, 600)

    site.server.remove("deployments", "web")
    run(site, DAY)
    run(site, 900)  # a second run confirms the date

    assert site.records() == {}


def test_failures_in_two_workloads_stop_the_cluster_until_other_pods_start():
    site = saturated_site("api", "cart", "web")
    run(site)
    run(site, 300)
    assert len(site.evictions()) == 2

    assert set(run(site, DAY).values()) == {"pods-not-starting"}
    (report,) = site.server.all("deschedulerreports")
    assert report["status"]["state"] == "stopped"
    assert report["status"]["cause"].startswith("pods-not-starting: replacements did not start in ")

    site.add("other", None, created_at=site.clock.now())
    set_ready(site, *unready(site, "other"))
    run(site, 30)

    assert [name.partition("-")[0] for name in site.evictions()] == ["api", "cart", "web"]


def test_plan_takes_no_pod_of_a_workload_whose_replacement_failed():
    context = make_situation(records=(make_record(ago=700, landing=Landing.TIMED_OUT),))

    assert first_plan_refusal(make_candidate(), under_plan(context)).check == "failed-replacement"


def test_other_namespaces_move_on_until_a_replacement_fails_there_too():
    site = saturated_site("api", "cart", "web")
    for app in ("one", "two"):
        site.add(app, "n1", "rest", "rest", namespace="shop")
        site.demands[app] = 0.0
    run(site)
    run(site, 300)
    site.demands = {}
    busy = [(pod, "n1", 0.5) for pod in ("default/web-0", "shop/one-0", "shop/two-0")]
    site.signals = demand([*busy, ("n1/others", "n1", 3.2), *((f"{n}/others", n, 0.5) for n in ("n2", "n3", "rest"))])
    site.clock.advance(DAY)
    process = site.process()

    assert refusals(process)["web-0"] == "pods-not-starting"
    assert site.evictions() == ["api-0", "cart-0", "one-0"]
    status = site.server.all("deschedulerreports")[0]["status"]
    assert (status["state"], status["causeKind"]) == ("acting", "namespace-stopped")
    assert "moves are stopped in default by pods-not-starting" in status["cause"]
    assert process.metrics.registry.get_sample_value("bayplan_descheduler_namespace_stopped") == 1

    assert run(site, DAY)["two-0"] == "pods-not-starting"
    assert site.server.all("deschedulerreports")[0]["status"]["state"] == "stopped"
    (told,) = (
        event["message"]
        for event in site.server.all("events", "shop")
        if event["message"].startswith("not evicted (pods-not-starting)")
    )
    assert told.endswith(f"did not start in Deployment shop/one, Deployment {WITHHELD}")
    to_default = " ".join(event["message"] for event in site.server.all("events", "default"))
    assert f"Deployment default/api, Deployment {WITHHELD}" in to_default  # although shop/one failed last
