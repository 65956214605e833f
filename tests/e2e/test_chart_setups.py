"""The test of combinations runs without Helm, so it writes its policies itself. They must be the chart's."""

import pytest

from policies.model.loading import load
from tests.e2e.charts import installed_policy, render
from tests.scenarios.combinations.rows import ROWS


@pytest.mark.parametrize("setup", ROWS, ids=str)
def test_the_chart_renders_the_policy_of_a_simulated_setup(setup):
    rendered = installed_policy(render(**setup.chart_values()))

    assert rendered.policy == load(setup.policy(), file="policy.yaml").policy
