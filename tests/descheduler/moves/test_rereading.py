"""Reading a live cluster, for a snapshot or a last check: the records, what is measured, and what is not known."""

from collections.abc import Mapping
from dataclasses import fields
from typing import Any

import pytest

from descheduler.cycle.live_snapshot import take_live_snapshot
from descheduler.moves.rereading import ContextReader, ControlsReader, ListedClusters
from descheduler.records.store import RecordList
from policies.eviction.context import EvictionContext
from policies.eviction.known_load import KnownLoad
from policies.values import cluster
from policies.values.evictions import Candidate, Victim
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from sources.kube.custom_resources import encode_record
from sources.snapshots.reading import parse_snapshot
from sources.snapshots.snapshot import Snapshot, dump_snapshot
from tests.descheduler.builders import make_policy, make_record
from tests.descheduler.scripted import ScriptedSignals
from tests.descheduler.site import CPU, OWN, Site

POLICY = make_policy(signals={"resources": {"cpu": {**CPU, "workload": "q"}}})


def taken(site: Site, signals: ScriptedSignals | None = None, **changes: Any) -> tuple[Snapshot, Mapping[str, str]]:
    reader = signals or ScriptedSignals(nodes={"n1": 0.25, "n2": 0.5}, pods_use={"default/web-0": 1.5})
    return take_live_snapshot(
        site.server,
        changes.get("policy", POLICY),
        namespace=OWN,
        open_signals=lambda _policy, _inventory: reader,
        clock=site.clock,
    )


def test_it_holds_the_cluster_the_records_and_what_is_measured() -> None:
    site = Site()
    site.add("web", "n1", "n2")
    site.server.put(encode_record(make_record(), OWN))

    snapshot, troubles = taken(site)

    pods = {pod.name: pod for pod in snapshot.cluster.pods.values()}
    assert pods.keys() == {"web-0", "web-1"}
    assert [record.name for record in snapshot.records] == ["uid-web-0"]
    assert snapshot.standings["n1"].scores["cpu"] == pytest.approx(0.25)
    assert snapshot.use["cpu"] == {pods["web-0"].uid: 1.5, pods["web-1"].uid: 0.1}
    assert troubles == {}
    assert parse_snapshot(dump_snapshot(snapshot), file="x") == snapshot


def test_workloads_tell_of_pods_that_are_not_measured() -> None:
    site = Site()
    site.add("web", "n1", "n2")
    site.clock.advance(600)  # until their use is in what is measured

    snapshot, _ = taken(site, ScriptedSignals(nodes={"n1": 0.25}, workloads_use={"default/web-rs": 0.8}))

    assert sorted(snapshot.use["cpu"].values()) == pytest.approx([0.4, 0.4])


def test_a_policy_without_signals_asks_for_none() -> None:
    site = Site()
    site.add("web", "n1")
    signals = ScriptedSignals()

    snapshot, _ = taken(site, signals, policy=make_policy())

    assert (snapshot.use, len(snapshot.cluster.pods)) == ({}, 1)
    assert signals.asked[-1] == "close"


@pytest.mark.parametrize(("code", "reason", "unknown"), [(403, "Forbidden", True), (404, "NotFound", False)])
def test_a_records_is_unknown_unless_its_kind_is_not_installed(code: int, reason: str, *, unknown: bool) -> None:
    site = Site()
    failure = Failure(code, reason, "evictionrecords")
    site.server.faults.add(Fail(failure), method="GET", path="*/evictionrecords", times=float("inf"))

    snapshot, troubles = taken(site)

    assert (cluster.RECORDS in snapshot.cluster.unreadable) is unknown
    assert ("list/evictionrecords" in troubles) is unknown


def test_a_single_run_lists_again_and_decodes_only_what_has_changed():
    site = Site()
    site.add("web", "n1", "n2")
    clusters = ListedClusters(site.server, site.clock)
    before = {pod.name: pod for pod in clusters.snapshot().pods.values()}

    site.edit("pods", "web-0", {"metadata": {"labels": {"new": "label"}}})
    after = {pod.name: pod for pod in clusters.fresh(None).pods.values()}

    assert after["web-0"].labels["new"] == "label"
    assert after["web-1"] is before["web-1"]


def test_a_reread_context_has_all_that_is_known_of_the_load() -> None:
    site = Site()
    site.add("web", "n1")
    clusters = ListedClusters(site.server, site.clock)
    (pod,) = clusters.snapshot().pods.values()
    victim = Victim(candidate=Candidate(pod=pod, node="n1", rule="buoyancy", reason=""), destination=None)
    known: dict[str, Any] = {one.name: frozenset({one.name}) for one in fields(KnownLoad)}
    reader = ContextReader(clusters, ControlsReader(api=site.server, namespace=OWN, clock=site.clock))

    context = reader.reread(victim, RecordList(records=(), now=0.0), POLICY, KnownLoad(**known))

    assert isinstance(context, EvictionContext)
    assert {name for name, value in known.items() if getattr(context, name, value) != value} == set()
    assert (context.own_namespace, context.controls.schedulers) == (OWN, {"bayplan-scheduler"})
