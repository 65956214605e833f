"""A plan's guard by itself, in a cluster that a test can change."""

import pytest

from descheduler.plans.execution.guard import PlanEvictions, PlanGuard
from descheduler.plans.execution.installation import install
from tests.builders import make_pod
from tests.descheduler.plans.site import paper
from tests.policies.plans.plan_builders import make_plan

VICTIM = make_pod("pod3-0", workload="pod3", node="n2")


@pytest.fixture
def site():
    return paper()


@pytest.fixture
def guard(site):
    deps = site.process().deps
    plan = make_plan(deps.reader.consistent(), move={"pod3-0": "n1"}, place={"pod4-0": "n2"}, uid="")
    guard = PlanGuard(deps, deps.store.create(plan), site.policy_hash)
    assert deps.gate.enter(guard.plan.name)
    assert install(guard) is None
    assert guard.check_all() is None
    return guard


def word(stop_reason):
    return stop_reason and stop_reason.word + " for now" * stop_reason.passing


def evict(site, guard):
    return PlanEvictions(guard.deps, guard.plan, site.loaded, guard=guard).evict(guard.plan.disruptions[0], VICTIM)
