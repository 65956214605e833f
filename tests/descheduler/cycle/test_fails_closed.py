"""Whatever is not known evicts nobody: signals, lists, the records, the state just before the call."""

from dataclasses import replace

import pytest

from descheduler.plans.requests import PlanRequestQueue
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from tests.descheduler.cycles import saturated_site
from tests.descheduler.scripted import ScriptedSignals
from tests.raw import raw_pdb, raw_pod
from tests.simulator.kube.faults import Before, Unconnected


@pytest.mark.expects_blind("Ready nodes have fresh signals")
def test_stale_signals_evict_nobody_and_show_in_metrics() -> None:
    site = saturated_site()
    process = site.process()
    site.measured()
    frozen, site.demands = site.signals, {}
    frozen.age = 300.0

    result = process.run()

    assert (result.decisions, site.evictions()) == ((), [])
    assert process.count("signal_objects", signal="cpu.node", state="stale") == 4
    assert process.count("signal_age_seconds", signal="cpu.node") == 300


@pytest.mark.expects_blind("HTTP 503 from prometheus")
def test_a_failing_query_evicts_nobody_and_is_named() -> None:
    site = saturated_site()
    site.measured()
    site.demands = {}
    site.signals.failed = {"cpu.node": "HTTP 503 from prometheus"}
    process = site.process()

    result = process.run()

    assert (result.decisions, site.evictions()) == ((), [])
    assert result.troubles == {"signal/cpu.node": "HTTP 503 from prometheus"}
    assert process.count("signal_failed", signal="cpu.node") == 1


@pytest.mark.expects_blind("cpu.pod: gave no series")
def test_pods_that_nothing_tells_of_are_named() -> None:
    site = saturated_site()
    site.signals, site.demands = replace(site.measured(), pods_use={}, failed={"cpu.pod": "gave no series"}), {}

    result = site.process().run()

    assert site.evictions() == []
    assert result.troubles == {"signal/cpu.pod": "gave no series"}


@pytest.mark.expects_blind("recent pod usage could not be read")
def test_pods_that_cannot_be_traced_evict_nobody_and_it_is_said() -> None:
    site = saturated_site()
    site.signals, site.demands = replace(site.measured(), left=None), {}

    result = site.process().run()

    assert site.evictions() == []
    assert "the load may come from departed pods" in result.troubles["signal/cpu.pod"]


@pytest.mark.expects_blind("has series with cluster=")
def test_names_that_several_clusters_share_evict_nobody() -> None:
    site = saturated_site()
    site.signals, site.demands = replace(site.measured(), mixed="pod default/web-0 has series with cluster=..."), {}

    (line,) = site.process().run().decisions

    assert site.evictions() == []
    assert (line.check, line.message) == ("several-clusters", "pod default/web-0 has series with cluster=...")


@pytest.mark.expects_blind("returned no data")
def test_a_source_without_any_evaluation_evicts_nobody() -> None:
    site = saturated_site()
    site.demands = {}
    site.signals = ScriptedSignals(remembers=-15.0)

    result = site.process().run()

    assert result.troubles["signals"] == "the signal source returned no data"
    assert site.evictions() == []


@pytest.mark.expects_blind("not enough history")
def test_without_history_every_candidate_is_refused() -> None:
    site = saturated_site()
    site.measured()
    site.demands = {}
    site.signals.remembers = 30.0

    result = site.process().run()

    assert [line.check for line in result.decisions] == ["no-history"]
    assert site.evictions() == []


@pytest.mark.expects_blind("poddisruptionbudgets could not be read")
def test_fc_037_pdbs_that_cannot_be_listed_are_unknown_not_absent() -> None:
    site = saturated_site()
    site.server.put(raw_pdb("web", app="web"))
    process = site.process()
    denied = Fail(Failure(403, "Forbidden", "poddisruptionbudgets is forbidden"))
    site.server.faults.add(denied, method="GET", path="*/poddisruptionbudgets", times=float("inf"))

    result = process.run()

    assert site.evictions() == []
    assert result.summary().startswith(
        "0 of 2 pods may move; blocked mainly by unreadable (2): poddisruptionbudgets could not be read"
    )
    assert process.count("unreadable", kind="poddisruptionbudgets") == 1
    assert process.count("refusals_total", rail="unreadable", rule="buoyancy") == 2
    assert {where for where, _ in site.events("EvictionRefused")} == {"Pod/web-0", "Pod/api-0"}
    site.server.faults.clear()
    process.run(after=15)
    assert site.evictions() == ["web-0"]
    assert process.count("unreadable", kind="poddisruptionbudgets") == 0


@pytest.mark.expects_blind("evictionrecords could not be read")
def test_an_unreadable_records_refuses_everybody_and_says_so() -> None:
    site = saturated_site()
    process = site.process()
    site.server.faults.add(Unconnected(), method="GET", path="*/evictionrecords")

    result = process.run()

    assert {line.check for line in result.decisions} == {"unreadable"}
    assert "evictionrecords" in result.decisions[0].message
    assert "list/evictionrecords" in result.troubles
    assert site.evictions() == []


def test_a_cluster_that_cannot_be_read_again_before_acting_stops_the_eviction() -> None:
    site = saturated_site()
    process = site.process()
    lost = Unconnected()
    # the record list that every attempt begins with comes right before the second look at the cluster
    site.server.faults.add(Before(lambda: None), method="GET", path="*/evictionrecords")
    cut = Before(lambda: site.server.faults.add(lost, method="GET", path="*/nodes", times=9))
    site.server.faults.add(cut, method="GET", path="*/evictionrecords")

    (line,) = process.run().decisions

    assert (line.check, site.evictions(), site.records()) == ("unreadable", [], {})
    assert "the cluster could not be read again" in line.message


@pytest.mark.parametrize(
    ("change", "check"),
    [
        pytest.param({"metadata": {"annotations": {"bayplan.dev/no-evict": "true"}}}, "veto", id="vetoed meanwhile"),
        pytest.param({"metadata": {"uid": "uid-other"}}, "gone", id="another pod meanwhile"),
    ],
)
def test_a_victim_is_checked_again_on_fresh_state(change: dict[str, object], check: str) -> None:
    site = saturated_site(fallBack="none")
    process = site.process()

    def meanwhile() -> None:
        site.server.remove("pods", "web-0")
        site.server.put(raw_pod("web-0", patch=change))

    site.server.faults.add(Before(lambda: None), method="GET", path="*/evictionrecords")
    site.server.faults.add(Before(meanwhile), method="GET", path="*/evictionrecords")

    (line,) = process.run().decisions

    assert (line.kind, site.evictions(), site.records()) == ("refused", [], {})
    assert line.check == check


@pytest.mark.parametrize("fails", [False, True])
def test_no_plan_of_relief_is_requested_if_the_query_for_all_pods_fails(fails, monkeypatch):
    asked, read = [], ScriptedSignals.pods

    def pods(signals, resource, at):
        if fails and f"pods {resource}" in signals.asked:  # the first query is for the saturated node's pods
            signals.pods_use, signals.failed = {}, {"cpu.pod": "timed out"}
        return read(signals, resource, at)

    monkeypatch.setattr(ScriptedSignals, "pods", pods)
    monkeypatch.setattr(PlanRequestQueue, "ask", lambda _queue, request: asked.append(request))
    site = saturated_site()
    site.signals, site.demands = site.measured(), {}
    site.policy = site.policy.model_copy(update={"plan": site.policy.plan.model_copy(update={"relief": True})})
    for node in ("n2", "n3"):
        site.edit("nodes", node, {"spec": {"taints": [{"key": "reserved", "effect": "NoSchedule"}]}})

    assert {line.check for line in site.process().run().decisions} == {"no-destination"}
    assert len(asked) == (0 if fails else 1)
