"""No input of the verdict can be forgotten, and one that was not read refuses."""

import inspect
from pathlib import Path

import pytest

from policies.eviction.checks.order import first_refusal
from policies.eviction.checks.surge import ask_for_obstacle
from policies.eviction.context import live_context
from policies.eviction.known_load import KnownLoad
from policies.values.controls import Controls
from tests.policies.situations import make_calm_cluster, make_candidate, make_policy

ROOT = Path(__file__).parents[3]
SERVICES = ("descheduler", "webhook")


def callers_of(name, *packages):
    files = (path for package in packages for path in (ROOT / package).rglob("*.py"))
    return {str(path.relative_to(ROOT)) for path in files if f"{name}(" in path.read_text()}


def build(**changes):
    inputs = {"controls": Controls(), "records": (), "load": KnownLoad(), "lookups": None} | changes
    return live_context(make_calm_cluster(), make_policy(), own_namespace="own", observing=False, **inputs)


@pytest.mark.parametrize(("name", "module"), [("EvictionContext", "context"), ("ClusterForecast", "forecast")])
def test_one_file_builds_each(name, module):
    callers = callers_of(name, *SERVICES, "bayplan", "extender", "policies", "simulator")

    assert callers == {f"policies/eviction/{module}.py"}


def test_services_name_every_input():
    assert {Path(one).name for one in callers_of("preview_context", *SERVICES)} == {"dry_run.py"}
    assert all(one.default is one.empty for one in inspect.signature(live_context).parameters.values())


@pytest.mark.parametrize("unread", ["controls", "records"])
def test_an_input_that_was_not_read_refuses_the_eviction(unread):
    assert first_refusal(make_candidate(), build()) is None
    assert first_refusal(make_candidate(), build(**{unread: None})).check == "unreadable"


def test_no_pod_surges_unless_its_surroundings_were_read():
    assert ask_for_obstacle(make_candidate(), build()).message == "the objects around the pod were not read"
