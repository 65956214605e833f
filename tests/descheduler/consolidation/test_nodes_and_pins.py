"""Which nodes a consolidation may empty or fill, and which pods pin the others."""

from dataclasses import replace

import pytest

from policies.consolidation.immovable import ImmovablePods
from policies.model.document import PolicyErrors
from policies.model.loading import load
from policies.values.cluster import CLOSED_TAINT, Pdb, Taint, WorkloadRef
from policies.values.evictions import Landing
from policies.values.handover import DELETION_CANDIDATE, format_time
from policies.values.plans import CONSOLIDATION
from policies.values.pods import (
    DO_NOT_DISRUPT,
    OPENED_AT,
    OPENED_BECAUSE,
    SAFE_TO_EVICT,
    SCALE_DOWN_DISABLED,
    Owner,
    Phase,
)
from policies.values.surges import TEMPLATE_HASH
from policies.values.templates import PodTemplate
from tests.builders import HOUR, NOW, make_pod
from tests.descheduler.builders import landed, make_record
from tests.descheduler.consolidation.clusters import (
    QUARTER_FULL,
    cluster_of,
    context_of,
    find,
    nodes_after,
    pins_of,
    selector,
)

ONLY_N1 = {"only": frozenset({"n1"})}
CLOSED_N1 = {"must_empty": frozenset({"n1"}), **ONLY_N1}
BATCH = {"matchLabels": {"pool": "batch"}}


def pdb_of(workload, **status):
    return Pdb(namespace="default", name=workload, selector=selector(workload), **status)


@pytest.mark.parametrize(
    ("below", "names"), [({"cpu": "20%"}, ("n3",)), ({"cpu": "20%", "example.com/gpu": "50%"}, ())]
)
def test_with_requested_below_no_pod_leaves_a_fuller_node(below, names):
    answer = find(cluster_of(QUARTER_FULL | {"n3": "web"}), consolidation={"requestedBelow": below})

    assert (answer.names, {move.source for move in answer.moves}) == (names, {*names})
    assert answer.stays["n1"].message == "25% of its cpu is requested; plan.consolidation.requestedBelow has 20%"


def test_two_of_four_nodes_that_are_a_quarter_full_can_go():
    cluster = cluster_of()

    answer = find(cluster)

    assert [node.moves for node in answer.nodes] == [2, 2]
    assert {move.source for move in answer.moves} == set(answer.names)
    assert all(len(set(nodes_after(answer, cluster, name))) == 2 for name in ("web", "api", "db"))
    assert answer.free["cpu"] == pytest.approx(0.525)
    assert not answer.by_load


def test_an_empty_node_goes_first_and_for_nothing():
    assert find(cluster_of({**QUARTER_FULL, "n5": ""})).nodes[0].name == "n5"


@pytest.mark.parametrize("layout", [{}, {"n1": ""}])
def test_a_cluster_without_workloads_needs_no_node(layout):
    assert find(cluster_of(layout, more=[make_pod("lost", node="gone")])).names == tuple(layout)


def test_replicas_of_one_workload_are_judged_one_by_one():
    changes = {"web-1": {"ready_since": NOW - 5}, "web-2": {"annotations": {SAFE_TO_EVICT: "false"}}}

    answer = find(cluster_of(pods=changes))

    assert pins_of(answer, "n2") + pins_of(answer, "n3") == [("web-1", "min-age", False), ("web-2", "veto", True)]


def test_the_dearer_node_goes():
    types = {name: {"labels": {"node.kubernetes.io/instance-type": name}} for name in ("n1", "n2", "n3")}
    cluster = cluster_of({"n1": "web", "n2": "web web", "n3": "web"}, nodes=types)

    answer = find(cluster, consolidation={"prices": {"n1": 0.2, "n2": 0.9}})

    assert (answer.names, answer.saving) == (("n2",), 0.9)


@pytest.mark.parametrize(
    ("change", "reason", "filled"),
    [
        ({"labels": {"node-role.kubernetes.io/control-plane": ""}}, "control-plane", True),
        ({"labels": {"pool": "fixed"}}, "not-selected", True),
        ({"annotations": {SCALE_DOWN_DISABLED: "true"}}, "protected", True),
        ({"annotations": {DO_NOT_DISRUPT: "true"}}, "protected", True),
        ({"annotations": {OPENED_AT: format_time(NOW - HOUR), OPENED_BECAUSE: "not-removed"}}, "resting", True),
        ({"labels": {"pool": "batch"}}, "evened-out", False),
        ({"labels": {"pool": "excluded"}}, "not-selected", False),
        ({"cordoned": True}, "unusable", False),
        ({"ready": False}, "unusable", False),
        ({"taints": (Taint("ToBeDeletedByClusterAutoscaler", "", "NoSchedule"),)}, "unusable", False),
        ({"taints": (Taint("aws-node-termination-handler/spot-itn", "", "PreferNoSchedule"),)}, "unusable", False),
        ({"taints": (CLOSED_TAINT,)}, "unusable", False),
        ({"created_at": NOW - 60}, "new", False),
        ({"created_at": NOW - 150}, "new", True),
        ({"ready_since": NOW - 150}, "new", False),
    ],
)
def test_an_empty_node_stays_for_its_own_state(change, reason, filled):
    cluster = cluster_of({"n1": "web", "n2": "web", "n3": ""}, nodes={"n3": change})
    removable = {"matchExpressions": [{"key": "pool", "operator": "NotIn", "values": ["fixed"]}]}

    answer = find(
        cluster,
        consolidation={"nodeSelector": removable},
        rules={"lowNodeUtilization": {"type": "lowNodeUtilization", "scope": {"nodeSelector": BATCH}}},
        scope={"excludeNodes": [{"matchLabels": {"pool": "excluded"}}]},
    )

    assert answer.stays["n3"].reason == reason
    assert [move.target for move in answer.moves] == ["n3"] * filled


def test_a_node_that_the_autoscaler_finds_unneeded_may_go_but_receives_nothing():
    soft = {"taints": (Taint(DELETION_CANDIDATE, "1", "PreferNoSchedule"),)}
    cluster = cluster_of({"n1": "web", "n2": "web", "n3": ""}, nodes={"n3": soft})

    assert find(cluster).names == ("n3",)
    assert not find(cluster, ask=ONLY_N1).names


def test_packing_and_evening_out_the_same_nodes_is_rejected():
    text = (
        "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\nrules: {lowNodeUtilization: {%s}}\nplan: {consolidation: %s}"
    )

    with pytest.raises(PolicyErrors, match=r"rules\.lowNodeUtilization evens out the same nodes"):
        load(text % ("", "{mode: observe}"), file="p")
    load(text % ("enabled: false", "{mode: observe}"), file="p")
    load(text % ("", "{mode: off}"), file="p")
    warnings = load(text % ("", "{mode: observe, nodeSelector: {matchLabels: {a: b}}}"), file="p").warnings
    assert any("evens out all nodes" in str(one) for one in warnings)


@pytest.mark.parametrize(
    ("change", "check", "lasting", "by_itself"),
    [
        ({"owner": None}, "bare", True, True),
        ({"namespace": "kube-system"}, "protected-namespace", True, True),
        ({"annotations": {SAFE_TO_EVICT: "false"}}, "veto", True, True),
        ({"local_storage": ("data",), "ready_since": NOW - 5}, "local-storage", True, True),
        ({"grace_seconds": 600, "ready_since": NOW - 5}, "max-grace", True, True),
        ({"owner": Owner("Job", "report", "uid-report")}, "job", False, True),
        ({"annotations": {DO_NOT_DISRUPT: "4h"}}, "veto", False, None),
        ({"ready_since": NOW - 5}, "min-age", False, False),
        ({"phase": Phase.PENDING, "ready": False}, "pending", False, False),
    ],
)
def test_one_pod_pins_its_node_and_none_leaves_it(change, check, lasting, by_itself):
    cluster = cluster_of(pods={"web-0": change})

    answer = find(cluster, ask=ONLY_N1)

    assert [pin[1:] for pin in pins_of(answer, "n1")] == [(check, lasting)]
    assert not answer.moves
    if by_itself is not None:
        immovable = ImmovablePods(context_of(cluster).policy, "bayplan-system")
        assert immovable.check_of(cluster.pods["uid-web-0"]) == (check if by_itself else None)


def test_lasting_pins_are_named_first():
    answer = find(cluster_of(pods={"api-0": {"ready_since": NOW - 5}, "web-0": {"owner": None}}))

    assert pins_of(answer, "n1") == [("web-0", "bare", True), ("api-0", "min-age", False)]
    assert answer.stays["n1"].message.startswith("default/web-0 (and 1 more) blocks its removal: bare: ")


@pytest.mark.parametrize(
    "change", [{"static": True}, {"phase": Phase.SUCCEEDED}, {"terminating": True}], ids=["static", "ended", "leaving"]
)
def test_a_pod_that_needs_no_other_node_neither_pins_nor_moves(change):
    answer = find(cluster_of(more=[make_pod("other", owner=None, **change)]), ask=ONLY_N1)

    assert (answer.names, len(answer.moves)) == (("n1",), 2)


@pytest.mark.parametrize(("annotation", "value", "pins"), [(DO_NOT_DISRUPT, "true", 1), (SAFE_TO_EVICT, "false", 0)])
def test_a_daemon_pins_only_by_an_annotation_that_its_autoscaler_heeds(annotation, value, pins):
    answer = find(cluster_of(pods={"logs": {"annotations": {annotation: value}}}), ask=ONLY_N1)

    assert answer.names == (() if pins else ("n1",))


def test_a_nominated_pod_pins_for_now():
    cluster = cluster_of(more=[make_pod("urgent", node=None, workload="urgent", nominated_node="n1")])

    assert pins_of(find(cluster), "n1") == [("urgent", "nominated", False)]


def test_a_placeholder_moves_like_any_pod_and_keeps_its_room():
    spare = {"spare": {"priority": -1, "pauses": True, "cpu": 2400}}
    layout = {"n1": "web spare", "n2": "web spare", "n3": "web"}

    assert find(cluster_of(layout, pods=spare), ask=ONLY_N1).names == ("n1",)
    assert not find(cluster_of({**layout, "n3": "web spare"}, pods=spare), ask=ONLY_N1).names


@pytest.mark.parametrize(
    ("status", "pins"),
    [
        ({"disruptions_allowed": 1, "healthy": 3, "desired_healthy": 2}, None),
        ({"disruptions_allowed": 0, "healthy": 3, "desired_healthy": 3}, [("web-0", "pdb", True)]),
        ({"disruptions_allowed": 0, "healthy": 2, "desired_healthy": 2}, [("web-0", "pdb", False)]),
    ],
)
def test_a_pdb_pins_only_while_it_allows_nothing(status, pins):
    answer = find(cluster_of(pdbs=(pdb_of("web", **status),)), ask=ONLY_N1)

    assert (pins_of(answer, "n1") if "n1" in answer.stays else None) == pins


def test_a_single_replica_moves_only_where_it_can_surge():
    labels = {"app": "solo", TEMPLATE_HASH: "1"}
    template = PodTemplate(controller_uid="uid-solo-rs", labels=labels, probed=True)
    layout = {"n1": "solo", "n2": "web", "n3": "web"}
    cluster = cluster_of(layout, pods={"solo": {"labels": labels}}, templates={"uid-solo-rs": template})
    unprobed = replace(cluster, templates={"uid-solo-rs": replace(template, probed=False)})
    surging = {"surge": {"enabled": True}}

    assert pins_of(find(cluster), "n1") == [("solo-0", "ready-floor", True)]
    assert [move.surge_only for move in find(cluster, ask=ONLY_N1, eviction=surging).moves] == [True]
    assert (
        "its replacement cannot start first: it has no readiness probe"
        in find(unprobed, eviction=surging).stays["n1"].message
    )


def test_a_closed_node_waits_for_a_young_pod_but_not_for_a_job():
    closed = {"n1": {"taints": (CLOSED_TAINT,)}}
    young = cluster_of(nodes=closed, pods={"web-0": {"ready_since": NOW - 5}})
    job = cluster_of(nodes=closed, pods={"web-0": {"owner": Owner("Job", "report", "uid-report")}})

    assert len(find(young, ask=CLOSED_N1).moves) == 2
    assert pins_of(find(job, ask=CLOSED_N1), "n1") == [("web-0", "job", False)]


@pytest.mark.parametrize(("hours", "names"), [(20, ()), (25, ("n1",))])
def test_a_pod_is_moved_for_consolidation_once_a_day(hours, names):
    seen = landed(Landing.MOVED, replacement="web-0", replacement_uid="uid-web-0", ready_at=NOW - hours * HOUR)
    workload = WorkloadRef("Deployment", "default", "web")
    record = make_record("old", pod_uid="old", rule=CONSOLIDATION, node="n9", workload=workload, verification=seen)

    assert find(cluster_of(), ask=ONLY_N1, records=(replace(record, at=NOW - hours * HOUR),)).names == names


@pytest.mark.parametrize(("most", "hours"), [(4, 0), (1, 3), (0, None)])
def test_limits_set_the_time_but_not_the_answer(most, hours):
    limits = [{"scope": "cluster", "max": most, "window": "1h"}]

    answer = find(cluster_of(), consolidation={"limits": limits}, plan={"maxDisruptions": 1}, eviction={"paused": True})

    assert (len(answer.nodes), answer.duration and answer.duration // HOUR) == (2, hours)
