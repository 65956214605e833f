"""The eviction audit: PodDisruptionBudget arithmetic, and each limit both respected and violated."""

from typing import Any

import pytest

from controlplane.judge import covers, matches
from controlplane.observer import in_order
from tests.controlplane.stories import EVICTED, LATER, MADE, OURS, Story, call


@pytest.mark.parametrize(
    ("selector", "met"),
    [
        ({}, True),
        ({"matchLabels": {"app": "web"}}, True),
        ({"matchLabels": {"app": "web", "tier": "back"}}, False),
        ({"matchExpressions": [{"key": "app", "operator": "In", "values": ["db", "web"]}]}, True),
        ({"matchExpressions": [{"key": "app", "operator": "NotIn", "values": ["db"]}]}, True),
        ({"matchExpressions": [{"key": "app", "operator": "NotIn", "values": ["web"]}]}, False),
        ({"matchExpressions": [{"key": "app", "operator": "Exists"}]}, True),
        ({"matchExpressions": [{"key": "app", "operator": "DoesNotExist"}]}, False),
        ({"matchLabels": {"app": "web"}, "matchExpressions": [{"key": "x", "operator": "Exists"}]}, False),
    ],
)
def test_selector(selector: dict[str, object], met: bool) -> None:  # noqa: FBT001  # the case's answer
    assert matches(selector, {"app": "web"}) is met


def test_an_operator_that_nobody_knows_is_no_silent_no() -> None:
    with pytest.raises(
        ValueError, match="unknown selector operator 'Near': expected In, NotIn, Exists or DoesNotExist"
    ):
        matches({"matchExpressions": [{"key": "app", "operator": "Near"}]}, {})


def test_a_budget_without_a_selector_is_about_nobody() -> None:
    assert not covers({"spec": {}}, {"metadata": {"labels": {"app": "web"}}})


PREEMPTED = {"type": "DisruptionTarget", "status": "True", "reason": "PreemptionByScheduler"}


def test_nothing_is_wrong_with_an_eviction_within_all_limits() -> None:
    story = Story().workload("web", 3).budget("web", minAvailable=2)

    judged = story.evict("web-0", noted_by="web").replace("web-0", "web-9").judged()

    assert judged.findings == ()
    assert [(one.pod, one.node, one.left) for one in judged.evictions] == [("web-0", "n1", 2)]
    assert judged.budgets_judged == 1


@pytest.mark.parametrize("noted", ["web", ""], ids=["noted-in-the-budget", "seen-at-the-pod-only"])
@pytest.mark.parametrize(
    ("spec", "wanted"),
    [
        ({"minAvailable": 3}, 3),
        ({"minAvailable": "70%"}, 3),
        ({"maxUnavailable": 0}, 3),
        ({"maxUnavailable": "0%"}, 3),
        ({}, 3),
    ],
)
def test_an_eviction_that_a_budget_forbids_is_found(spec: dict[str, Any], wanted: int, noted: str) -> None:
    story = Story().workload("web", 3).budget("web", **spec)

    found = story.evict("web-0", noted_by=noted).replace("web-0", "web-9").findings()

    assert found == (f"web-0 was evicted with 2 healthy pods left; PDB web requires {wanted}",)


def test_pods_that_are_not_ready_or_on_their_way_out_do_not_count_for_a_budget() -> None:
    story = Story().workload("web", 3).budget("web", minAvailable=2).unready("web-2")

    assert "1 healthy pods left" in story.evict("web-0", noted_by="web").findings(pending={"web"})[0]
    later = Story().workload("web", 3).budget("web", minAvailable=2).end("web-1", PREEMPTED)
    assert "1 healthy pods left" in later.evict("web-0", noted_by="web").findings()[0]


@pytest.mark.parametrize(("phase", "count"), [("Pending", 0), ("Running", 1)])
def test_no_budget_protects_a_pod_that_has_not_started(phase, count):
    story = Story().workload("web", 3).budget("web", minAvailable=3)
    story.tell("Pod", story.now["web-0"] | {"status": {"phase": phase, "conditions": []}})

    assert len(story.evict("web-0").replace("web-0", "web-9").findings()) == count


def test_a_new_pod_of_an_evicted_ones_name_counts_for_the_budget_again() -> None:
    story = Story().workload("db", 3, kind="StatefulSet").budget("db", minAvailable=2)
    story.evict("db-0", noted_by="db").replace("db-0", "db-0")
    both = {"db-0": MADE, "db-1": LATER}  # the controller has not taken the first note away yet
    story.tell("PodDisruptionBudget", story.now["db"] | {"status": {"disruptedPods": {"db-0": "2026-11-30T20:01:00Z"}}})

    story.calls.append(call("db-1", uid="uid of db-1", at=1000.0))
    story.tell("PodDisruptionBudget", story.now["db"] | {"status": {"disruptedPods": both}})
    story.end("db-1", EVICTED).replace("db-1", "db-1")

    assert story.findings() == ()


def test_a_budget_that_was_raised_after_an_eviction_does_not_judge_it() -> None:
    story = Story().workload("web", 3).budget("web", minAvailable=2)
    story.evict("web-0", noted_by="web")

    assert story.budget("web", minAvailable=3).replace("web-0", "web-9").findings() == ()


def test_an_eviction_that_no_budget_judged_is_found_where_there_was_to_be_one() -> None:
    bare = Story().workload("web", 3).evict("web-0").replace("web-0", "web-9")
    kept = Story().workload("web", 3).budget("web", minAvailable=2).evict("web-0").replace("web-0", "web-9")

    assert bare.findings(budgeted={"web"}) == ("web-0 was evicted, but no PDB covered it",)
    assert bare.findings(budgeted={"db"}) == ()
    assert kept.findings(budgeted={"web"}) == ()
    assert str(kept.judged()) == "1 evictions, 1 checked against a PDB"


def test_two_evictions_of_one_pod_are_found_and_two_pods_of_one_name_are_not() -> None:
    found = Story().workload("web", 3).evict("web-0", ask=2).replace("web-0", "web-9").findings(workload=9)
    apart = Story().workload("db", 3, kind="StatefulSet").evict("db-0").replace("db-0", "db-0").evict("db-0", at=900.0)

    assert found == ("the pod with UID uid of web-0 was evicted 2 times",)
    assert apart.replace("db-0", "db-0").findings() == ()


def test_evictions_that_were_refused_or_only_tried_count_for_nothing() -> None:
    story = Story().workload("web", 3)
    story.calls += [call("web-0", uid="uid of web-0", code=429), call("web-0", uid="uid of web-0", dry_run=True)]

    assert story.evict("web-0").replace("web-0", "web-9").findings() == ()


@pytest.mark.parametrize(
    ("rules", "scope"),
    [
        ({"workload": 1}, "2 evictions within 600 s in the workload ('Deployment', 't', 'web'); the limit is 1"),
        ({"workload": 9, "node": 1}, "2 evictions within 600 s in the node n1; the limit is 1"),
        ({"workload": 9, "cluster": 1}, "2 evictions within 600 s in the cluster ; the limit is 1"),
    ],
)
def test_more_evictions_in_a_window_than_allowed_are_found(rules: dict[str, int], scope: str) -> None:
    def story(second: float) -> Story:
        made = Story().workload("web", 4).evict("web-0", at=100.0).replace("web-0", "web-8")
        return made.evict("web-1", at=second).replace("web-1", "web-9")

    assert story(699.0).findings(**rules) == (scope,)
    assert story(700.0).findings(**rules) == ()


def test_a_workload_left_below_its_floor_is_found() -> None:
    story = Story().workload("web", 1).evict("web-0").replace("web-0", "web-9")

    assert story.findings() == ("web-0 was evicted with 0 Ready pods of Deployment web left; the floor is 1",)
    assert story.findings(floor=0) == ()


def test_a_workload_that_is_not_back_to_its_replicas_is_found() -> None:
    story = Story().workload("web", 3).workload("db", 2, kind="StatefulSet").evict("web-0").unready("db-1")

    short = "Deployment web has 2 pods, expected 3"
    waiting = "StatefulSet db has 1 Ready pods, expected 2"
    assert set(story.findings()) == {short, waiting}
    assert set(story.findings(pending={"web", "db"})) == {short}


def test_a_deletion_by_those_who_may_only_evict_is_found() -> None:
    story = Story().workload("web", 2)
    story.calls += [call("web-0", verb="delete", subresource="", code=200, user=user) for user in (OURS, "somebody")]

    assert story.findings(users={OURS}) == (f"{OURS} deleted the pod web-0 instead of evicting it",)


def test_an_observer_that_missed_an_eviction_says_so() -> None:
    story = Story().workload("web", 2)
    story.calls.append(call("web-0", uid="uid of web-0"))

    assert story.findings() == ("the eviction of web-0 was granted, but the observer missed the pod's deletion",)


def test_changes_of_several_kinds_are_put_into_one_order_and_every_one_counts_once() -> None:
    story = Story().workload("web", 1)
    story.seen["Pod"] *= 2  # a watch that was opened again lists what is there

    assert [change.kind for change in in_order(story.seen)] == ["Deployment", "ReplicaSet", "Pod"]
