"""Restarts and clean-ups through whole cycles, with no extender, no signals and the default scheduler's pods."""

from itertools import pairwise

import pytest

from descheduler.reporting.decisions import DecisionKind
from policies.scope import steered_nodes
from policies.values.status import State
from simulator.kube.objects import merged, timestamp
from tests.descheduler.cycle.stuck_pods import CRASHING, add, alone, crash, fail
from tests.descheduler.cycles import eviction_times, refusals
from tests.descheduler.site import OWN
from tests.descheduler.surging import layout, single, surge
from tests.raw import raw_pdb

RESTARTS = {"tooManyRestarts": {"threshold": 5}}
TOO_OLD = {"podLifetime": {"olderThan": "30m"}}
FAILED = {"failedPods": {"olderThan": "10m"}}


def pods_of(site, app):
    live = (pod["metadata"] for pod in site.server.all("pods") if "deletionTimestamp" not in pod["metadata"])
    return [meta["name"] for meta in live if meta["labels"]["app"] == app]


def test_the_only_replica_is_restarted_if_it_is_crashing():
    site = alone(RESTARTS)
    add(site, "web", "n1")
    crash(site, "web-0")

    result = site.process().run()

    assert (site.evictions(), result.status.state, result.troubles) == (["web-0"], State.ACTING, {})
    assert "Rule tooManyRestarts: 7 restarts (threshold is 5)" in site.events("Evicted")[0][1]


WORKING = {"name": "working", "ready": True, "restartCount": 0, "state": {"running": {}}}
SIDECAR = {"name": "sidecar", **CRASHING}


@pytest.mark.parametrize(
    ("containers", "sidecars", "opt_in", "is_restarted"),
    [
        pytest.param([WORKING, SIDECAR], [], "false", False, id="a second container crashes"),
        pytest.param([WORKING], [SIDECAR], "false", False, id="a native sidecar crashes"),
        pytest.param([WORKING], [SIDECAR], "true", True, id="the owner has opted in"),
        pytest.param([{"name": "main", **CRASHING}], [WORKING], "false", True, id="only a native sidecar works"),
        pytest.param([SIDECAR, WORKING | {"name": "istio-proxy"}], [], "false", True, id="only a mesh's proxy works"),
    ],
)
def test_a_restart_ends_no_container_that_works(containers, sidecars, opt_in, is_restarted):
    site = alone({"tooManyRestarts": {"threshold": 5, "includeInitContainers": True}}, onlySafeMoves=True)
    add(site, "web", "n1")
    crash(site, "web-0")
    status = {"containerStatuses": containers, "initContainerStatuses": sidecars}
    site.edit("pods", "web-0", {"metadata": {"annotations": {"bayplan.dev/move-for-load": opt_in}}, "status": status})

    blocked = refusals(site.process())

    assert (site.evictions(), blocked) == ((["web-0"], {}) if is_restarted else ([], {"web-0": "evicts-first"}))


def test_restarts_that_do_not_help_back_off_and_stop_nothing_else():
    site = alone(RESTARTS, coolDown={"initial": "20m"}, maxFailedWorkloads=0, minPodAge="0s")
    add(site, "web", "n1")

    for _ in range(16):
        crash(site, *pods_of(site, "web"))
        site.clock.advance(600)
        result = site.process().run()  # a new process each time: the records are the only memory
        site.server.remove("leases", "bayplan-descheduler", OWN)
        site.clock.advance(5)

    assert [round((later - earlier) / 605) for earlier, later in pairwise(eviction_times(site))] == [2, 4, 8]
    assert ([line.check for line in result.decisions], result.status.state) == (["back-off"], State.ACTING)


def test_restarts_that_help_follow_each_other_without_back_off():
    site = alone(RESTARTS)
    add(site, "web", "n1", "n1", "n3")
    crash(site, "web-0", "web-1")
    process = site.process()

    process.run()
    waiting = refusals(process, after=10)
    process.run(after=60)

    assert (waiting, site.evictions()) == ({"web-1": "in-flight"}, ["web-0", "web-1"])


def test_an_old_pod_that_serves_keeps_the_ready_floor():
    site = alone(TOO_OLD)
    add(site, "web", "n1")

    assert refusals(site.process()) == {"web-0": "ready-floor"}


def test_an_old_pod_is_restarted_although_only_its_own_node_has_room():
    site = alone(TOO_OLD, minReadyReplicas=0)
    apart = [{"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}}]
    affinity = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": apart}}
    site.add("web", "n1", cpu="3", patch={"spec": {"affinity": affinity}})
    web = site.server.find("pods", "web-0")["spec"]["containers"][0]
    site.edit("pods", "web-0", {"spec": {"containers": [web | {"ports": [{"containerPort": 80, "hostPort": 80}]}]}})
    site.add("big", "n2", "n3", cpu="3", patch={"metadata": {"annotations": {"bayplan.dev/no-evict": "true"}}})

    site.process().run()

    assert site.evictions() == ["web-0"]


def test_a_pod_that_could_not_come_back_anywhere_stays_unless_a_new_node_is_wanted():
    found = []
    for wanted in (False, True):
        site = alone({"podLifetime": {"olderThan": "30m", "withoutDestination": wanted}}, minReadyReplicas=0)
        site.add("web", "n1")
        for node in ("n1", "n2", "n3"):
            site.edit("nodes", node, {"spec": {"taints": [{"key": "new", "effect": "NoSchedule"}]}})
        found.append((refusals(site.process()), site.evictions()))

    assert found == [({"web-0": "no-destination"}, []), ({}, ["web-0"])]


def test_failed_pods_go_at_once_whatever_the_workload_and_its_budget_say():
    site = alone(FAILED)
    add(site, "web", "n1")
    site.server.put(raw_pdb(allowed=0))
    fail(site, "dead-0", "dead-1")
    process = site.process()

    process.run()

    assert site.evictions() == ["dead-0", "dead-1"]
    assert process.run(after=15).decisions == ()


def test_clean_ups_have_limits_but_do_not_use_up_those_of_live_pods():
    site = alone(FAILED | RESTARTS, limits=[{"scope": "cluster", "max": 1, "window": "10m"}])
    add(site, "web", "n1")
    fail(site, "dead-0", "dead-1")
    process = site.process()

    process.run()
    crash(site, "web-0")

    assert (refusals(process, after=15), site.evictions()) == ({"dead-1": "limits"}, ["dead-0", "web-0"])


def test_the_record_of_a_clean_up_is_deleted_once_no_limit_needs_it():
    site = alone(FAILED)
    add(site, "web", "n1")
    fail(site, "dead-0")
    process = site.process()

    process.run()
    kept = [*site.records()]
    site.clock.advance(3700)
    process.run()

    assert (kept, site.records()) == (["dead-0"], {})


def test_observing_reports_a_failed_pod_once():
    site = alone(FAILED, enforce=[])
    add(site, "web", "n1")
    fail(site, "dead-0")
    process = site.process()

    first = process.run()

    assert (first.counted(DecisionKind.OBSERVED), str(first.status)) == (1, "observing: enforce is empty")
    assert (refusals(process, after=15), site.evictions()) == ({"dead-0": "recorded"}, [])


def test_one_rule_s_limit_does_not_hold_back_another_rule():
    slow = {"threshold": 5, "limits": [{"scope": "cluster", "max": 1, "window": "1h"}]}
    only_db = {"type": "tooManyRestarts", "threshold": 5, "scope": {"podSelector": {"matchLabels": {"app": "db"}}}}
    site = alone({"tooManyRestarts": slow, "z-db": only_db})
    for name, node in (("api", "n1"), ("db", "n2"), ("web", "n3")):
        add(site, name, node)
        crash(site, f"{name}-0")

    lines = site.process().run().decisions

    assert [(line.rule, line.pod.name, line.check) for line in lines] == [
        ("tooManyRestarts", "api-0", ""),
        ("tooManyRestarts", "db-0", "limits"),
        ("tooManyRestarts", "web-0", "limits"),
        ("z-db", "db-0", ""),
    ]


def test_an_old_single_replica_is_replaced_without_a_gap_even_on_its_own_node():
    site = single()
    site.policy = alone(TOO_OLD, surge={"enabled": True}).policy
    site.place = lambda _: "n1"
    process = site.process()

    process.run()
    during = layout(site)
    process.run(after=10)
    process.run(after=40)

    assert (during, layout(site), surge(site)["phase"]) == (["n1 detached", "n1 unready"], ["n1"], "Done")


def test_a_clean_up_keeps_no_pod_away_from_its_node():
    site = alone(FAILED)
    add(site, "web", "n1")
    fail(site, "dead-0")
    process = site.process()

    process.run()
    records = process.keeper.read().records

    assert (len(records), steered_nodes(records, now=site.clock.now(), avoid_source=600)) == (1, {})


def test_a_rule_waits_for_its_window():
    site = alone({})
    start, end = (timestamp(site.clock.now() + later)[11:16] for later in (600, 1200))
    site.policy = alone({"tooManyRestarts": {"threshold": 5, "windows": [{"start": start, "end": end}]}}).policy
    add(site, "web", "n1")
    crash(site, "web-0")
    process = site.process()

    assert (refusals(process), refusals(process, after=660), site.evictions()) == ({"web-0": "window"}, {}, ["web-0"])


def test_a_misplaced_pod_is_evicted_for_a_new_node_only_once_while_none_comes():
    site = alone({"nodeTaints": {"withoutDestination": True}}, minReadyReplicas=0)
    site.place = lambda _: None
    add(site, "web", "n1", "n2")
    for node in ("n1", "n2", "n3"):
        site.edit("nodes", node, {"spec": {"taints": [{"key": "retired", "effect": "NoSchedule"}]}})
    process = site.process()

    process.run()
    process.run(after=180)

    assert "its replacement will wait for a new one" in site.events("Evicted")[0][1]
    assert ([*refusals(process, after=700).values()], len(site.evictions())) == (["failed-replacement"], 1)


def test_a_failed_pod_that_still_shows_as_ready_is_removed_without_a_surge():
    site = single()
    site.policy = alone(FAILED, surge={"enabled": True}).policy
    (running,) = site.server.all("pods")
    site.server.put(merged(running, {"metadata": {"name": "dead-0", "uid": "dead"}, "status": {"phase": "Failed"}}))

    (line,) = site.process().run().decisions

    assert (site.evictions(), line.surge) == (["dead-0"], False)
