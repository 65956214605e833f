"""Consolidation closes a node, empties it and opens it again, with the shipped services in the simulated cluster."""

import math

import pytest
import yaml
from hypothesis import example, given, settings
from hypothesis import strategies as st

from descheduler.consolidation import cache
from descheduler.consolidation.controller import NO_RIGHT
from policies.consolidation.objective_misses import Miss, MissTracker
from policies.values.cluster import CLOSED_TAINT
from policies.values.handover import DELETION_CANDIDATE
from policies.values.pods import CLOSED_BY
from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup
from simulator.cluster import deployment, node
from simulator.controllers.daemons import DaemonSets
from simulator.controllers.workloads import DEPLOYMENTS
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, merged
from simulator.kube.writes import evict
from simulator.prometheus import SimulatedPrometheus
from simulator.services import OWN
from tests.depth import depth
from tests.scenarios.consolidation.closing import PINNED, POLICY, QUICK, Kill, SpareNode, pause
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.settings import SHIPPED_SIGNALS
from tests.simulator.kube.faults import Before, LostAnswer, LostRequest

HOST = "kubernetes.io/hostname"
NODE_PATCH = {"method": "PATCH", "path": "/api/v1/nodes/*"}
REMOVING = {"key": "ToBeDeletedByClusterAutoscaler", "effect": "NoSchedule"}
UNNEEDED = {"key": DELETION_CANDIDATE, "effect": "PreferNoSchedule"}
ONE_BY_ONE = [{"scope": "cluster", "max": 1, "window": "30s"}]


@pytest.fixture
def site():
    with SpareNode() as site:
        yield site


@pytest.fixture
def closed(site):
    """The cluster just after n2 was closed. Its three pods move half a minute apart."""
    site.start(limits=ONE_BY_ONE).hurry().until(site.is_closed)
    return site


def add_taint(site, taint, name="n2"):
    site.change_node({"spec": {"taints": [*(site.node(name).get("spec", {}).get("taints") or ()), taint]}}, name)


def add_pod_for(site, name, *, cores=1):
    spec = {"nodeSelector": {HOST: name}}
    site.server.put(deployment("late", namespace="shop", replicas=1, cores=cores, spec=spec))


def solves(site):
    return sum(
        site.metric("plan_solves_total", solver="consolidation", proof=one) or 0 for one in ("proven", "unproven")
    )


def test_node_is_emptied_over_several_plans_and_removed_by_the_autoscaler(site):
    group = NodeGroup(template=lambda name: node(name, cores=8, gigabytes=32), threshold=0.01, unneeded_time=10)
    autoscaler = ClusterAutoscaler(site.server, group)
    site.start().hurry().until(site.is_closed)
    assert site.node()["metadata"]["annotations"][CLOSED_BY] == f"{OWN}/descheduler-1-0"

    site.until(lambda: site.node() is None)
    site.run(3)

    steps = [[step.verb for step in plan.entries] for plan in plans(site) if plan.phase == "Completed"]
    assert (steps, solves(site)) == ([["surge", "surge"], ["surge"]], 1)
    assert (site.gaps, site.waited, autoscaler.log.ordered, autoscaler.log.evicted) == (set(), set(), [], set())
    assert (site.events(), site.report().closed) == (["NodeClosed", "NodeEmptied"], ())
    assert site.metric("consolidation_nodes_total", step="removed") == 1


class FullPool(SpareNode):
    """`db` leaves n1 no margin, and `web` can only go there, once `api` has made room."""

    def populate(self, _web):
        """Start the workloads."""
        only_n1 = {"nodeSelector": {HOST: "n1"}}
        term = {"topologyKey": HOST, "labelSelector": {"matchLabels": {"app": "cache"}}}
        apart = {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}}
        self.deploy("db", "n1", uses=1, requests=7, annotations=PINNED, spec=only_n1)
        self.deploy("cache", "n3", uses=0.1, annotations=PINNED)
        self.deploy("api", "n1", uses=0.2, requests=1, spec=QUICK)
        self.deploy("web", "n2", uses=0.2, requests=0.9, spec=QUICK | apart)


@pytest.mark.slow
def test_the_room_that_a_first_move_makes_is_used_by_the_next():
    with FullPool() as site:
        site.start(limits=ONE_BY_ONE).hurry().until(site.is_empty)

        assert (site.places("api"), site.places("web")) == ({"n3": 1}, {"n1": 1})
        assert (site.is_closed(), site.gaps, solves(site)) == (True, set(), 1)


@pytest.mark.slow
def test_node_is_still_emptied_if_a_deployment_is_scaled_during_its_surge():
    with SpareNode(web=()) as site:
        site.start().hurry().until(site.detached)
        with site.server.writing() as writer:
            writer.patch(DEPLOYMENTS, ("shop", "solo"), {"spec": {"replicas": 2}})

        site.until(site.is_empty)

        assert (site.is_closed(), site.gaps) == (True, set())


@pytest.mark.slow
def test_node_that_no_autoscaler_removes_is_opened_and_nothing_more_is_emptied_even_after_a_restart():
    with SpareNode(web=()) as site:
        site.add_node("n4")
        site.deploy("other", "n4", "n1", "n3", uses=0.1)
        site.cluster.clock.advance(400)
        site.start(maxNodes=1, removeWithin="70s", quietFor="0s").hurry()
        site.until(lambda: site.cause() or site.cause("n4"))
        site.cluster.descheduler.close()
        site.cluster.clock.advance(600)

        site.start(quietFor="0s").hurry().until(lambda: "not-removed" in site.report().waiting)

        assert (site.events(), len(site.evicted())) == (["NodeClosed", "NodeEmptied", "NodeOpened"], 1)


@pytest.mark.slow
def test_pending_pod_opens_the_node_on_its_watch_event(closed):
    add_pod_for(closed, "n2")
    closed.run(0.75)

    assert (closed.taints(), closed.cause()) == ([], "pod-pending")
    closed.until(lambda: closed.places("late") == {"n2": 1})


@pytest.mark.slow
@pytest.mark.parametrize("cores", [1, 9], ids=["waited while it was open", "too large"])
def test_pod_that_would_not_run_there_opens_nothing(site, cores):
    spec = {"schedulerName": "other", "nodeSelector": {"kubernetes.io/hostname": "n2"} if cores > 1 else {}}
    site.server.put(deployment("late", namespace="shop", replicas=1, cores=cores, spec=spec))
    refused = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}
    site.server.put(merged(site.pods("late")[0], {"status": {"conditions": [refused]}}))
    site.start(quietFor="0s").hurry().until(site.is_closed)

    site.run(3)

    assert site.is_closed()


def pin(site):
    site.server.put(*(merged(pod, {"metadata": {"annotations": PINNED}}) for pod in site.pods("web")))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("happen", "cause", "within"),
    [
        (pause, "paused", 3),
        (lambda site: site.rewrite("plan: ["), "policy-rejected", 3),
        (lambda site: site.rewrite(yaml.safe_dump(POLICY | {"plan": {}})), "switched-off", 3),
        (lambda site: site.change_node({"spec": {"taints": None}}), "given-back", 3),
        (pin, "cannot-empty", 45),
    ],
)
def test_reasons_to_open(closed, happen, cause, within):
    happen(closed)

    closed.until(closed.cause, within)

    assert (closed.cause(), closed.taints(), closed.events()[-1]) == (cause, [], "NodeOpened")
    assert CLOSED_BY not in closed.node()["metadata"]["annotations"]
    assert closed.places("web")["n2"] == 2


def test_hot_node_whose_pod_has_no_destination_opens_the_node(closed):
    cluster = closed.cluster.descheduler.plans.planner.deps.reader.snapshot()

    closed.process.node_closer.hear_cycle(cluster, [closed.pods("db")[0]["metadata"]["uid"]])

    assert (closed.until(closed.cause, 1), closed.cause()) == (1, "hot-node")


@pytest.mark.slow
def test_miss_stops_the_emptying_and_opens_the_node_if_it_lasts(closed):
    cluster, keeper = closed.cluster.descheduler.plans.planner.deps.reader.snapshot(), closed.process.node_closer
    pod = cluster.pods[closed.pods("db")[0]["metadata"]["uid"]]

    class AlwaysMissing(MissTracker):
        def record(self, _misses, **times):
            super().record([Miss(pod, (pod,))], **times)

    keeper.misses = AlwaysMissing()
    keeper.hear_misses(())

    assert closed.until(closed.cause, 300) >= 180
    assert (closed.cause(), closed.evicted()) == ("hot-node", ["solo"])  # its move began with the closing
    assert any(f"{pod} missed its objective" in one.what for one in keeper.troubles())


def test_node_that_an_autoscaler_is_removing_is_left_to_it(closed):
    add_taint(closed, REMOVING)
    pause(closed)
    closed.run(5)
    assert (closed.taints(), closed.evicted()) == ([CLOSED_TAINT.key, REMOVING["key"]], [])

    closed.process.node_closer.shut_down()
    assert (closed.taints(), closed.cause()) == ([REMOVING["key"]], "shutdown")


@pytest.mark.slow
def test_no_node_is_closed_soon_after_an_autoscaler_has_drained_one(site):
    site.start().run(20)
    add_taint(site, REMOVING, "n1")
    site.run(1)
    (pod,) = (pod for pod in site.pods("web") if pod["spec"]["nodeName"] == "n1")
    with site.server.writing() as writer:
        evict(writer, ("shop", pod["metadata"]["name"]), pod, {})
    site.run(1)
    site.change_node({"spec": {"taints": None}}, "n1")

    site.hurry().until(site.report)

    assert "was drained from n1" in site.report().waiting


def test_target_that_an_autoscaler_marks_receives_no_pod(closed):
    for name in ("n1", "n3"):
        add_taint(closed, UNNEEDED, name)

    closed.run(8)

    assert (closed.evicted(), closed.detached()) == ([], [])


def test_taint_that_appears_just_before_the_patch_is_kept(site):
    site.server.faults.add(Before(lambda: add_taint(site, UNNEEDED)), **NODE_PATCH)

    site.start().hurry().until(site.is_closed)

    assert site.taints() == [DELETION_CANDIDATE, CLOSED_TAINT.key]


def test_failed_patch_to_open_is_repeated(closed):
    for fault in (Fail(Failure(500, "InternalError", "etcd")), LostRequest(), LostAnswer()):
        closed.server.faults.add(fault, **NODE_PATCH)
    pause(closed)

    closed.until(lambda: not closed.is_closed(), 15)

    assert (closed.cause(), len(closed.server.calls.of("patch", "nodes"))) == ("paused", 4)


@pytest.mark.slow
def test_node_that_was_closed_without_an_answer_is_emptied(site):
    site.server.faults.add(LostAnswer(), **NODE_PATCH)

    site.start().hurry().until(site.evicted, 30)

    assert (site.is_closed(), solves(site)) == (True, 1)


def test_without_the_right_it_says_so_and_moves_nothing(site):
    site.start(components=["surge"]).hurry().until(site.report)

    assert (site.report().waiting, site.taints(), plans(site)) == (NO_RIGHT, [], [])


def test_observing_publishes_the_answer_and_solves_an_unchanged_problem_once(site, monkeypatch):
    monkeypatch.setattr(cache, "_SOLVE_ANYWAY", 0)
    site.start(mode="observe", components=["surge"]).hurry().until(site.report)
    site.cluster.clock.advance(310)
    site.hurry().until(lambda: site.report().at > site.server.now() - 60)

    report = site.report()
    assert (report.mode, report.removable, report.staying_by_reason) == ("observe", {"n2": 3}, {"veto": 2})
    assert (solves(site), plans(site), site.server.calls.of("patch", "nodes")) == (1, [], [])

    site.rewrite(yaml.safe_dump(POLICY | {"plan": {}}))
    site.until(lambda: site.report() is None)


def test_policy_without_consolidation_neither_reads_nor_writes_a_single_node(site):
    site.start(mode="off", components=[]).hurry().run(5)

    assert [call for call in site.server.calls.of(resource="nodes") if "fieldSelector" in call.query] == []
    assert (site.server.calls.of("patch", "nodes"), site.report()) == ([], None)


@pytest.mark.slow
@settings(max_examples=depth(1, 200), deadline=None)
@example(writes=25, mode="enforce")
@given(writes=st.integers(0, 80), mode=st.sampled_from(["off", "enforce"]))
def test_next_leader_undoes_what_a_killed_one_left(writes, mode):
    with SpareNode() as site:
        site.server.faults.add(kill := Kill(writes), user="descheduler-1", times=math.inf)
        site.start().hurry().until(lambda: kill.done or site.is_empty())
        kill.done = True
        site.cluster.descheduler.close()

        site.start(mode=mode).until(lambda: not site.is_closed() and not site.detached(), 90)

        assert (site.cause(), site.gaps) == ("abandoned", set())


@pytest.mark.slow
@pytest.mark.parametrize("missing", ["n1 n2 n3", "n1 n3", "cpu.node"])
@pytest.mark.expects_blind("Ready nodes have fresh signals", "cpu.node: gave no series")
def test_the_search_is_repeated_when_missing_signals_return(site, monkeypatch, missing):
    clock, evaluate = site.cluster.clock, SimulatedPrometheus._evaluate
    back_at = clock.now() + 420

    def answer(prometheus, query, times):
        lost = prometheus._names.get(query) == missing and clock.now() < back_at
        return [] if lost else evaluate(prometheus, query, times)

    monkeypatch.setattr(SimulatedPrometheus, "_evaluate", answer)
    for name in {"n1", "n2", "n3"}.intersection(missing.split()):
        site.cluster.lose_scrapes(name, 420)
    site.run(400)
    site.start(policy={"signals": SHIPPED_SIGNALS}).hurry().until(site.report)
    assert site.report().node_count == 0

    assert site.until(site.is_closed, within=400) <= 180


@pytest.mark.slow
@pytest.mark.parametrize(
    ("label", "reason"), [("node-role.kubernetes.io/etcd", "control-plane"), ("karpenter.sh/nodepool", "pdb")]
)
def test_a_node_that_the_autoscaler_would_keep_is_not_closed(site, label, reason):
    site.change_node({"metadata": {"labels": {label: "true"}}})
    agent = deployment("agent", namespace="shop", replicas=1, cores=0.1) | {"kind": "DaemonSet"}
    budget = {"minAvailable": 3, "selector": agent["spec"]["selector"]}
    site.server.join(DaemonSets())
    site.server.put(agent)
    site.server.put(agent | {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "spec": budget})
    site.run(30)

    site.start().hurry().until(site.report)
    site.run(10)

    assert ([one.reason for one in site.report().staying if one.name == "n2"], site.is_closed()) == ([reason], False)
