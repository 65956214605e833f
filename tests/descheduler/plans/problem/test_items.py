"""Which pods are placed, moved or fixed; gangs; overcommitted nodes."""

from dataclasses import replace
from typing import Any

import pytest

from descheduler.plans.problem.builder import BuiltProblem, build
from descheduler.plans.problem.partition import partition_pods
from descheduler.solver.checker.assignment import ViolationKind
from descheduler.solver.checker.plan import check
from descheduler.solver.solution import Options
from policies.values.evictions import Landing, RecordState
from policies.values.pods import Group, Owner, Phase, Pod
from policies.values.surges import Surge, SurgePhase
from policies.values.volumes import Claim, Volume
from tests.builders import NOW, make_cluster, make_node, make_pod, make_resources, make_workload
from tests.descheduler.builders import landed, make_record
from tests.descheduler.plans.problem.paper import eligible, make_policy, make_situation, placing

NODES = [make_node("n1"), make_node("n2")]


def fates_of(*pods: Pod, **changes: Any) -> Any:
    return partition_pods(make_situation(make_cluster(NODES, pods), **changes))


def names(pods: tuple[Pod, ...]) -> list[str]:
    return [pod.name for pod in pods]


def test_running_pods_move_and_pending_ones_are_placed() -> None:
    found = fates_of(make_pod("web-0"), make_pod("api-0", node=None, workload="api"))

    assert (names(found.movable), names(found.pending)) == (["web-0"], ["api-0"])
    assert (found.fixed, found.left_out, found.standing) == ({}, {}, ())


@pytest.mark.parametrize(
    ("changes", "check"),
    [
        ({"owner": Owner("DaemonSet", "agent")}, "daemonset"),
        ({"static": True}, "static"),
        ({"terminating": True}, "terminating"),
        ({"scheduler_name": "another"}, "scope"),
        ({"owner": None}, "bare"),
        ({"owner": Owner("Job", "batch")}, "job"),
        ({"priority": 2_000_000_000}, "system-critical"),
        ({"local_storage": ("scratch",)}, "local-storage"),
        ({"devices": ("gpu",)}, "device-claims"),
        ({"grace_seconds": 61.0}, "max-grace"),
        ({"phase": Phase.PENDING, "ready": False}, "pending"),
        ({"namespace": "kube-system"}, "protected-namespace"),
    ],
)
def test_a_pod_that_a_check_protects_stays(changes: dict[str, Any], check: str) -> None:
    found = fates_of(make_pod("web-0", **changes))

    assert found.fixed["uid-web-0"].check == check
    assert (names(found.standing), found.movable) == (["web-0"], ())


def test_a_grace_period_of_the_maximum_may_move() -> None:
    assert names(fates_of(make_pod("web-0", grace_seconds=60.0)).movable) == ["web-0"]


@pytest.mark.parametrize(
    ("changes", "word"),
    [
        ({"gated": True}, "gates"),
        ({"terminating": True}, "deleted"),
        ({"phase": Phase.UNKNOWN}, "phase"),
        ({"scheduler_name": "another"}, "scheduler another"),
        ({"owner": Owner("DaemonSet", "agent")}, "DaemonSet"),
        ({"priority": 2_000_000_000}, "system-critical"),
        ({"devices": ("gpu", "nic")}, "device availability is not tracked: gpu, nic"),
    ],
)
def test_a_pending_pod_that_no_plan_places_is_left_out_and_takes_no_room(changes: dict[str, Any], word: str) -> None:
    found = fates_of(make_pod("web-0", node=None, **changes))

    assert word in found.left_out["uid-web-0"].message
    assert (found.pending, found.standing) == ((), ())


@pytest.mark.parametrize(
    ("changes", "planned"),
    [
        ({"created_at": NOW - 1}, False),
        ({"created_at": NOW - 1, "unschedulable_since": NOW}, True),
        ({"created_at": NOW - 2}, True),
        ({"unscheduled": "SchedulingGated: non-empty scheduling gates"}, False),
    ],
)
def test_a_pod_that_has_just_come_is_kube_schedulers_until_that_says_it_fits_nowhere(
    changes: dict[str, Any], *, planned: bool
) -> None:
    found = fates_of(make_pod("web-0", node=None, **changes))

    assert (names(found.pending) == ["web-0"], "uid-web-0" in found.left_out) == (planned, not planned)


def test_a_pod_with_a_disk_is_left_out_and_stays_while_attach_limits_are_unknown() -> None:
    claim, volume = Claim(namespace="default", name="data", volume="pv"), Volume(name="pv", driver="fast")
    pods = [make_pod("web-0", claims=("data",)), make_pod("api-0", node=None, workload="api", claims=("more",))]
    claims = {"default/data": claim, "default/more": replace(claim, name="more", volume="pv-2")}
    volumes = {"pv": volume, "pv-2": replace(volume, name="pv-2")}
    cluster = make_cluster(NODES, pods, claims=claims, volumes=volumes, unreadable={"csinodes": "403 Forbidden"})

    found = partition_pods(make_situation(cluster))
    read = partition_pods(make_situation(replace(cluster, unreadable={})))

    assert str(found.fixed["uid-web-0"]) == ("unreadable: csinodes could not be read: 403 Forbidden")
    assert str(found.left_out["uid-api-0"]) == (
        "not-placed: default/api-0: csinodes could not be read, so attach limits are unknown: 403 Forbidden"
    )
    assert (names(read.movable), names(read.pending)) == (["web-0"], ["api-0"])


def test_a_pending_bare_pod_is_placed() -> None:
    assert names(fates_of(make_pod("task", node=None, owner=None)).pending) == ["task"]


def test_a_nominated_pod_stands_on_its_node() -> None:
    found = fates_of(make_pod("web-0", node=None, nominated_node="n2"))

    assert [(pod.name, pod.node) for pod in found.standing] == [("web-0", "n2")]
    assert "nominated for n2" in found.left_out["uid-web-0"].message


def test_a_pod_that_has_ended_is_nobody() -> None:
    found = fates_of(make_pod("web-0", phase=Phase.FAILED))

    assert (found.movable, found.standing, found.fixed) == ((), (), {})


def test_relief_names_who_must_leave_as_far_as_the_checks_allow() -> None:
    cluster = make_cluster(NODES, [make_pod("web-0"), make_pod("task", owner=None)])

    found = partition_pods(make_situation(cluster), relief={"uid-web-0", "uid-task"})

    assert names(found.leaving) == ["web-0"]
    assert found.movable == ()
    assert "uid-task" in found.fixed


def volume_cluster(*pods: Pod, modes: frozenset[str]) -> Any:
    claim = Claim(namespace="default", name="data", volume="v1", access_modes=modes)
    return make_cluster(NODES, pods, claims={"default/data": claim}, volumes={"v1": Volume(name="v1")})


def test_a_volume_of_two_pods_ties_the_running_one_to_its_node_and_lets_one_waiting_pod_in() -> None:
    running = make_pod("web-0", claims=("data",))
    waiting = [make_pod(f"api-{at}", node=None, workload="api", claims=("data",)) for at in range(2)]
    cluster = volume_cluster(running, *waiting, modes=frozenset({"ReadWriteOnce"}))

    found = partition_pods(make_situation(cluster))

    assert found.fixed["uid-web-0"].message == "PVC data is shared with default/api-0 and can attach to only one node"
    assert names(found.pending) == ["api-0"]
    assert found.left_out["uid-api-1"].check == "shared-volume"


def test_a_volume_for_many_ties_nobody() -> None:
    pods = [make_pod("web-0", claims=("data",)), make_pod("api-0", workload="api", claims=("data",))]

    found = partition_pods(make_situation(volume_cluster(*pods, modes=frozenset({"ReadWriteMany"}))))

    assert names(found.movable) == ["api-0", "web-0"]


def test_room_is_kept_for_a_replacement_that_was_not_seen_yet() -> None:
    cluster = make_cluster(NODES, [make_pod("web-1")], [make_workload("web", wanted=2)])
    record = make_record(destination="n2", at=NOW - 5)

    found = partition_pods(make_situation(cluster, records=(record,)))

    assert [(pod.requests, pod.node) for pod in found.standing if pod.uid.endswith("+")] == [
        (make_pod().requests, "n2")
    ]


def test_no_room_is_kept_for_a_replacement_that_waits_or_has_come() -> None:
    waiting = make_cluster(NODES, [make_pod("web-1", node=None)], [make_workload("web", wanted=2)])
    record = make_record(destination="n2", at=NOW - 5)
    bound = replace(record, verification=landed(Landing.MOVED, node="n2"))

    assert partition_pods(make_situation(waiting, records=(record,))).standing == ()
    assert partition_pods(make_situation(waiting, records=(bound,))).standing == ()


def test_a_limit_that_the_records_used_up_holds_everybody_it_speaks_of() -> None:
    cluster = make_cluster(NODES, [make_pod("web-0")])
    records = tuple(
        make_record(f"uid-{at}", pod_uid=f"uid-{at}", workload=None, verification=landed(Landing.SCALED_DOWN))
        for at in range(5)
    )

    found = partition_pods(make_situation(cluster, make_policy(), records=records))

    assert found.fixed["uid-web-0"].message.startswith("node limit of 5 per 10 min in plan.eviction.limits: 5 used")


NAMED = Group(kind="PodGroup", namespace="default", name="train")


def member(name: str, **changes: Any) -> Pod:
    return make_pod(name, **({"node": None, "workload": "train", "groups": (NAMED,)} | changes))


def built(*pods: Pod, **known: Any) -> BuiltProblem:
    """Return the problem of some pods on two nodes; `known` is what the group's object says, nothing where empty."""
    described = Group(**({"kind": "PodGroup", "namespace": "default", "name": "train", "singly": True} | known))
    groups = {str(NAMED): described} if known else {}
    return build(make_situation(make_cluster([make_node("n1"), make_node("n2")], pods, groups=groups)))


def test_a_gang_needs_its_minimum_without_those_that_have_a_place() -> None:
    pods = [member("train-0", node="n1"), *(member(f"train-{each}") for each in range(1, 5))]

    (gang,) = built(*pods, minimum=4).problem.gangs

    assert (gang.name, len(gang.members), gang.least) == ("PodGroup default/train", 4, 3)


def test_pods_that_may_start_singly_are_no_gang() -> None:
    assert built(member("train-0"), member("train-1"), minimum=1).problem.gangs == ()


@pytest.mark.parametrize(
    ("second", "known", "reason"),
    [
        ({}, {}, "belongs to PodGroup default/train, whose minimum size is unknown"),
        ({}, {"minimum": 3}, "PodGroup default/train needs 3 more pods at once to start, but only 2 can be placed"),
        ({"gated": True}, {"minimum": 2}, "needs 2 more pods at once to start, but only 1 can be placed"),
        ({"cpu": 9000}, {"minimum": 2}, "needs 2 more pods at once to start, but only 1 can be placed"),
        ({"gated": True}, {"whole": True}, "needs 2 more pods at once to start, but only 1 can be placed"),
    ],
    ids=["not read", "pods still to be made", "a gated one", "one too large for any node", "all there are"],
)
def test_a_gang_that_cannot_start_is_left_out(second: dict[str, Any], known: dict[str, Any], reason: str) -> None:
    found = built(member("train-0"), member("train-1", **second), make_pod("web-0", node=None), **known)

    assert [pod.name for pod in found.pods] == ["web-0"]
    assert reason in found.left_out["uid-train-0"].message
    assert found.left_out["uid-train-0"].check == "gang"


def test_who_belongs_to_two_gangs_takes_the_other_one_along() -> None:
    other = Group(kind="JobSet", namespace="default", name="all", singly=False, whole=True)
    pods = [member("train-0"), member("train-1", groups=(NAMED, other)), member("train-2", groups=(other,))]

    assert built(*pods, minimum=3).pods == ()


def test_members_of_a_group_that_lives_and_dies_together_stay() -> None:
    (why,) = built(member("train-0", node="n1"), minimum=1, singly=False).fixed.values()

    assert why.check == "pod-group"


GPU = "example.invalid/gpu"
WITH_GPU = make_resources(cpu=100, pods=1, **{GPU: 1})


def gpus_gone(*, owner: Owner | None) -> BuiltProblem:
    """Return n1, whose devices are gone under the pod that uses one, n2 with devices, and pods that wait."""
    pods = [
        make_pod("training", node="n1", requests=WITH_GPU, workload="training", owner=owner),
        make_pod("web", node=None, workload="web"),
        make_pod("more", node=None, workload="more", requests=WITH_GPU),
    ]
    return build(make_situation(make_cluster([make_node("n1"), make_node("n2", extended={GPU: 4})], pods)))


@pytest.mark.parametrize("owner", [None, Owner("ReplicaSet", "training-rs")], ids=["fixed", "movable"])
def test_a_node_whose_devices_are_gone_takes_pods_without_any(owner: Owner | None) -> None:
    built = gpus_gone(owner=owner)

    assert eligible(built, "web") == ["n1", "n2"]
    assert check(built.problem, placing(built, web="n1"), Options()) == ()


@pytest.mark.parametrize("owner", [None, Owner("ReplicaSet", "training-rs")], ids=["fixed", "movable"])
def test_nobody_comes_there_who_asks_for_one(owner: Owner | None) -> None:
    built = gpus_gone(owner=owner)

    assert eligible(built, "more") == ["n2"]
    assert ViolationKind.ELIGIBILITY in {
        violation.rule for violation in check(built.problem, placing(built, more="n1"), Options())
    }


def test_a_node_with_more_pods_than_slots_takes_nobody() -> None:
    there = [make_pod(f"db-{at}", node="n1", workload=f"db-{at}") for at in range(2)]
    cluster = make_cluster([make_node("n1", pods=1), make_node("n2")], [*there, make_pod("web", node=None)])

    assert eligible(build(make_situation(cluster)), "web") == ["n2"]


@pytest.mark.parametrize(
    ("state", "phase"), [(RecordState.INTENT, SurgePhase.DETACHED), (RecordState.REFUSED, SurgePhase.UNDONE)]
)
def test_no_room_is_made_for_the_replacement_of_a_surge(state: RecordState, phase: SurgePhase) -> None:
    seen = landed(Landing.PENDING, replacement_uid="uid-web-1")
    record = replace(make_record(state=state, surge=Surge(phase=phase), verification=seen), at=NOW - 20)

    found = fates_of(make_pod("web-0"), make_pod("web-1", node=None), records=(record,))

    assert (found.pending, found.left_out["uid-web-1"].check) == ((), "not-placed")
    later = fates_of(make_pod("web-0"), make_pod("web-1", node=None), records=(replace(record, at=NOW - 300),))
    assert bool(later.pending) is (phase is SurgePhase.UNDONE)  # the workload has kept the pod
