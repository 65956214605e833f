"""The gain in the stored totals, against the same run without Bayplan. `make test-gains` plays more and longer."""

import pytest

from evaluation.gains.runs import judge_seed, layout_of
from evaluation.gains.scenes import kind_of

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("seed", [1, 2, 7], ids=lambda seed: f"{kind_of(seed)}, {layout_of(seed)}")
def test_no_claim_is_over_a_fifth_too_high_and_a_lasting_gain_shows(seed):
    claims = judge_seed(seed, minutes=15)

    assert not [one for one in claims if one.is_too_high]
    if kind_of(seed) == "steady":
        assert all(one.claimed > one.true / 2 > 0 for one in claims), claims
