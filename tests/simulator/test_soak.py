"""Two short runs of `make test-soak`, and what its comparison of two policies notices."""

import math
from collections import Counter

import pytest

from evaluation.soak.runs import Relief, Soak, compare, run_and_compare
from evaluation.stage import FURTHER_RULES, recommended
from policies.model.rules.catalog import RULE_TYPES
from simulator.services import policy_file


@pytest.mark.slow
@pytest.mark.timeout(300)
@pytest.mark.parametrize("seed", [1, 5])  # in both, disturbances meet a consolidation
def test_all_features_together_keep_their_promises(seed):
    soak = run_and_compare(seed, minutes=8)

    assert not soak.findings, "\n".join((*soak.story, *soak.findings))
    assert soak.counts["emergencies compared"]
    assert any(line.endswith("is closed") for line in soak.story)


def test_soak_has_every_rule():
    policy = policy_file(recommended({"rules": FURTHER_RULES})).current.policy

    assert RULE_TYPES.keys() - policy.rules.keys() <= {"buoyancy", "soft-slo"}  # these run without being listed


def soak(waited, *, regular=True, lost=()):
    reliefs = {"load on n1": Relief(waited=waited, regular=regular)}
    return Soak(findings=(), reliefs=reliefs, lost=lost, counts=Counter(), story=())


@pytest.mark.parametrize(("waited", "told"), [(215, None), (230, "took 230 s"), (math.inf, "never came")])
def test_relief_may_be_one_cycle_later(waited, told):
    found = [*compare(soak(waited), soak(200))]

    assert found == [f"relief for load on n1 {told}; without the optional features it took 200 s"] * bool(told)


def test_relief_by_luck_sets_no_standard():
    assert not [*compare(soak(200), soak(20, regular=False))]


def test_kubelet_may_evict_no_more():
    assert not [*compare(soak(200, lost=("shop/a",)), soak(200, lost=("shop/b",)))]
    assert [*compare(soak(200, lost=("shop/a",)), soak(200))] == [
        "lost for memory: shop/a; without the optional features only 0 pods"
    ]
