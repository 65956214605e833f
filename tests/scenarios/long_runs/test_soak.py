"""Short runs of `make test-soak`, and what its comparison of two policies notices."""

from collections import Counter
from functools import partial

import pytest

from controlplane.holds import DrainRequest
from controlplane.observer import AuditedRequest, ObjectRevision
from controlplane.soak.unlisted import Unlisted
from evaluation.soak.comparison import SoakPair, totals
from evaluation.soak.runs import Relief, Soak, run
from evaluation.soak.setting import _OPTIONAL
from evaluation.stage import recommended
from policies.model.rules.catalog import RULE_TYPES
from policies.values.enrolment import ENROLLED
from policies.values.steering import STEERED_TO
from simulator.services import policy_file


@pytest.mark.slow
@pytest.mark.timeout(300)
# In seed 20, each node has a pod that is outside `enforce`, or whose HPA on memory forbids a surge.
@pytest.mark.parametrize(("seed", "holds", "consolidates"), [(23, False, True), (20, True, False)])
def test_all_features_together_keep_their_promises(seed, holds, consolidates):
    # In so short a run, every drained pod has a sibling that serves.
    play = partial(run, seed, minutes=8, waiting=False)
    pair = SoakPair(play(full_capacity=True), play(optional=False))

    found = [*pair.findings, *pair.setbacks()]
    assert not found, "\n".join((*pair.story, *found))
    assert any(relief.regular and name in pair.together.reliefs for name, relief in pair.alone.reliefs.items())
    assert any(line.endswith("is closed") for line in pair.together.story) == consolidates
    assert (pair.counts["holds"] > 0) == holds


@pytest.mark.slow
@pytest.mark.timeout(300)
def test_all_features_keep_their_promises_while_pods_wait():
    found = run(1, minutes=12)  # long enough for a plan that no crash ends

    assert not found.findings, "\n".join((*found.story, *found.findings))
    assert found.counts["moves by plan"] > 0
    assert found.counts["moves by evenOut"] > 0


@pytest.mark.parametrize("namespace", ["shop", "search"])
def test_each_way_to_touch_an_unlisted_pod_is_a_finding(namespace):
    def pod(name, **more):
        return {"metadata": {"namespace": namespace, "name": name, **more}}

    pods = pod("a"), pod("b", annotations={STEERED_TO: "n1"}), pod("c", labels={ENROLLED: "true"}), pod("spared")
    changes = [ObjectRevision(at, "Pod", one, gone=False) for at, one in enumerate(pods)]
    where = {"verb": "create", "group": "", "resource": "pods", "subresource": "eviction", "namespace": namespace}
    calls = [AuditedRequest(user=one, name=one, code=201, **where) for one in ("own", "drainer")]
    drains = [DrainRequest(pod=pod(one), revision=0, at=0, answer=one) for one in ("held", "granted")]

    found = Unlisted(namespaces={"search"}, users={"own"}, written={0}).audit(changes, calls, drains)

    names = [one.text.partition("/")[2].partition(",")[0] for one in found]
    assert names == (["a", "b", "c", "own", "held"] if namespace == "search" else [])


def test_soak_has_every_rule():
    policy = policy_file(recommended({"rules": _OPTIONAL["rules"]})).current.policy

    assert RULE_TYPES.keys() - policy.rules.keys() <= {"buoyancy", "soft-slo"}  # these run without being listed


def soak(waited, *, regular=True, missed=False, lost=()):
    reliefs = {"load on n1": Relief(kind="load", waited=waited, regular=regular, missed=missed)}
    return Soak(findings=(), reliefs=reliefs, lost=lost, counts=Counter(), story=())


def setbacks(together, alone):
    return [*SoakPair(together, alone).setbacks()]


def test_relief_may_be_one_cycle_later():
    assert not setbacks(soak(215), soak(200))
    assert setbacks(soak(230), soak(200)) == ["load on n1 waited 230 s for relief, and 200 s alone"]


def test_relief_by_luck_sets_no_standard():
    assert not setbacks(soak(200), soak(20, regular=False))


def test_kubelet_may_evict_no_more():
    assert not setbacks(soak(200, lost=("shop/a",)), soak(200, lost=("shop/b",)))
    assert setbacks(soak(200, lost=("shop/a",)), soak(200)) == ["lost for memory: shop/a; alone only 0 pods"]


@pytest.mark.parametrize(("waited", "lost", "met"), [(330, (), True), (332, ("shop/c",), False)])
def test_totals_count_luck_on_both_sides(waited, lost, met):
    pairs = [
        SoakPair(soak(waited, lost=("shop/a",)), soak(200)),
        SoakPair(soak(100, regular=False, lost=lost), soak(200, lost=("shop/b",))),
    ]

    waits, _, losses = totals(pairs)

    assert waits.text.endswith("and 200 s (200 s) alone; 1 over a cycle longer, 1 over a cycle shorter")
    assert (waits.met, losses.met) == (met, met)


def test_relief_that_never_came_counts_even_if_the_other_run_had_no_such_emergency():
    calm = Soak(findings=(), reliefs={}, lost=(), counts=Counter(), story=())

    never, _ = totals([SoakPair(soak(600, regular=False, missed=True), calm)])

    assert never == ("1 of 1 emergencies were never relieved, and 0 of 0 alone", False)


def test_one_very_unlucky_seed_does_not_excuse_the_losses_of_others():
    worse, better = SoakPair(soak(200, lost=("a",)), soak(200)), SoakPair(soak(200), soak(200, lost=tuple("abc")))

    *_, losses = totals([worse, worse, better])

    assert losses == ("2 pods were lost for memory, and 3 alone; more in 2 seeds, fewer in 1", False)
