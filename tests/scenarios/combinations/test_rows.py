"""The rows of the test of combinations cover every pair, and the manual's times follow from the policy."""

import math
from itertools import combinations, product

import pytest

from policies.model.loading import load
from policies.model.objectives import AVERAGED_OVER, RANGES
from policies.model.policy import adaptive_queries, rate_window, with_rate_windows
from tests.scenarios.combinations import manual
from tests.scenarios.combinations.rows import ROWS
from tests.scenarios.combinations.setups import EVENTS, KINDS, LAYOUTS, OBJECTIVES, SOURCES, Setup

ALL_SETUPS = [Setup(*values) for values in product(SOURCES, LAYOUTS, KINDS, OBJECTIVES, EVENTS)]
SURGE_TIME = 35  # seconds: a replacement starts, and must then be Ready for 30 s


def pairs_in(setups):
    return {pair for setup in setups for pair in combinations(setup, 2)}


def measuring_load(setups):
    return [setup for setup in setups if setup.measures_load]


def test_every_pair_is_in_a_row():
    assert pairs_in(ROWS) == pairs_in(ALL_SETUPS)


def test_every_pair_that_can_move_pods_for_load_is_in_a_row_that_does():
    assert pairs_in(measuring_load(ROWS)) == pairs_in(measuring_load(ALL_SETUPS))


def test_the_manual_names_the_pairs_that_move_nothing_for_load():
    not_offered = pairs_in(ALL_SETUPS) - pairs_in(measuring_load(ALL_SETUPS))

    with_other_layouts = {pair for pair in not_offered if "descheduler" not in pair}

    assert with_other_layouts == {("metrics-server", "CronJob"), ("kubelet", "CronJob")}
    assert "It moves pods for load or latency only if its metrics come from Prometheus." in page("../README.md")
    assert "| `descheduler` | you have no metrics, and want only to fix placement" in page("setup/layouts.md")


@pytest.mark.parametrize("source", ["metrics-server", "kubelet"])
def test_a_cron_job_without_prometheus_says_what_it_leaves_out(source):
    loaded = load(Setup(source, "webhook", "CronJob", "none", "overload").policy(), file="policy.yaml")

    assert "moves for load and objectives" in loaded.left_out_of_single_runs


@pytest.mark.parametrize("scrape_interval", [15, 30, 60])
def test_the_times_in_the_manual_follow_from_the_policy(scrape_interval):
    preset = load("preset: recommended-v2", file="policy.yaml").policy
    window = rate_window(scrape_interval)
    policy = with_rate_windows(preset, dict.fromkeys(adaptive_queries(preset), window))
    latency_window = next(seconds for seconds in RANGES if seconds >= 2 * scrape_interval)
    waits = {
        manual.OVERLOAD: window + policy.buoyancy.deschedule_after,
        manual.OBJECTIVE: 2 * latency_window + AVERAGED_OVER,
        manual.MISPLACED: policy.eviction.misplaced_wait,
    }

    for trouble, wait in waits.items():
        minutes = math.ceil((wait + policy.signals.step + SURGE_TIME) / 60)
        assert manual.stated_seconds(manual.prometheus_row(scrape_interval), trouble) == 60 * minutes


def page(name):
    return (manual.DOCS / name).read_text()
