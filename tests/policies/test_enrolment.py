"""Which running pods enrolment brings into scope, and what admission is told."""

from dataclasses import replace

import pytest

from policies.eviction.checks.cluster import check_extender
from policies.eviction.checks.pod import check_scope
from policies.eviction.checks.workload import check_template
from policies.eviction.context import EvictionContext
from policies.feasibility.replacement import Replacements
from policies.model.policy import Policy
from policies.scope import is_stranded, relies_on_enrolment, wanted_enrolment, with_enrolment
from policies.values.controls import Controls
from policies.values.enrolment import ENROLL, ENROLLED, Enrolment
from policies.values.evictions import Candidate
from policies.values.pods import Owner
from policies.values.templates import PodTemplate
from tests.builders import make_cluster, make_pod

WORKING = Enrolment(enabled=True, working=True)
PLAIN = make_pod(scheduler_name="default-scheduler")
ADMITTED = make_pod(labels={"app": "web", ENROLLED: "true"})
OPTED_OUT = {"app": "web", ENROLL: "false"}


def policy(**sections):
    signals = {"prometheus": {"url": "http://prometheus.metrics.svc:9090"}}
    head = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Policy", "signals": signals, "scope": {"enrolment": True}}
    return Policy.model_validate(head | {"enforce": ["*"]} | sections)


def context_of(pod, enrolment=WORKING, enforce=("*",), **template):
    templates = {"uid-web-rs": PodTemplate(controller_uid="uid-web-rs", **template)}
    cluster = make_cluster(pods=[pod], namespace_labels={"default": {}}, templates=templates)
    listing = policy(enforce=enforce)
    return EvictionContext(cluster=with_enrolment(cluster, enrolment, listing), policy=listing, observing=False)


def candidate(pod):
    return Candidate(pod=pod, node="n1", rule="buoyancy", reason="")


@pytest.mark.parametrize("pod", [PLAIN, ADMITTED, replace(PLAIN, owner=Owner("StatefulSet", "db", "uid-db"))])
@pytest.mark.parametrize("edited", [False, True])
def test_a_running_pod_of_an_enrolled_namespace_is_in_scope(pod, edited):
    context = context_of(pod, edited=edited)

    assert check_scope(candidate(pod), context) is None
    assert check_template(candidate(pod), context) is None
    assert Replacements(context.cluster).of(pod).scheduler_name == "bayplan-scheduler"


@pytest.mark.parametrize("pod", [PLAIN, ADMITTED])
@pytest.mark.parametrize(
    ("changes", "why"),
    [
        ({"enrolment": None}, "enrolment is not in force in default"),
        ({"enrolment": replace(WORKING, working=False)}, "not in force"),
        ({"enrolment": replace(WORKING, stopped=True)}, "not in force"),
        ({"enrolment": replace(WORKING, exclude=("default",))}, "not in force"),
        ({"enrolment": replace(WORKING, include=("shop",))}, "not in force"),
        ({"enforce": ["shop"]}, "default is not in enforce"),
        ({"labels": OPTED_OUT}, "its workload opts out"),
    ],
)
def test_a_pod_is_out_of_scope_if_its_replacement_would_not_be_enrolled(pod, changes, why):
    context = context_of(pod, **changes)

    assert why in check_scope(candidate(pod), context).message
    assert Replacements(context.cluster).of(pod).scheduler_name == "default-scheduler"


@pytest.mark.parametrize(
    ("pod", "template"),
    [
        (replace(PLAIN, scheduler_name="volcano"), {}),
        (PLAIN, {"scheduler_name": "volcano"}),
        (replace(PLAIN, owner=Owner("Job", "batch", "uid-batch")), {}),
        (replace(PLAIN, owner=None), {}),
        (replace(PLAIN, labels=OPTED_OUT), {}),
        (replace(PLAIN, node=None), {}),
    ],
)
def test_other_pods_of_an_enrolled_namespace_stay_out_of_scope(pod, template):
    assert "out of scope: scheduler" in check_scope(candidate(pod), context_of(pod, **template)).message


def test_an_enrolled_pod_is_not_evicted_without_an_extender():
    context = replace(context_of(PLAIN), controls=Controls(schedulers=frozenset()))

    assert "serves bayplan-scheduler" in check_extender(candidate(PLAIN), context).message


def test_protected_and_excluded_namespaces_are_never_enrolled():
    given = policy(
        scope={"enrolment": True, "namespaces": {"exclude": ["lab"]}}, eviction={"protectedNamespaces": ["pay"]}
    )

    wanted = wanted_enrolment(Enrolment(), given, own_namespace="ops", live=True)

    assert wanted == Enrolment(enabled=True, exclude=("kube-system", "lab", "metrics", "ops", "pay"))


@pytest.mark.parametrize(
    ("current", "scope", "live", "why"),
    [
        (WORKING, {"enrolment": True}, False, "does not renew its Lease"),
        (WORKING, {}, True, "scope.enrolment is not set"),
        (WORKING, {"enrolment": True, "schedulerNames": ["default-scheduler"]}, True, "lacks bayplan-scheduler"),
        (replace(WORKING, stopped=True), {"enrolment": True}, True, "stopped by"),
    ],
)
def test_admission_is_switched_off_with_a_reason(current, scope, live, why):
    wanted = wanted_enrolment(current, policy(scope=scope), own_namespace="ops", live=live)

    assert (wanted.enabled, wanted.working, wanted.stopped) == (False, False, current.stopped)
    assert why in wanted.message


def test_without_a_policy_admission_is_switched_off_but_never_on():
    assert wanted_enrolment(WORKING, None, own_namespace="ops", live=True) == WORKING
    assert not wanted_enrolment(WORKING, None, own_namespace="ops", live=False).enabled
    assert not wanted_enrolment(Enrolment(), None, own_namespace="ops", live=True).enabled


def test_a_pod_relies_on_enrolment_unless_it_is_in_scope_anyway():
    both = policy(scope={"enrolment": True, "schedulerNames": ["default-scheduler", "bayplan-scheduler"]})

    assert [relies_on_enrolment(pod, policy()) for pod in (PLAIN, ADMITTED, make_pod())] == [True, True, False]
    assert not relies_on_enrolment(PLAIN, both)


def test_only_unbound_pods_that_admission_enrolled_are_stranded():
    waiting = replace(ADMITTED, node=None)
    others = [ADMITTED, make_pod(node=None), replace(waiting, owner=None), replace(waiting, terminating=True)]

    assert is_stranded(waiting)
    assert not any(map(is_stranded, others))


def test_admission_is_switched_off_when_the_webhook_steers():
    given = policy(scope={}, steering={"by": "webhook"})

    wanted = wanted_enrolment(WORKING, given, own_namespace="ops", live=True)

    assert (wanted.enabled, wanted.message) == (False, "steering.by is webhook in the policy")


def test_admission_is_switched_off_in_a_dry_run():
    wanted = wanted_enrolment(WORKING, policy(enforce=[]), own_namespace="ops", live=True)

    assert (wanted.enabled, wanted.message) == (False, "enforce is empty")


def test_a_label_on_a_namespace_enrols_nothing():
    cluster = make_cluster(namespace_labels={"default": {ENROLL: "true"}, "shop": {}})

    assert with_enrolment(cluster, WORKING, policy(enforce=["shop"])).enrolled == {"shop"}
