"""The audit of surges: each rule both respected and violated."""

import pytest

from tests.controlplane.stories import LATER, OURS, Story

HASHED = {"app": "web", "pod-template-hash": "abc"}
MARKED = {"app": "web", "bayplan.dev/detached": "abc"}
WRONG_POD = "was deleted when web-0 was given back, expected the replacement"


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
    made = relabel(Story().workload("web", 1), "web-0", HASHED, controlled=True)
    relabel(made, "web-0", MARKED, controlled=False).replace("web-0", "web-1")
    return relabel(made, "web-1", HASHED, controlled=True)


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
    ("surplus", "found"),
    [("web-1", ()), ("web-0", ("web-0 was deleted with 0 Ready pods left, expected 1", f"web-0 {WRONG_POD}"))],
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
    assert story.evict("web-0").findings(longest_surge=1) == ("web-0 was detached for 4 s; the limit is 1 s",)


@pytest.fixture(params=["released", "extended"])
def trio(request):
    """`web-0`, one of three, is detached as under either fence, and `web-new` is Ready."""
    made = Story().workload("web", 3)
    for number in range(3):
        relabel(made, f"web-{number}", HASHED, controlled=True)
    pod = made.now["web-0"]
    owners, labels = [pod["metadata"]["ownerReferences"][0] | {"controller": False}], MARKED
    if request.param == "extended":
        owners.append({"kind": "Deployment", "name": "web", "uid": "web", "controller": True})
        labels = {"app": "web", "pod-template-hash.bayplan.dev/detached": "abc"}
    made.tell("Pod", pod | {"metadata": pod["metadata"] | {"labels": labels, "ownerReferences": owners}})
    return made.replace("web-1", "web-new")


def give_back(story):
    pod, owners = story.now["web-0"], story.now["web-1"]["metadata"]["ownerReferences"]
    story.tell("Pod", pod | {"metadata": pod["metadata"] | {"labels": HASHED, "ownerReferences": owners}})
    return story


def scale(story, replicas):
    for kind, name in (("Deployment", "web"), ("ReplicaSet", "web-set")):
        story.tell(kind, story.now[name] | {"spec": {"replicas": replicas}})
    return story


@pytest.mark.parametrize(
    ("victim", "ready", "wrong"),
    [
        ("web-new", True, False),
        ("web-0", False, False),
        ("web-0", True, True),
        ("web-2", True, True),
        ("web-2", False, True),
    ],
)
def test_undoing_may_cost_only_the_replacement_or_the_unready_old_pod(trio, victim, ready, wrong):
    give_back(trio if ready else trio.unready(victim))

    assert delete(trio, victim).findings() == (f"{victim} {WRONG_POD}",) * wrong


@pytest.mark.parametrize(("first", "found"), [("web-new", ()), ("web-1", (f"web-2 {WRONG_POD}",))])
def test_scaling_down_by_one_explains_one_deletion(trio, first, found):
    give_back(delete(scale(trio, 2), first))

    assert delete(trio, "web-2").findings() == found


def wrongly_deleted(story):
    return [one.split()[0] for one in story.findings() if one.endswith("expected the replacement")]


@pytest.mark.parametrize(("victim", "wrong"), [("web-new", False), ("web-newer", False), ("web-1", True)])
def test_undoing_one_surge_of_a_wave_may_cost_either_replacement(trio, victim, wrong):
    relabel(trio, "web-2", MARKED, controlled=False).replace("web-1", "web-newer")

    assert wrongly_deleted(delete(give_back(trio), victim)) == [victim] * wrong


def test_undoing_must_not_cost_the_replacement_of_a_pod_of_the_wave_that_has_left(trio):
    relabel(trio, "web-2", MARKED, controlled=False).replace("web-1", "web-newer").evict("web-0")

    relabel(trio, "web-2", HASHED, controlled=True)

    assert wrongly_deleted(delete(trio, "web-new")) == ["web-new"]


def test_evicting_the_replacement_is_no_second_move(trio):
    judged = give_back(trio.evict("web-new")).judged()

    assert (judged.findings, [(one.end, len(one.withdrawn)) for one in judged.surges]) == ((), [("given back", 1)])


@pytest.mark.parametrize("terminating", [True, False])
def test_evicting_the_replacement_after_the_undo_is_a_move_unless_it_is_terminating(trio, terminating):
    give_back(trio)

    found = (delete(trio, "web-new") if terminating else trio).evict("web-new").findings()

    assert [one[:13] for one in found] == ([] if terminating else ["2 moves begun"])


def test_evicting_a_sibling_is_a_second_move(trio):
    (found,) = give_back(trio.evict("web-2")).findings()

    assert found.startswith("2 moves begun")


def test_either_mark_is_found_on_a_pod_that_changes_while_detached(trio):
    detached, marked, _ = trio.unready("web-0").findings()

    assert detached == "web-0 is still detached"
    assert marked.endswith("bayplan.dev/detached")
