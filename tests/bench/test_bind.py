"""The rows `bind` and `tuning` compare like with like, and report a miss as one."""

import pytest
import yaml

from bench import results
from bench.rows.bind import COMPARISONS, Turn
from controlplane.configs import scheduler_configuration


@pytest.mark.parametrize("comparison", COMPARISONS[3:], ids=lambda one: f"{one.measured.label}, {one.reference.label}")
def test_the_two_sides_differ_in_the_extender_or_in_one_setting(comparison):
    sides = comparison.measured, comparison.reference
    measured, reference = (side.configuration(f"http://{side.extender}") for side in sides)

    (differing,) = (key for key in measured | reference if measured.get(key) != reference.get(key))

    assert differing == "extenders"


def test_the_reference_of_bind_has_no_setting():
    assert COMPARISONS[0].reference.configuration("").keys() == {"apiVersion", "kind", "profiles"}


def test_the_default_limit_of_requests_reaches_both_sides_or_neither():
    def qps(side):
        written = scheduler_configuration(side.configuration("http://extender"), kubeconfig_file="kubeconfig")
        return yaml.safe_load(written)["clientConnection"]["qps"]

    limits = [(qps(one.measured), qps(one.reference)) for one in COMPARISONS if one.measured.own]

    assert limits == [(1000, 1000), (1000, 1000), (50, 50), (50, 50)]


def test_the_own_scheduler_has_only_the_settings_that_assess_prints():
    configuration = COMPARISONS[1].measured.configuration("http://bayplan")

    assert configuration.keys() == {"apiVersion", "kind", "clientConnection", "extenders", "profiles"}
    assert configuration["clientConnection"].keys() == {"kubeconfig"}


@pytest.mark.parametrize(("seconds", "landed", "met"), [(1.2, 20, True), (1.3, 20, False), (1.2, 19, False)])
def test_processor_time_counts_only_with_every_replacement_on_its_node(seconds, landed, met):
    one, stock = COMPARISONS[0], Turn(rate=1, seconds=1, landed=0)

    assert one.cost({one.measured: [Turn(rate=1, seconds=seconds, landed=landed)], one.reference: [stock]}).met is met


@pytest.mark.parametrize(("at", "cells"), [(6, "1.05 | **no**"), (0, "1.05 | ")])
def test_the_median_round_is_judged_only_where_there_is_a_target(at, cells):
    comparison = COMPARISONS[at]

    result = comparison.result({comparison.measured: [210, 90, 150], comparison.reference: [200, 100, 100]})

    assert f"| {cells} |" in results.table([result])
