"""Which lasting stops bring plans to a standstill."""

import pytest

from policies.eviction.halting import find_standstill
from policies.values.controls import Controls
from policies.values.evictions import Refusal


@pytest.mark.parametrize(
    ("checks", "served", "stands"),
    [
        ([], [], False),
        (["no-extender"], [], True),
        (["no-extender"], ["other"], False),
        (["no-extender", "unusable-nodes"], ["other"], True),
    ],
)
def test_missing_extender_stops_plans_only_if_no_scheduler_is_served(checks, served, stands):
    controls = Controls(lasting_stops=tuple(Refusal(check, "") for check in checks), schedulers=frozenset(served))

    assert (find_standstill(controls) is not None) is stands
