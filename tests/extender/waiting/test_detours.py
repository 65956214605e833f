"""A pod skips a sample only for a reason, for a bounded time, and without looking unschedulable."""

from dataclasses import replace

import pytest

from extender.caches import PodAndNodeCache
from extender.waiting.detours import DetourTracker
from policies.buoyancy.ranking import Ratings
from policies.eviction.reservations import Reservation, ReservedNodes
from policies.placement.filter_reasons import Reason
from policies.placement.node_columns import NodeColumns
from policies.values.cluster import Node, Taint
from policies.values.pods import NOT_IN_SAMPLE, Constraints, HostPort, PodTerm, Preferences
from policies.values.resources import LabelSelector, NodeSelectorTerm, Operator, Requirement, Resources
from sources.kube.decode.pods import decode_lean_pod
from tests.builders import make_node, make_pod
from tests.descheduler.builders import make_record
from tests.extender.plans.planned import BIG, Scene
from tests.policies.placement.cases import make_view
from tests.policies.plans.making import in_force, look_at, make_plan, make_quota, pending
from tests.policies.preferring import HOST, near, on_nodes, spread
from tests.raw import raw_pod

NODES = {f"n{at}": Node(name=f"n{at}") for at in range(300)}
SAMPLE = [*NODES][:100]
DEFAULT_SAMPLE = [*NODES][:144]
NEW = make_pod(node=None)
REFUSED = replace(NEW, unscheduled=f"Unschedulable: 100 {NOT_IN_SAMPLE}")


class Replica:
    """Knows 300 nodes, of which the first are overloaded, and confines a surge's replacement to some."""

    def __init__(self, *confined_to, overloaded=0, **view):
        self.cache = PodAndNodeCache()
        self.tracker = DetourTracker(self.cache)
        ratings = Ratings(below=dict.fromkeys([*NODES][:overloaded], 0.0))
        self.view = replace(make_view(), nodes=NODES, confined_to=frozenset(confined_to), ratings=ratings, **view)

    def ask(self, pod=NEW, names=SAMPLE, now=0):
        """Answer a filter call."""
        return self.tracker.filter(pod, names, self.view, now=now)

    def due(self, pod, now=0):
        """Show the pod as the watch would, and return the nominations to write."""
        self.cache.put(pod, now=now)
        return [node for _, node in self.tracker.due_nominations(now)]


def test_nomination_follows_the_report_of_the_failure_and_is_repeated_if_cleared():
    replica = Replica("n200")
    replica.ask()

    assert [replica.due(NEW), replica.due(REFUSED), replica.due(REFUSED)] == [[], ["n200"], []]
    assert replica.due(replace(REFUSED, nominated_node="n200"), now=2) == []
    assert replica.due(REFUSED, now=2) == ["n200"]


def test_pod_that_then_fits_nowhere_may_preempt_and_loses_its_nomination():
    replica, nominated = Replica("n200"), replace(REFUSED, nominated_node="n200")
    replica.ask()
    replica.due(REFUSED)

    replica.cache.nodes.update(NODES)
    assert [replica.tracker.vetoes(nominated, [name]) for name in ("n1", "unknown")] == [False, True]
    assert replica.due(replace(nominated, unscheduled="full", unschedulable_since=1.0), now=2) == [None]


def test_nominated_node_is_refused_once_it_is_overloaded():
    replica = Replica("n200")
    replica.ask()
    replica.due(REFUSED)
    replica.view.ratings.below["n200"] = 0.0

    assert replica.ask(replace(REFUSED, nominated_node="n200"), ["n200"]).passed == []


def test_planned_siblings_are_nominated_to_a_place_each_and_get_it():
    scene, replica, found = Scene(), Replica(), []
    scene.begin(make_plan(make_quota(), make_quota(node="n2")))
    for pod in (pending("a"), pending("b")):
        replica.view = replace(replica.view, plan=scene.plans.plan_view(pod, most_held=0, now=0))
        replica.ask(pod, [*NODES][100:200])
        found += replica.due(replace(pod, unscheduled=REFUSED.unscheduled))

    assert found == ["n1", "n2"]
    assert replica.ask(replace(pod, nominated_node="n2"), ["n2"]).passed == ["n2"]


def test_detour_ends_after_fifteen_seconds():
    replica = Replica("n200")

    assert [len(replica.ask(now=now).passed) for now in (0, 1, 2, 3, 14, 15)] == [0, 0, 0, 0, 0, 100]


@pytest.mark.parametrize("poor", [{"overloaded": 100}, {"kept_room": SAMPLE}])
def test_three_poor_samples_are_skipped(poor):
    replica = Replica(**poor)

    assert [Reason.SAMPLE in replica.ask().refused for _ in range(4)] == [True, True, True, False]


@pytest.mark.parametrize(("overloaded", "passed"), [(90, 10), (151, 50)])
def test_max_refused_nodes_is_a_share_of_the_cluster(overloaded, passed):
    assert len(Replica(overloaded=overloaded).ask().passed) == passed


def test_no_detour_without_a_sample_or_a_need_or_after_a_preemption():
    assert Replica("n200").ask(names=SAMPLE[1:]) is None
    assert Replica("n200").ask(names=[*NODES][:101]) is None
    assert Replica("n200").ask(replace(NEW, nominated_node="n250")) is None
    assert Replica("n200", "n7").ask().passed == ["n7"]


@pytest.mark.parametrize(("message", "unschedulable"), [(NOT_IN_SAMPLE, False), ("Insufficient cpu", True)])
def test_pod_on_a_detour_is_not_unschedulable(message, unschedulable):
    said = {"reason": "Unschedulable", "message": f"100 {message}.", "lastTransitionTime": "2026-01-01T00:00:00Z"}
    raw = raw_pod() | {"status": {"conditions": [{"type": "PodScheduled", "status": "False", **said}]}}

    assert (decode_lean_pod(raw).unschedulable_since is not None) == unschedulable


def test_nominated_node_passes_if_the_search_then_finds_no_other():
    replica, nominated = Replica("n200"), replace(REFUSED, nominated_node="n200")
    replica.ask()
    replica.due(REFUSED)
    replica.view = replace(replica.view, confined_to=frozenset())

    assert [replica.ask(nominated, ["n200"]).passed for _ in range(2)] == [[], ["n200"]]


def test_hundred_nodes_are_no_sample_from_a_scheduler_that_lately_offered_more():
    replica = Replica(overloaded=100)
    replica.ask(names=[*NODES])

    assert replica.ask() is None
    assert Reason.SAMPLE in replica.ask(now=601).refused


def test_pod_is_nominated_to_a_node_that_the_default_sample_lacks():
    replica = Replica("n200")

    assert replica.ask(names=DEFAULT_SAMPLE).passed == []
    assert replica.due(REFUSED) == ["n200"]


def test_default_sample_of_overloaded_nodes_is_skipped_unless_most_of_the_cluster_is_overloaded():
    assert Replica(overloaded=144).ask(names=DEFAULT_SAMPLE).passed == []
    assert len(Replica(overloaded=151).ask(names=DEFAULT_SAMPLE).passed) == 72


def test_pod_that_may_not_be_nominated_waits_for_a_sample_with_its_node():
    replica = Replica("n200")
    replica.tracker.note_forbidden(NEW, now=0)

    assert replica.ask().passed == []
    assert replica.due(REFUSED) == []
    assert replica.ask(names=[*NODES][150:250], now=1).passed == ["n200"]


def test_pod_that_may_not_be_nominated_takes_any_node_after_fifteen_seconds():
    replica = Replica("n200")
    replica.tracker.note_forbidden(NEW, now=0)

    assert [len(replica.ask(now=now).passed) for now in (0, 14, 15)] == [0, 0, 100]


def test_replacement_that_may_not_be_nominated_takes_another_node_that_was_checked():
    record = make_record(node="n299", alternatives=("n7",))
    replica = Replica(reserved=ReservedNodes(own=Reservation(record, "n200", 60)))
    replica.tracker.note_forbidden(NEW, now=0)

    assert replica.ask().passed == ["n7"]


@pytest.mark.parametrize(("forbidden_in", "now"), [("elsewhere", 0), (NEW.namespace, 60)])
def test_nominations_go_on_in_other_namespaces_and_after_a_minute(forbidden_in, now):
    replica = Replica("n200")
    replica.tracker.note_forbidden(replace(NEW, namespace=forbidden_in), now=0)

    replica.ask(now=now)

    assert replica.due(REFUSED, now=now) == ["n200"]


def test_replacement_that_misses_its_node_skips_samples_of_another_architecture():
    replica = Replica(reserved=ReservedNodes(own=Reservation(make_record(node="n299"), "n200", 60)))
    nodes = {
        name: Node(name=name, labels={"kubernetes.io/arch": "arm64" if name in SAMPLE else "amd64"}) for name in NODES
    }
    replica.view = replace(replica.view, nodes=nodes)
    replica.ask()
    replica.due(REFUSED)
    rejected = replace(REFUSED, nominated_node="n200")

    assert [replica.ask(rejected, now=now).passed for now in range(5)] == [[]] * 5
    assert replica.ask(rejected, [*NODES][1:101]).passed == ["n100"]
    assert replica.ask(rejected, now=15).passed == SAMPLE


def test_sample_that_a_plan_has_reserved_is_skipped_so_that_the_pod_does_not_preempt():
    scene, pod = Scene(), pending("a", "api", cpu=1000)
    scene.cache.nodes.update({name: make_node(name) for name in SAMPLE})
    scene.begin(make_plan(*(make_quota(node=name, requests=BIG) for name in SAMPLE)))

    assert [*Replica(plan=scene.plans.plan_view(pod, most_held=0, now=0)).ask(pod).refused] == [Reason.SAMPLE]


def preferring(*names, **hard):
    term = NodeSelectorTerm(fields=(Requirement("metadata.name", Operator.IN, names),))
    return replace(REFUSED, constraints=Constraints(preferences=Preferences(nodes=((1, term),)), **hard))


def indexed(*pods, **view):
    replica = Replica(**view)
    replica.cache.nodes.update({name: make_node(name) for name in NODES})
    for pod in pods:
        replica.cache.put(pod, now=0)
    replica.tracker.preferences.step(wanted=True)
    return replica


@pytest.mark.parametrize("change", [{"cordoned": True}, {"cpu": 50}, {"taints": (Taint("a", "", "NoSchedule"),)}])
def test_no_detour_once_the_preferred_node_cannot_take_the_pod(change):
    replica, pod = indexed(), preferring("n200")
    assert replica.ask(pod).passed == []
    replica.tracker.forget(pod.uid)

    replica.cache.nodes["n200"] = make_node("n200", **change)
    replica.tracker.preferences.node_changed("n200")

    assert replica.ask(pod).passed == SAMPLE


@pytest.mark.parametrize(
    "hard",
    [
        {"node_selector": (("a", "b"),)},
        {"anti_affinity": (PodTerm("kubernetes.io/hostname", LabelSelector(), frozenset({"default"})),)},
    ],
)
def test_no_detour_against_a_hard_constraint(hard):
    assert indexed(make_pod("old", node="n200")).ask(preferring("n200", **hard)).passed == SAMPLE


def test_default_sample_meets_soft_constraints_as_it_does_without_bayplan():
    assert indexed().ask(preferring("n200"), DEFAULT_SAMPLE).passed == DEFAULT_SAMPLE


def test_no_pod_waits_for_a_preferred_node_where_nominating_is_forbidden():
    replica = indexed()
    pod = preferring("n200")
    assert replica.ask(pod).passed == []

    replica.tracker.note_forbidden(pod, now=0)

    assert replica.ask(pod).passed == SAMPLE
    assert replica.ask(replace(pod, uid="next", owner=None)).passed == SAMPLE


def test_full_preferred_node_is_tried_once_a_pod_has_left_it():
    replica = indexed(large := make_pod("large", node="n200", cpu=4000))
    assert replica.ask(preferring("n200")).passed == SAMPLE

    replica.cache.remove(large.uid, now=0)
    replica.tracker.preferences.pod_changed(large.uid)

    assert replica.ask(preferring("n200")).passed == []


def test_siblings_pause_after_two_preferred_nodes_were_rejected():
    replica, pod = indexed(), preferring("n200", "n201", "n202")
    sibling = replace(pod, uid="sibling")
    for now in (0, 2):
        replica.ask(pod, now=now)
        pod = replace(pod, nominated_node=replica.due(pod, now=now)[0])

    assert replica.ask(pod, now=4).passed == replica.ask(sibling, now=5).passed == SAMPLE
    replica.tracker.due_nominations(64)
    assert replica.ask(sibling, now=64).passed == []


def test_pod_with_an_unmet_preference_skips_a_poor_sample_only_with_a_nomination():
    replica, pod = indexed(overloaded=100), preferring("no-such-node")

    assert (replica.ask(pod).passed, replica.due(pod)) == ([], ["n100"])
    assert Reason.SAMPLE not in Replica(overloaded=100).ask(pod).refused


@pytest.mark.parametrize(("called", "due"), [(True, [None]), (False, [])], ids=["active", "standby"])
def test_restarted_replica_takes_back_an_earlier_nomination(called, due):
    replica, earlier = Replica(), replace(REFUSED, uid="earlier", nominated_node="n200")
    replica.due(earlier)
    if called:
        replica.ask()

    assert replica.due(replace(earlier, unscheduled="full", unschedulable_since=1.0)) == due


@pytest.mark.parametrize(("overloaded", "passed"), [(0, ["n7"]), (10, [])])
def test_restarted_replica_checks_a_node_that_was_nominated_earlier(overloaded, passed):
    assert Replica(overloaded=overloaded).ask(replace(REFUSED, nominated_node="n7"), ["n7"]).passed == passed


def having(key):
    return {"node_terms": (NodeSelectorTerm((Requirement(key, Operator.EXISTS),)),)}


HARD = {
    "a label that the node has": (having(HOST), True),
    "a label that it lacks": (having("gpu"), False),
    "one of two terms": ({"node_terms": (on_nodes(HOST, "n0")[1], on_nodes(HOST, "n200")[1])}, True),
    "a partner there": ({"affinity": (near("web")[1],)}, True),
    "a partner elsewhere": ({"affinity": (near("db")[1],)}, False),
    "a term without a selector": ({"anti_affinity": (PodTerm(HOST, None, frozenset({"default"})),)}, True),
    "within the skew": ({"spread": (spread("web", HOST, 2),)}, True),
    "beyond the skew": ({"spread": (spread("web", HOST),)}, False),
    "a replica has the port": ({"host_ports": (HostPort(port=80),)}, False),
}


@pytest.mark.parametrize(("hard", "goes"), HARD.values(), ids=HARD)
def test_hard_constraints_decide_whether_a_pod_tries_its_preferred_node(hard, goes):
    replica = indexed(make_pod("old", node="n200"), make_pod("db", node="n0", workload="db"))

    assert replica.ask(preferring("n200", **hard)).passed == ([] if goes else SAMPLE)


def test_the_first_pod_of_a_group_tries_its_preferred_node():
    assert indexed().ask(preferring("n200", affinity=(near("web")[1],))).passed == []


def test_a_request_of_zero_fits_an_overcommitted_preferred_node():
    pod = replace(preferring("n200"), requests=Resources({"cpu": 0}))

    assert indexed(make_pod("big", node="n200", cpu=5000)).ask(pod).passed == []


@pytest.mark.parametrize(("partner", "passed"), [("n50", SAMPLE), ("n200", [])])
def test_a_pod_skips_a_sample_that_lacks_the_node_of_its_preferred_partner(partner, passed):
    pod = replace(REFUSED, constraints=Constraints(preferences=Preferences(pods=(near("db"),))))

    assert indexed(make_pod("db", node=partner, workload="db")).ask(pod).passed == passed


@pytest.mark.parametrize(("promised", "tried", "node"), [(1, (), "n200"), (1, NODES, None), (40, (), None)])
def test_no_node_is_preferred_that_was_tried_or_whose_room_a_plan_needs(promised, tried, node):
    pod, plan = preferring("n200"), make_plan(make_quota("other", "n200", wanted=promised))
    replica = indexed(plan=look_at(pod, in_force(plan, [make_node("n200")])))

    assert replica.tracker.preferences.choose(pod, SAMPLE, replica.view, skip=tried) == node


def test_a_node_that_overflows_the_index_is_preferred_once_that_is_rebuilt():
    replica, pod = indexed(), preferring("new199")
    for name in (f"new{at}" for at in range(200)):
        replica.cache.nodes[name] = make_node(name)
        replica.tracker.preferences.node_changed(name)
    assert replica.ask(pod).passed == SAMPLE

    replica.tracker.preferences.step(wanted=True)

    assert replica.tracker.preferences.choose(pod, SAMPLE, replica.view, skip=()) == "new199"


def test_pods_are_counted_only_while_few_enough_label_sets_match():
    pods = [make_pod(f"p{at}", labels={"app": "web", "index": str(at)}) for at in range(501)]
    columns, (_, term) = NodeColumns({"n1": make_node()}, pods), near("web")
    assert not columns.in_domain(term).any()

    columns.set_pod("uid-p0", None)

    assert columns.in_domain(term)[columns.row["n1"]] == 500


def test_the_index_drops_an_unused_column_and_builds_it_again_from_current_nodes():
    columns = NodeColumns({"n1": make_node()}, [])
    dropped, row = columns.allocatable("cpu"), columns.row["n1"]
    for at in range(128):
        columns.domains(f"label-{at}")

    columns.set_node("n1", make_node(cpu=8000))

    assert (dropped[row], columns.allocatable("cpu")[row]) == (4000, 8000)
