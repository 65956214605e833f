"""The audit of surges: each rule both respected and violated."""

import pytest

from tests.controlplane.test_judge import LATER, OURS, Story

HASHED = {"app": "web", "pod-template-hash": "abc"}
MARKED = {"app": "web", "bayplan.dev/detached": "abc"}


def relabel(story, name, labels, *, controlled):
    pod = story.now[name]
    owners = [owner | {"controller": controlled, "uid": "set"} for owner in pod["metadata"]["ownerReferences"]]
    story.tell("Pod", pod | {"metadata": pod["metadata"] | {"labels": labels, "ownerReferences": owners}})
    return story


def delete(story, name):
    pod = story.now[name]
    story.tell("Pod", pod | {"metadata": pod["metadata"] | {"deletionTimestamp": LATER}})
    return story


@pytest.fixture
def story():
    """The only pod of `web` is detached, and its replacement is Ready."""
    made = relabel(Story().workload("web", 1), "web-0", HASHED, controlled=True).replace("web-0", "web-1")
    return relabel(made, "web-0", MARKED, controlled=False)


def test_eviction_beside_a_ready_replacement_is_in_order(story):
    judged = story.evict("web-0").judged()

    assert (judged.findings, [(one.pod, one.end) for one in judged.surges]) == ((), [("web-0", "evicted")])


def test_eviction_before_the_replacement_is_ready_is_a_gap(story):
    found = story.unready("web-1").evict("web-0").findings(floor=0, pending={"web"})

    assert found == ("web-0 was evicted with 0 Ready pods left, expected 1",)


def test_gap_by_a_drain_is_not_held_against_bayplan(story):
    assert story.unready("web-1").evict("web-0").findings(outsiders={OURS}, pending={"web"}) == ()


def test_pod_that_stays_detached_is_found(story):
    assert story.findings() == (
        "web-0 is still detached",
        "web-0 still has bayplan.dev/detached",
        "Deployment web has 2 pods, expected 1",
    )


@pytest.mark.parametrize(
    ("surplus", "found"), [("web-1", ()), ("web-0", ("web-0 was deleted with 0 Ready pods left, expected 1",))]
)
def test_giving_back_must_not_cost_the_ready_pod(story, surplus, found):
    relabel(story.unready("web-1"), "web-0", HASHED, controlled=True)

    assert delete(story, surplus).findings(pending={"web"}) == found


def test_surges_count_against_limits_although_they_evict_nothing(story):
    for labels, controlled in ((HASHED, True), (MARKED, False), (HASHED, True)):
        relabel(story, "web-0", labels, controlled=controlled)

    (found,) = delete(story, "web-1").findings()

    assert found.startswith("2 moves begun within 600 s in the workload")


def test_surge_that_lasts_too_long_is_found(story):
    assert story.evict("web-0").findings(longest_surge=1) == ("web-0 was detached for 2 s; the limit is 1 s",)
