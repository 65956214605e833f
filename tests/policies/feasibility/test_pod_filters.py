"""The volume, CSI driver and topology spread filters."""

from typing import Any

import pytest

from policies.feasibility.occupancy import Occupancy
from policies.feasibility.violations.landing import possible_nodes
from policies.feasibility.violations.listing import list_violations
from policies.feasibility.violations.spread import nodes_that_break_spread
from policies.values import cluster
from policies.values.cluster import Node, Taint
from policies.values.pods import Pod, SpreadConstraint
from policies.values.resources import LabelSelector, NodeSelectorTerm, Operator, Requirement, Resources
from policies.values.volumes import Attachment, Claim, CsiDriver, CsiNode, StorageClass, Volume
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.feasibility.places import HOST, ZONE, apart, closed, in_zone, labelled, limited, occupied

NODES = [make_node("n2", labels={ZONE: "b"}), make_node("n3"), make_node("n4", labels={ZONE: "c"})]


def _closed(claim: Claim | None, *others: Pod, volume: Volume | None = None, **cluster: Any) -> dict[str, str]:
    pod = make_pod(claims=("data",))
    claims = {} if claim is None else {"default/data": claim}
    volumes = {} if volume is None else {volume.name: volume}
    return closed(pod, occupied(NODES, [pod, *others], claims=claims, volumes=volumes, **cluster))


def _claim(**changes: Any) -> Claim:
    return Claim(**({"namespace": "default", "name": "data", "volume": "pv"} | changes))


def test_fc_016_volume_of_one_zone() -> None:
    volume = Volume(name="pv", node_terms=(in_zone("a"),))

    assert _closed(_claim(), volume=volume) == {"n2": "volumes: volume zone", "n4": "volumes: volume zone"}


def test_volume_bound_by_another_label() -> None:
    volume = Volume(name="pv", node_terms=(NodeSelectorTerm((Requirement("rack", Operator.EXISTS),)),))

    assert set(_closed(_claim(), volume=volume).values()) == {"volumes: volume node affinity"}


def test_fc_017_volume_that_every_node_reaches() -> None:
    shared = _claim(access_modes=frozenset({"ReadWriteMany"}))

    assert _closed(shared, volume=Volume(name="pv")) == {}


def test_claim_and_volume_that_were_not_read_fit_nowhere() -> None:
    assert set(_closed(None).values()) == {"volumes: claim not found"}
    assert set(_closed(_claim()).values()) == {"volumes: volume not found"}


def test_claim_that_is_being_deleted_fits_nowhere() -> None:
    assert set(_closed(_claim(terminating=True), volume=Volume(name="pv")).values()) == {"volumes: claim being deleted"}


def test_fc_017_unbound_claim_that_nobody_will_bind_there() -> None:
    unbound = _claim(volume=None, storage_class="slow")

    assert set(_closed(unbound).values()) == {"volumes: claim unbound"}
    assert set(_closed(unbound, storage_classes={"slow": StorageClass(name="slow")}).values()) == {
        "volumes: claim unbound"
    }


def test_fc_017_unbound_claim_goes_where_its_class_may_bind() -> None:
    unbound = _claim(volume=None, storage_class="fast")
    fast = StorageClass(name="fast", waits_for_first_consumer=True, allowed_topologies=(in_zone("b", "c"),))
    anywhere = StorageClass(name="fast", waits_for_first_consumer=True)

    assert _closed(unbound, storage_classes={"fast": fast}) == {"n3": "volumes: volume zone"}
    assert _closed(unbound, storage_classes={"fast": anywhere}) == {}


def test_a_volume_that_is_being_made_for_a_node_keeps_its_pod_there() -> None:
    fast = StorageClass(name="fast", waits_for_first_consumer=True)
    begun = _claim(volume=None, storage_class="fast", node="n3")

    shut = dict.fromkeys(("n2", "n4"), "volumes: volume being provisioned for another node")
    assert _closed(begun, storage_classes={"fast": fast}) == shut


def test_unbound_claim_fits_nowhere_where_volumes_are_made_by_hand() -> None:
    disks = StorageClass(name="disks", waits_for_first_consumer=True, static=True)

    shut = _closed(_claim(volume=None, storage_class="disks"), storage_classes={"disks": disks})

    assert shut == dict.fromkeys(("n2", "n3", "n4"), "volumes: claim waits for a statically provisioned volume")


@pytest.mark.parametrize("finite", [True, False])
def test_unbound_claim_fits_nowhere_where_its_driver_may_be_full(*, finite: bool) -> None:
    disks = StorageClass(name="disks", waits_for_first_consumer=True, driver="lvm")
    drivers = {"lvm": CsiDriver(name="lvm", finite=finite)}

    shut = _closed(_claim(volume=None, storage_class="disks"), storage_classes={"disks": disks}, csi_drivers=drivers)

    assert set(shut.values()) == ({"volumes: capacity for a new volume unknown"} if finite else set())


def test_unshared_volume_stays_where_another_pod_uses_it() -> None:
    once = _claim(access_modes=frozenset({"ReadWriteOnce"}))
    user = make_pod("web-1", node="n3", claims=("data",))
    waiting = make_pod("web-2", node=None, claims=("data",))

    shut = _closed(once, user, waiting, volume=Volume(name="pv"))

    assert shut == {"n2": "volumes: volume in use on another node", "n4": "volumes: volume in use on another node"}


def test_volume_of_a_single_pod_fits_nowhere_while_another_uses_it() -> None:
    alone = _claim(access_modes=frozenset({"ReadWriteOncePod"}))
    user = make_pod("web-1", node="n3", claims=("data",))

    assert "n3" in _closed(alone, user, volume=Volume(name="pv"))
    assert _closed(alone, volume=Volume(name="pv")) == {}


def test_shared_volume_may_be_used_anywhere() -> None:
    many = _claim(access_modes=frozenset({"ReadWriteMany"}))

    assert _closed(many, make_pod("web-1", node="n3", claims=("data",)), volume=Volume(name="pv")) == {}


FAST, SLOW = "fast.example.invalid", "slow.example.invalid"
MISSING = f"csi-drivers: no driver {FAST}"
POD = make_pod("web-0", claims=("a",))


def occupancy(pod: Pod = POD, *, needed: dict[str, bool] | None = None, **cluster: Any) -> Occupancy:
    """Return n1 with the driver, n2 with another one only, n3 without a CSINode, and a volume of the driver."""
    drivers = {FAST: True} if needed is None else needed
    world: dict[str, Any] = {
        "claims": {"default/a": Claim(namespace="default", name="a", volume="a", storage_class="fast")},
        "volumes": {"a": Volume(name="a", driver=FAST, handle="a")},
        "csi_nodes": {
            "n1": CsiNode(name="n1", attachable={FAST: 9}, drivers=frozenset({FAST, SLOW})),
            "n2": CsiNode(name="n2", drivers=frozenset({SLOW})),
        },
        "csi_drivers": {name: CsiDriver(name=name, needed=must) for name, must in drivers.items()},
    }
    return occupied([make_node(name) for name in ("n1", "n2", "n3")], [pod], **(world | cluster))


def test_a_node_without_a_driver_that_must_be_there_is_closed() -> None:
    assert closed(POD, occupancy()) == {"n2": MISSING, "n3": MISSING}


@pytest.mark.parametrize("needed", [{FAST: False}, {}, {SLOW: True}], ids=["may be missing", "unknown", "another"])
def test_a_driver_that_need_not_be_there_closes_no_node(needed: dict[str, bool]) -> None:
    assert closed(POD, occupancy(needed=needed)) == {}


def test_a_pod_without_volumes_needs_no_driver() -> None:
    other = make_pod("web-0")

    assert closed(other, occupancy(other)) == {}


def test_a_disk_of_a_migrated_driver_needs_it_too() -> None:
    pod = make_pod("web-0", disks=(Attachment(FAST, "disk"),))

    assert closed(pod, occupancy(pod)) == {"n2": MISSING, "n3": MISSING}


def test_a_volume_that_is_still_to_be_made_needs_the_driver_of_its_class() -> None:
    waiting = {"default/a": Claim(namespace="default", name="a", storage_class="fast")}
    classes = {"fast": StorageClass(name="fast", waits_for_first_consumer=True, driver=FAST)}

    assert closed(POD, occupancy(claims=waiting, storage_classes=classes)) == {"n2": MISSING, "n3": MISSING}


def test_drivers_that_were_not_read_close_every_node_to_pods_with_volumes() -> None:
    blind = occupancy(needed={}, unreadable={cluster.CSI_DRIVERS: "403 Forbidden"})

    assert closed(POD, blind) == dict.fromkeys(("n1", "n2", "n3"), "attach-limits: attach limits unknown")


SHUT = "topology-spread: topology spread"


def _nodes(**zones: str) -> list[Node]:
    return [make_node(name, labels={ZONE: zone}) for name, zone in zones.items()]


def _apps(*nodes: str, **changes: Any) -> list[Pod]:
    return [make_pod(f"app-{at}", node=node, workload="app", **changes) for at, node in enumerate(nodes)]


def _even(key: str = ZONE, skew: int = 1, **changes: Any) -> SpreadConstraint:
    return SpreadConstraint(key, skew, labelled(app="app"), **changes)


def test_fc_019_only_the_domains_that_the_pod_may_use_count() -> None:
    rules = limited(spread=(_even(),), node_terms=(in_zone("a", "b"),))
    apps = _apps("a1", "a1", "a2", "b1", "b1", constraints=rules)
    occupancy = occupied(_nodes(a1="a", a2="a", b1="b", c1="c"), apps)

    shut = closed(apps[0], occupancy)

    assert shut == {"c1": "node-affinity: node selector or affinity"}


def test_domain_that_would_hold_too_many_is_closed() -> None:
    apps = _apps("a1", "b1", "b1", constraints=limited(spread=(_even(),)))

    assert closed(apps[0], occupied(_nodes(a1="a", b1="b", c1="c"), apps)) == {"b1": SHUT}


def test_an_empty_selector_counts_nobody() -> None:
    everybody = SpreadConstraint(ZONE, 1, LabelSelector(()))
    apps = _apps("a1", "b1", "b1", constraints=limited(spread=(everybody,)))

    assert closed(apps[0], occupied(_nodes(a1="a", b1="b", c1="c"), apps)) == {}


def test_every_constraint_must_hold() -> None:
    rules = limited(spread=(_even(skew=9), _even(HOST)))
    apps = _apps("a1", "a2", constraints=rules)

    assert closed(apps[0], occupied(_nodes(a1="a", a2="a", b1="b"), apps)) == {"a2": SHUT}


def test_node_without_the_topology_is_closed_and_does_not_count() -> None:
    apps = _apps("a1", constraints=limited(spread=(_even("rack"),)))
    nodes = [make_node("a1", labels={"rack": "r1"}), make_node("a2")]

    assert closed(apps[0], occupied(nodes, apps)) == {"a2": "topology-spread: no label rack for topology spread"}


def test_where_no_node_has_all_topologies_nothing_is_counted() -> None:
    apps = _apps("a1", "a1", "a1", constraints=limited(spread=(_even(), _even("rack"))))

    shut = closed(apps[0], occupied(_nodes(a1="a", b1="b"), apps))

    assert set(shut.values()) == {"topology-spread: no label rack for topology spread"}


def test_too_few_domains_count_the_emptiest_as_zero() -> None:
    apps = _apps("a1", "b1", constraints=limited(spread=(_even(min_domains=3),)))

    shut = closed(
        make_pod("app-9", workload="app", constraints=apps[0].constraints), occupied(_nodes(a1="a", b1="b"), apps)
    )

    assert shut == {"a1": SHUT, "b1": SHUT}


def test_affinity_and_taints_count_as_the_constraint_says() -> None:
    closed_zone = make_node("c1", labels={ZONE: "c"}, taints=(Taint("x", "", "NoSchedule"),))
    nodes = [*_nodes(a1="a", b1="b"), closed_zone]
    for honoured, shut in ((True, set()), (False, {"a1", "b1"})):
        rules = limited(spread=(_even(honour_taints=honoured),))
        apps = _apps("a1", "b1", constraints=rules)
        newcomer = make_pod("app-9", workload="app", constraints=rules)

        found = closed(newcomer, occupied(nodes, apps))

        assert {name for name, why in found.items() if why == SHUT} == shut


def test_affinity_that_is_not_honoured_lets_empty_domains_count() -> None:
    rules = limited(spread=(_even(honour_affinity=False),), node_terms=(in_zone("a"),))
    apps = _apps("a1", constraints=rules)
    newcomer = make_pod("app-9", workload="app", constraints=rules)

    assert closed(newcomer, occupied(_nodes(a1="a", b1="b"), apps))["a1"] == SHUT


def test_pods_that_are_going_do_not_count() -> None:
    rules = limited(spread=(_even(),))
    stays, goes, chosen = _apps("a1", "b1", "b1", constraints=rules)
    going = make_pod("app-7", node="b1", workload="app", terminating=True)
    occupancy = occupied(_nodes(a1="a", b1="b"), [stays, goes, chosen, going])
    newcomer = make_pod("app-9", workload="app", constraints=rules)
    assert closed(newcomer, occupancy) == {"b1": SHUT}

    occupancy.leave(chosen)

    assert closed(newcomer, occupancy) == {}


def test_pods_that_are_not_selected_do_not_count_the_newcomer_included() -> None:
    rules = limited(spread=(SpreadConstraint(ZONE, 1, labelled(app="other")), SpreadConstraint(ZONE, 1, None)))
    apps = _apps("a1", "a1", "a1", constraints=rules)

    assert closed(apps[0], occupied(_nodes(a1="a", b1="b"), apps)) == {}


@pytest.mark.parametrize(("cordoned", "found"), [(False, ["anti-affinity"]), (True, [])])
def test_a_conflict_on_a_cordoned_node_is_left_to_the_drain(cordoned, found):
    pods = [make_pod(name, constraints=limited(anti_affinity=(apart(app="web"),))) for name in "ab"]

    assert [one.constraint for one in list_violations(make_cluster([make_node(cordoned=cordoned)], pods))] == found


@pytest.mark.parametrize(("cpu", "possible"), [(0, True), (1, False)])
def test_a_replacement_that_requests_zero_may_land_on_an_overcommitted_node(cpu, possible):
    pod = make_pod(requests=Resources({"cpu": cpu}))
    occupancy = occupied([make_node("n1"), make_node("n2")], [pod, make_pod("big", node="n2", cpu=5000)])

    assert possible_nodes(pod, pod, occupancy, surge=False).tolist() == [True, possible]


@pytest.mark.parametrize(("tier", "rejected"), [("front", [[False, True]]), ("back", [])])
def test_a_move_breaks_another_pods_spread_only_if_the_whole_selector_matches(tier, rejected):
    front, pod = {"app": "web", "tier": "front"}, make_pod(labels={"app": "web", "tier": tier})
    spread = limited(spread=(SpreadConstraint(HOST, 1, labelled(**front)),))
    other = make_pod("other", node="n2", labels=front, constraints=spread)
    occupancy = occupied([make_node("n1"), make_node("n2")], [pod, other])

    assert [one.rows.tolist() for one in nodes_that_break_spread(pod, pod, occupancy)] == rejected
