"""Import paths, keywords and attributes of earlier releases; `tests/released` checks that none is missing."""

import dataclasses
import importlib
import inspect
import pkgutil
import py_compile
import subprocess
import sys
import threading
from pathlib import Path
from types import SimpleNamespace

import pytest
from prometheus_client import CollectorRegistry

import policies
from descheduler.moves.evicting import EvictionGate
from descheduler.moves.surge.runner import SurgeRunner
from descheduler.plans.execution.guard import GuardedEvictor, PlanGuard
from descheduler.plans.planner import Planner
from descheduler.plans.service import PlanService, PlanServiceSettings
from policies._compat import moved, retired
from policies._compat.renames import renamed
from policies.eviction.context import EvictionContext
from policies.eviction.rails.order import first_refusal
from policies.feasibility.violations.base import constrained_pods
from policies.feasibility.violations.of_nodes import NodeAffinityCheck
from policies.values.plans import CONSOLIDATION
from simulator.clock import ManualClock
from sources.signals.slo.latency_queries import PodMetric
from tests.builders import make_node, make_pod, make_resources
from tests.policies.eviction.scenes import SURGES, assert_says, scene, surged
from tests.policies.feasibility.places import apart, limited, occupied
from tests.released.code import shipped


def python(code):
    return subprocess.run(
        [sys.executable, "-c", code], capture_output=True, text=True, check=True, cwd=Path(__file__).parents[2]
    )


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_every_old_name_is_the_new_object():
    names = {old: new for old, new in moved().items() if ":" in old}

    assert [old for old, new in names.items() if pkgutil.resolve_name(old) is not pkgutil.resolve_name(new)] == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("module", "name", "new"),
    [
        ("policies.rails.situation", "Situation", "policies.eviction.context.EvictionContext"),
        ("policies.scoring.slack", "slack_at_most", "policies.slo.slack.slack_at_most"),
        ("bayplan.assess.advice", "write_policy_text", "bayplan.assess.policy_text.write_policy_text"),
        ("extender.plans", "PlanTracker", "extender.plans.tracker.PlanTracker"),
    ],
    ids=["name has changed", "module has moved", "module has stayed", "module is a package now"],
)
def test_a_program_is_told_the_new_name_at_its_own_line(module, name, new):
    told = python(f"from {module} import {name}").stderr

    assert told.splitlines()[0] == f"<string>:1: DeprecationWarning: {module}.{name} is now {new}"


@pytest.mark.slow
def test_old_modules_are_imported_in_every_form():
    code = "import policies.rails.job; from policies.rails import pdb; from policies.rails.bare import *"

    assert python(f"{code}; print(policies.rails.job.RAIL, pdb.RAIL, RAIL)").stdout == "job pdb bare\n"


@pytest.mark.slow
def test_a_module_that_has_moved_whole_is_imported_in_every_form():
    code = "import policies.scoring.slack as a; from policies.scoring import slack as b; from extender.plans import *"

    assert (
        python(f"{code}; print(a.slack_at_most is b.slack_at_most, PlanTracker.__name__)").stdout
        == "True PlanTracker\n"
    )


def test_a_module_that_has_moved_lists_its_names():
    assert "slack_at_most" in dir(pkgutil.resolve_name("policies.scoring.slack"))


def test_a_module_that_has_moved_whole_has_no_lines_for_its_names():
    places = (old.partition(":") for old in moved())
    needless = [
        f"{module}:{name}"
        for module, _, name in places
        if name and moved()[f"{module}:{name}"] == f"{moved().get(module)}:{name}"
    ]

    assert needless == []


@pytest.mark.parametrize("package", shipped())
def test_names_can_move_out_of_every_shipped_package(package, monkeypatch):
    monkeypatch.setitem(moved(), f"{package}.gone", "simulator.clock")
    monkeypatch.setitem(moved(), f"{package}.gone:Old", "simulator.clock:ManualClock")

    with pytest.warns(DeprecationWarning, match=rf"{package}\.gone\.Old is now"):
        assert pkgutil.resolve_name(f"{package}.gone:Old") is ManualClock

    del sys.modules[f"{package}.gone"], sys.modules[package].gone


@pytest.mark.slow
def test_old_names_work_in_a_webhook_module_that_is_imported_first():
    entry = "from policies._compat import moved; moved()['webhook.pauses:old'] = 'math:inf'"

    assert python(f"import webhook.pauses; {entry}; print(webhook.pauses.old)").stdout == "inf\n"


def test_what_never_existed_fails_as_usual():
    with pytest.raises(ModuleNotFoundError, match=r"policies\.rails\.nothing"):
        importlib.import_module("policies.rails.nothing")
    with pytest.raises(AttributeError, match=r"'policies\.rails\.job' has no attribute 'nothing'"):
        pkgutil.resolve_name("policies.rails.job:nothing")


@pytest.mark.slow
def test_new_names_do_not_read_the_table():
    code = "import bayplan.services.descheduler; from policies._compat import moved; print(moved.cache_info().currsize)"

    assert python(code).stdout == "0\n"


def renames():
    for module, places in renamed().items():
        for qualname, names in places.items():
            yield from ((pkgutil.resolve_name(f"{module}:{qualname}"), old, new) for old, new in names.items())


def test_every_old_keyword_stands_for_a_parameter():
    functions = [
        (inspect.signature(one).parameters, old, new) for one, old, new in renames() if inspect.isfunction(one)
    ]

    assert len(functions) > 100
    assert [(old, new) for names, old, new in functions if old in names or new not in names] == []


def test_every_old_attribute_stands_for_one_that_the_class_has():
    classes = [(one, new) for one, _, new in renames() if inspect.isclass(one)]

    assert len(classes) > 30
    assert [
        (one, new)
        for one, new in classes
        if not hasattr(one, new) and new not in one.__annotations__ and f"self.{new}" not in inspect.getsource(one)
    ] == []


def test_an_old_keyword_is_accepted_and_the_caller_is_told(monkeypatch):
    monkeypatch.setattr("policies.eviction.rails.order.rails_for", lambda _: ())

    with pytest.warns(DeprecationWarning, match="first_refusal: the argument situation is now context") as warned:
        assert first_refusal(None, situation=None) is None

    assert warned[0].filename == __file__


def test_an_old_field_is_constructed_read_written_and_replaced():
    with pytest.warns(DeprecationWarning, match="stay is now"):
        evictor = GuardedEvictor(None, stay="first")
    with pytest.warns(DeprecationWarning, match=r"GuardedEvictor\.stay is now GuardedEvictor\.stop_reason"):
        evictor.stay += " and second"
    with pytest.warns(DeprecationWarning, match="stay is now"):
        copy = dataclasses.replace(evictor, stay="third")

    assert (evictor.stop_reason, copy.stop_reason) == ("first and second", "third")


def test_an_old_method_is_the_new_one():
    guard = PlanGuard(None, None, "")

    with pytest.warns(DeprecationWarning, match=r"PlanGuard\.going is now PlanGuard\.check_process"):
        assert guard.going == guard.check_process


def test_a_planner_still_takes_a_handover_by_place_or_keyword():
    keeper = SimpleNamespace()

    with pytest.warns(DeprecationWarning, match="handover"):
        by_keyword = Planner(None, None, handover=keeper)
    by_place = Planner(None, None, keeper)

    assert by_keyword.controllers[CONSOLIDATION].__self__.closed_nodes is keeper
    assert by_place.controllers[CONSOLIDATION].__self__.closed_nodes is keeper
    assert Planner(None, None, None).controllers == {}
    with pytest.warns(DeprecationWarning, match="handover"):
        assert by_place.handover is keeper


def test_a_plan_service_still_connects_the_handover_of_its_settings():
    keeper, unused = SimpleNamespace(), dict.fromkeys(("api", "policy", "leads", "reader", "pods"))
    given = {"namespace": "bayplan", "holder": "one", "registry": CollectorRegistry(), "stop": threading.Event()}

    with pytest.warns(DeprecationWarning, match="handover"):
        settings = PlanServiceSettings(**unused, **given, clock=ManualClock(), handover=keeper)
    service = PlanService(settings, EvictionGate())

    assert service.planner.controllers[CONSOLIDATION].__self__.closed_nodes is keeper
    assert keeper.on_work == service.continue_consolidation


def test_a_planners_handover_can_still_be_assigned():
    planner, keeper = Planner(None, None, None), SimpleNamespace()

    planner.handover = keeper

    assert planner.controllers[CONSOLIDATION].__self__.closed_nodes is keeper


def test_a_module_that_is_installed_without_its_source_is_imported(tmp_path, monkeypatch):
    (source := tmp_path / "source").write_text("ANSWER = 42")
    py_compile.compile(source, tmp_path / "compiled.pyc")
    monkeypatch.setattr(policies, "__path__", [*policies.__path__, str(tmp_path)])

    assert pkgutil.resolve_name("policies.compiled:ANSWER") == 42

    del sys.modules["policies.compiled"], policies.compiled


def test_a_mover_still_adds_its_lookups_to_a_context():
    mover = SimpleNamespace(obstacle=lambda pod: f"no quota for {pod}", find_autoscaler=lambda _: "hpa")

    with pytest.warns(DeprecationWarning, match="SurgeRunner.inform is now"):
        context = SurgeRunner.inform(mover, scene({})[1])

    assert (context.surge_obstacle("web-0"), context.autoscaler_of(None)) == ("no quota for web-0", "hpa")


def test_a_metric_still_gives_the_query_for_its_last_bound():
    metric = PodMetric(name="own", metric="took_bucket", labels=("namespace", "pod"), selector="")

    with pytest.warns(DeprecationWarning, match="PodMetric.last_bound is now"):
        query = metric.last_bound(None)

    assert query == (
        'histogram_quantile(0.5, count by (namespace, pod, le) (took_bucket{pod!="",le="+Inf"})'
        ' or 0 * count by (namespace, pod, le) (took_bucket{pod!=""}))'
    )


def test_a_context_still_names_the_nodes_with_more_siblings():
    siblings = [make_pod("web-1", node="n1"), make_pod("web-2", node="n2"), make_pod("web-3", node="n2")]
    context = SimpleNamespace(siblings=lambda _: siblings)

    with pytest.warns(DeprecationWarning, match="crowded_nodes is now"):
        assert EvictionContext.crowded_nodes(context, SimpleNamespace(node="n1")) == ["n2"]


def test_retired_functions_write_and_read_evidence():
    written = retired.evidence(node={"cpu": 0.9}, pod={"cpu": 0.2}, grace=5, pressure=None)
    assert written == {"node.cpu": 0.9, "pod.cpu": 0.2, "grace": 5}

    written |= retired.requests_of(make_resources(cpu=100))

    assert (retired.pod_scores_in(written), retired.requests_in(written)) == ({"cpu": 0.2}, {"cpu": 100})
    assert (retired.grace_in(written), retired.grace_in({})) == (5, 30)


@pytest.mark.parametrize(("given", "why"), [(SURGES, None), ({}, "eviction.surge.enabled is false")])
def test_retired_functions_say_whether_a_pod_can_surge(given, why):
    assert retired.why_never_surges(*scene(given)) == why
    assert (retired.check_surge_instead(None, *scene(given), resting={}) is None) == (why is None)


@pytest.mark.parametrize(("wanted", "why"), [(1, None), (2, "gained 1 replica during its last surge")])
def test_a_retired_function_says_why_not_to_surge_again(wanted, why):
    grown = surged("Done", surge={"replicas": 1, "added": 1})
    candidate, context = scene({"workload": {"wanted": wanted}, "records": [grown]})

    assert_says(retired.why_not_again(context.workload(candidate), context.view), why)


def test_released_lookups_still_find_the_constrained_pods():
    choosy = make_pod("choosy", constraints=limited(anti_affinity=(apart(app="db"),)))
    occupancy = occupied([make_node()], [make_pod(), choosy])

    assert constrained_pods(occupancy) == [[choosy]]
    assert occupancy.view.constrained_on == {"n1": (choosy,)}
    assert NodeAffinityCheck().concerns(make_node())
