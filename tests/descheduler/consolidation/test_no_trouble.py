"""What still holds once the nodes are gone: headroom, kept room, the margin, spread and soft constraints."""

from dataclasses import replace

import pytest

from descheduler.consolidation.recheck import check_moves
from descheduler.plans.measurements import NOTHING_MEASURED
from policies.values.cluster import CLOSED_TAINT, Taint
from policies.values.consolidation import Move
from policies.values.evictions import Landing
from policies.values.handover import DELETION_CANDIDATE
from policies.values.plans import CONSOLIDATION
from policies.values.pods import Constraints, SpreadConstraint, Toleration
from policies.values.resources import NodeSelectorTerm, Operator, Requirement
from policies.values.surges import TEMPLATE_HASH
from policies.values.templates import PodTemplate
from tests.builders import NOW, make_pod
from tests.descheduler.builders import landed, make_record
from tests.descheduler.consolidation.clusters import (
    ANY_POD,
    HOST,
    QUARTER_FULL,
    ZONE,
    cluster_of,
    context_of,
    find,
    nodes_after,
    pins_of,
    selector,
    term,
)
from tests.descheduler.consolidation.surroundings import NO_MARGIN, ONLY_N1, SIGNALS, loads, preferring, zones

THREE = {"n1": "web", "n2": "web", "n3": "web"}


@pytest.mark.parametrize(("peak", "nodes"), [(1.6, 1), (1.9, 0)])
def test_destinations_keep_their_headroom_at_the_peak(peak, nodes):
    measured = loads(dict.fromkeys(THREE, 0.1), now=0.3, peak=peak)

    answer = find(cluster_of(THREE), measured=measured, signals=SIGNALS)

    assert (len(answer.nodes), answer.by_load, answer.notes) == (nodes, True, ())


@pytest.mark.parametrize(("score", "cpu", "nodes"), [(0.01, 1500, 1), (0.01, 1800, 0), (0.5, 0, 0), (0.4, 0, 1)])
def test_a_pod_without_history_counts_at_its_request_or_its_share_of_the_load(score, cpu, nodes):
    cluster = cluster_of(THREE, pods={"web": {"cpu": cpu}, "logs": {"cpu": 1 if cpu else 0}})
    measured = loads(dict.fromkeys(THREE, score))
    measured = replace(measured, use={"cpu": {f"uid-logs-{node}": 0.0 for node in THREE}})

    assert len(find(cluster, measured=measured, signals=SIGNALS, consolidation=NO_MARGIN).nodes) == nodes


def test_an_unmeasured_node_receives_nothing():
    answer = find(cluster_of(THREE), measured=loads({"n1": 0.1, "n3": 0.1}), signals=SIGNALS, ask=ONLY_N1)

    assert [move.target for move in answer.moves] == ["n3"]
    assert answer.notes == ("No pod is moved to 1 node whose load is not measured",)


def test_without_any_measurement_looking_goes_by_requests_and_enforcing_moves_nothing():
    looking = find(cluster_of(THREE), signals=SIGNALS)
    enforcing = find(cluster_of(THREE), signals=SIGNALS, ask={"enforcing": True})

    assert (len(looking.nodes), looking.by_load) == (1, False)
    assert "requests alone" in looking.notes[0]
    assert {stay.reason for stay in enforcing.stays.values()} == {"headroom", "margin"}
    assert len(find(cluster_of(THREE), signals={"source": "none"}, ask={"enforcing": True}).nodes) == 1


def test_a_pod_of_which_nothing_is_known_pins_its_node():
    cluster = cluster_of(THREE, pods={"web": {"cpu": 0}})

    answer = find(cluster, measured=loads({"n2": 0.1, "n3": 0.1}), signals=SIGNALS)

    assert pins_of(answer, "n1") == [("web-0", "unmeasured", False)]


def test_a_pod_that_no_other_node_allows_pins_its_own():
    here = {"constraints": Constraints(node_selector=((HOST, "n1"),))}

    answer = find(cluster_of(pods={"web-0": here}))

    assert pins_of(answer, "n1") == [("web-0", "no-destination", True)]


def test_kept_room_stays_free():
    layout = {"n0": "", **THREE}

    answer = find(cluster_of(layout), plan={"keepRoom": [{"requests": {"cpu": "3800m"}}]})

    assert answer.stays["n0"].reason == "kept-room"
    assert len(answer.nodes) == 1
    assert "n0" not in {move.target for move in answer.moves}


def test_no_node_goes_that_could_provide_missing_room():
    answer = find(cluster_of(THREE), plan={"keepRoom": [{"requests": {"cpu": "3800m"}}]})

    assert {stay.reason for stay in answer.stays.values()} == {"kept-room"}


@pytest.mark.parametrize(("margin", "nodes"), [("52%", 2), ("53%", 1), ("69%", 0)])
def test_the_margin_stays_free(margin, nodes):
    assert len(find(cluster_of(), consolidation={"margin": margin}).nodes) == nodes


def test_room_in_another_pool_is_no_margin():
    gpu = {"taints": (Taint("gpu", "", "NoSchedule"),), "labels": {"pool": "gpu"}, "cpu": 64000}
    trains = Constraints(node_selector=(("pool", "gpu"),), tolerations=(Toleration("gpu", "Exists"),))
    layout = {**QUARTER_FULL, "g1": "train", "g2": "train"}
    cluster = cluster_of(layout, nodes={"g1": gpu, "g2": gpu}, pods={"train": {"constraints": trains}})

    assert len(find(cluster, consolidation={"margin": "60%"}).nodes) == 1


def test_a_rollouts_extra_pod_still_fits():
    cluster = cluster_of({"n1": "web web", "n2": "web", "n3": "web"}, pods={"web": {"cpu": 1500}})

    assert not find(cluster).nodes  # two nodes would have 900m free each
    assert len(find(cluster, consolidation=NO_MARGIN).nodes) == 1


def test_the_room_for_rollouts_is_kept_on_the_largest_node_for_its_price():
    cluster = cluster_of(
        {"n1": "web web", "n2": "api api", "n3": ""},
        nodes={"n3": {"cpu": 16000}},
        pods={"web": {"cpu": 1300}, "api": {"cpu": 1300}},
    )

    assert set(find(cluster, consolidation={"prices": {"any": 1}}).names) == {"n1", "n2"}


@pytest.mark.parametrize(("cpu", "nodes"), [(100, 2), (2900, 1), (3500, 1), (9000, 2)])
def test_a_pending_pod_keeps_its_room_unless_no_node_could_hold_it(cpu, nodes):
    cluster = cluster_of(more=[make_pod("new", node=None, workload="new", cpu=cpu, unschedulable_since=NOW - 5)])

    assert len(find(cluster).nodes) == nodes


def test_the_pods_of_a_drained_node_keep_their_room():
    layout = {**QUARTER_FULL, "n5": "big big"}
    cluster = cluster_of(layout, nodes={"n5": {"cordoned": True}}, pods={"big": {"cpu": 1900}})

    assert len(find(cluster).nodes) == 1


def test_replicas_are_not_piled_onto_one_node():
    assert not find(cluster_of({"n1": "web", "n2": "web"})).nodes
    assert len(find(cluster_of({"n1": "web web", "n2": "api api"})).nodes) == 1  # no worse than today


@pytest.mark.parametrize(("left", "names"), [("n1", ("n1",)), ("n9", ())])
def test_replicas_that_shared_the_closed_node_may_follow_each_other(left, names):
    cluster = cluster_of({"n1": "web", "n2": "web"}, nodes={"n1": {"taints": (CLOSED_TAINT,)}})
    workload = next(ref for ref in cluster.workloads if ref.name == "web")
    seen = landed(Landing.MOVED, node="n2", replacement="web-1", replacement_uid="uid-web-1", ready_at=NOW - 100)
    moved = make_record("old", pod_uid="old", rule=CONSOLIDATION, node=left, workload=workload, verification=seen)

    assert find(cluster, ask={"must_empty": frozenset({"n1"})}, records=(moved,)).names == names


def test_pod_with_affinity_to_itself_stays_in_the_zone_where_its_old_pod_still_counts():
    near = {"constraints": Constraints(affinity=(term(ZONE, "web"),))}
    cluster = cluster_of({"n1": "web", "n2": "api"}, nodes=zones(n1="a", n2="b"), pods={"web": near})

    assert not find(cluster, ask={"only": frozenset({"n1"})}, plan=ANY_POD).nodes


def test_spread_holds_without_the_node():
    spread = {"constraints": Constraints(spread=(SpreadConstraint(ZONE, 1, selector("web")),))}
    cluster = cluster_of({**THREE, "n4": "web"}, nodes=zones(n1="a", n2="a", n3="b", n4="c"), pods={"web": spread})

    assert find(cluster).names in {("n1",), ("n2",)}


def test_a_replacement_does_not_wait_for_the_old_pod_to_leave_its_zone():
    apart = {"constraints": Constraints(anti_affinity=(term(ZONE, "web"),))}
    layout = {"n1": "web", "n2": "", "n3": "web"}

    assert not find(cluster_of(layout, nodes=zones(n3="b"), pods={"web": apart}), ask=ONLY_N1).nodes
    assert find(cluster_of(layout, nodes=zones(n2="c", n3="b"), pods={"web": apart}), ask=ONLY_N1).nodes


@pytest.mark.parametrize(("surges", "nodes"), [(False, 1), (True, 0)])
def test_a_surge_needs_spread_to_hold_beside_the_old_pod(surges, nodes):
    labels = {"app": "web", TEMPLATE_HASH: "1"}
    spread = Constraints(spread=(SpreadConstraint(ZONE, 1, selector("web")),))
    cluster = cluster_of(
        {"n1": "web", "n2": "", "n3": "web", "n4": ""},
        nodes=zones(n3="b") | {"n4": {"labels": {ZONE: "c"}, "cpu": 200}},
        pods={"web": {"labels": labels, "constraints": spread}},
        templates={"uid-web-rs": PodTemplate(controller_uid="uid-web-rs", labels=labels, probed=True)},
    )
    plan = {"eviction": {"minReadyReplicas": 2 if surges else 1}}

    assert len(find(cluster, ask=ONLY_N1, plan=plan, eviction={"surge": {"enabled": True}}).nodes) == nodes


def test_a_pod_that_cannot_move_keeps_its_partner():
    near = {"owner": None, "constraints": Constraints(affinity=(term(ZONE, "web"),))}
    layout = {"n1": "web", "n2": "client", "n3": "web", "n4": "web"}
    cluster = cluster_of(layout, nodes=zones(n3="b", n4="b"), pods={"client": near})

    assert [move.target for move in find(cluster, ask=ONLY_N1).moves] == ["n2"]


SSD = NodeSelectorTerm((Requirement("disk", Operator.IN, ("ssd",)),))
SOFT_TAINT = {"taints": (Taint("old", "", "PreferNoSchedule"),)}


@pytest.mark.parametrize(
    ("rule", "nodes", "pods"),
    [
        ("duplicates", {}, {}),
        ("softTopologySpread", {}, preferring(spread=(SpreadConstraint(HOST, 1, selector("web")),))),
        ("preferredPodAffinity", {}, preferring(pods=((-100, term(HOST, "web")),))),
        ("preferredPodAffinity", zones(n1="b", n4="b"), preferring(pods=((-100, term(ZONE, "web")),))),
        ("preferredPodAffinity", zones(n1="b", n4="b"), preferring(pods=((100, term(ZONE, "cache")),))),
        (
            "preferredNodeAffinity",
            {name: {"labels": {"disk": "ssd"}} for name in ("n1", "n4")},
            preferring(nodes=((1, SSD),)),
        ),
        ("preferNoSchedule", {"n2": SOFT_TAINT, "n3": SOFT_TAINT}, {}),
    ],
)
def test_no_move_gives_an_enabled_rule_something_to_mend(rule, nodes, pods):
    layout = {**THREE, "n4": "cache"}
    roomy = cluster_of(layout, nodes=nodes, pods={"web": pods, "cache": {"owner": None}})
    full = cluster_of(layout, nodes=nodes, pods={"web": pods, "cache": {"owner": None, "cpu": 3800}})
    rules = {rule: {"type": rule}}

    assert nodes_after(find(roomy, ask=ONLY_N1, rules=rules), roomy, "web") == ["n2", "n3", "n4"]
    assert not find(full, ask=ONLY_N1, rules=rules, consolidation={"keepZones": False}).nodes
    assert find(full, ask=ONLY_N1, consolidation={"keepZones": False}).nodes


MOVES = [
    Move(uid=f"uid-{pod}", pod=f"default/{pod}", workload=None, source="n1", target="n2") for pod in ("web-0", "api-0")
]


def recheck(*, layout=QUARTER_FULL, nodes=None, measured=NOTHING_MEASURED, settings=None, **changes):
    cluster = cluster_of(layout, nodes={"n1": {"taints": (CLOSED_TAINT,)}, **(nodes or {})}, **changes)
    refusal = check_moves(context_of(cluster, **(settings or {})), MOVES, ["n1"], measured=measured)
    return refusal and refusal.check


def crowd(**changes):
    return [make_pod(f"other-{node}", node=node, workload="other", **changes) for node in ("n3", "n4")]


@pytest.mark.parametrize(
    ("changes", "check"),
    [
        ({}, None),
        ({"pods": {"web-0": {"terminating": True}}}, None),
        ({"pods": {"web-0": {"ready_since": NOW - 5}}}, None),
        ({"pods": {"web-0": {"owner": None}}}, "pinned"),
        ({"more": [make_pod("web-9")]}, "pinned"),
        ({"nodes": {"n1": {"cordoned": True}}}, "unusable"),
        ({"layout": {"n1": "web api", "n3": "web api"}}, "no-room"),
        ({"nodes": {"n2": {"taints": (Taint(DELETION_CANDIDATE, "1", "PreferNoSchedule"),)}}}, "no-room"),
        ({"more": [make_pod("new", node="n2", workload="new", cpu=2500)]}, "no-room"),
        ({"measured": loads(dict.fromkeys(QUARTER_FULL, 0.5)), "settings": {"signals": SIGNALS}}, "no-room"),
        ({"settings": {"signals": SIGNALS}}, "no-room"),
        ({"settings": {"plan": {"keepRoom": [{"requests": {"cpu": "2900m"}, "count": 3}]}}}, "no-room"),
        ({"settings": {"consolidation": {"margin": "70%"}}}, "margin"),
        ({"more": [*crowd(cpu=1000), make_pod("new", node=None, workload="new", cpu=2500)]}, "needed"),
        ({"layout": {**QUARTER_FULL, "n3": "big", "n4": "api big"}, "pods": {"big": {"cpu": 2500}}}, "constraint"),
        (
            {
                "layout": {**QUARTER_FULL, "n3": "web big", "n4": "api big"},
                "pods": {"big": {"cpu": 2500}, "db": {"owner": None}},
            },
            "margin",
        ),
    ],
)
def test_remaining_moves_are_checked_on_fresh_state(changes, check):
    assert recheck(**changes) == check
