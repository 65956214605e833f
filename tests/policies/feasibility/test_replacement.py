"""The expected replacement, from objects as the API server sends them."""

import pytest

from policies.feasibility.replacement import Replacements
from policies.model.scope import Scheduler
from policies.values.pods import HostPort
from simulator.kube.objects import merged
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import ADAPTER, Snapshot, dump_snapshot, snapshot_of
from tests.builders import make_cluster, make_pod
from tests.policies.feasibility.places import labelled
from tests.policies.feasibility.templates import BY_HOST, SPOT, cluster_of, container, replica_set, running

GPU = "nvidia.com/gpu"
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"


def replacement(template, spec, *, generation=2, edited=False, **profile):
    pod = running(spec, generation=generation)
    cluster = cluster_of(pod, controller=replica_set(template, generation=1 + edited))
    profiles = [{"schedulerName": "default-scheduler", **profile}] if profile else []
    return Replacements(cluster, Scheduler.model_validate({"profiles": profiles})).of(pod)


SIDECAR = container("100m", "proxy", restartPolicy="Always")
SIZES = {
    "shrunk in place": ({"containers": [container("4")]}, {}, 4000),
    "grown in place, or by admission": ({}, {"containers": [container("3")]}, 3000),
    "a default of a LimitRange": ({"containers": [container()]}, {}, 1000),
    "a limit without a request": ({"containers": [container(resources={"limits": {"cpu": "2"}})]}, {}, 2000),
    "shrunk beside an injected sidecar": ({"containers": [container("4")]}, {"initContainers": [SIDECAR]}, 4100),
    "shrunk, with overhead": ({"containers": [container("4")]}, {"overhead": {"cpu": "250m"}}, 4250),
    "one container shrunk and one grown": (
        {"containers": [container("2"), container("1", "log")]},
        {"containers": [container("1"), container("2", "log")]},
        4000,
    ),
    "an init container after a sidecar": (
        {"initContainers": [container("5", "migrate")]},
        {"initContainers": [SIDECAR, container("1", "migrate")]},
        5100,
    ),
    "pod-level requests": ({"resources": {"requests": {"cpu": "6"}}}, {"resources": {"requests": {"cpu": "2"}}}, 6000),
    "a pod-level limit alone": ({"resources": {"limits": {"cpu": "6"}}, "containers": [container()]}, {}, 6000),
    "a pod-level limit above requests": ({"resources": {"limits": {"cpu": "6"}}}, {}, 1000),
}


@pytest.mark.parametrize(("template", "spec", "cpu"), SIZES.values(), ids=SIZES)
def test_the_replacement_requests_the_larger_of_each_part(template, spec, cpu):
    assert replacement(template, spec).requests.amounts == {"cpu": cpu, "pods": 1}


def test_an_extended_resource_is_requested_by_its_limit():
    template = {"containers": [container(resources={"limits": {GPU: "2"}})]}
    assert replacement(template, {}, edited=True).requests[GPU] == 2


def test_a_pod_that_equals_its_template_is_its_own_replacement():
    term = {"topologyKey": "zone", "labelSelector": {}, "mismatchLabelKeys": ["app"]}
    own = {"labelSelector": {"matchExpressions": [{"key": "app", "operator": "NotIn", "values": ["web"]}]}}
    pod = running({"affinity": {"podAntiAffinity": {REQUIRED: [term | own]}}})
    controller = replica_set({"affinity": {"podAntiAffinity": {REQUIRED: [term]}}})

    assert Replacements(cluster_of(pod, controller=controller)).of(pod) is pod


@pytest.mark.parametrize(
    ("generation", "edited", "kept"),
    [(1, False, True), (2, False, False), (None, False, False), (1, True, False)],
    ids=["by admission", "perhaps by hand", "no generation", "perhaps from an earlier template"],
)
def test_a_toleration_beyond_the_template_counts_only_if_admission_added_it(generation, edited, kept):
    standard = {"key": "node.kubernetes.io/not-ready", "operator": "Exists"}
    made = replacement({}, {"tolerations": [standard, SPOT]}, generation=generation, edited=edited)
    assert [one.key for one in made.constraints.tolerations] == [standard["key"], *["spot"] * kept]


def test_selectors_and_node_affinities_of_both_hold():
    def on(key):
        terms = [{"matchExpressions": [{"key": key, "operator": "Exists"}]}]
        return {"affinity": {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": terms}}}}

    template, spec = on("ssd") | {"nodeSelector": {"pool": "b"}}, on("kata") | {"nodeSelector": {"pool": "a", "x": "y"}}
    made = replacement(template, spec, edited=True).constraints

    assert dict(made.node_selector) == {"pool": "b", "x": "y"}
    assert [[one.key for one in term.expressions] for term in made.node_terms] == [["kata", "ssd"]]


def test_ports_on_the_host_network_are_host_ports():
    template = {"hostNetwork": True, "containers": [container("1", ports=[{"containerPort": 53}])]}
    assert replacement(template, {}, edited=True).constraints.host_ports == (HostPort(53),)


def test_the_template_overrules_a_label_that_was_changed():
    pod = running({}, labels={"app": "debug", "team": "a"})
    assert Replacements(cluster_of(pod, controller=replica_set({}))).of(pod).labels == {"app": "web", "team": "a"}


def test_siblings_stand_for_the_template_of_a_custom_owner():
    changed = running({"tolerations": [SPOT]}, kind="CloneSet")
    untouched = running({}, kind="CloneSet", name="web-1", generation=1)
    large = running({"containers": [container("4")]}, kind="CloneSet", name="web-2", generation=1)
    replacements = Replacements(cluster_of(changed, untouched, large))

    made = replacements.of(changed)

    assert (made.requests["cpu"], made.constraints.tolerations) == (4000, ())
    assert replacements.of(untouched) is untouched


def test_the_template_of_a_replica_set_without_replicas_is_not_kept():
    assert cluster_of(controller=replica_set({}, replicas=0)).templates == {}


def test_default_constraints_count_the_pods_of_the_controller():
    (spread,) = replacement({}, {}, defaultConstraints=[BY_HOST]).constraints.spread
    assert spread.selector == replica_set({}).selector


@pytest.mark.parametrize("when", ["DoNotSchedule", "ScheduleAnyway"])
def test_any_constraint_of_its_own_switches_the_defaults_off(when):
    own = {"topologySpreadConstraints": [merged(BY_HOST, {"topologyKey": "zone", "whenUnsatisfiable": when})]}
    spread = replacement(own, own, defaultConstraints=[BY_HOST]).constraints.spread
    assert {one.topology_key for one in spread} <= {"zone"}


def test_the_rules_of_another_profile_do_not_apply():
    assert replacement({}, {}, schedulerName="batch", defaultConstraints=[BY_HOST]).constraints.spread == ()


def test_a_masked_snapshot_gives_the_same_replacement_and_no_name():
    template = {"containers": [container("4", "secret-main")], "nodeSelector": {"secret-pool": "secret-value"}}
    pod = running({"containers": [container("1", "secret-main")], "initContainers": [SIDECAR]})
    saved = dump_snapshot(mask(Snapshot(cluster=cluster_of(pod, controller=replica_set(template))), salt="s"))

    cluster = snapshot_of(ADAPTER.validate_json(saved)).cluster
    (made,) = map(Replacements(cluster).of, cluster.pods.values())

    assert (made.requests["cpu"], len(made.constraints.node_selector)) == (4100, 1)
    assert b"secret" not in saved


def test_a_bare_pod_keeps_its_size_and_is_spread_by_its_own_labels():
    pod = make_pod(owner=None)
    profile = {"schedulerName": pod.scheduler_name, "defaultConstraints": [BY_HOST]}
    replacements = Replacements(make_cluster(pods=[pod]), Scheduler.model_validate({"profiles": [profile]}))

    made = replacements.of(pod)

    assert made.requests == pod.requests
    assert [one.selector for one in made.constraints.spread] == [labelled(app="web")]


def test_a_profiles_soft_default_constraints_replace_the_built_in_ones():
    pod, soft = make_pod(), {"topologyKey": "rack", "maxSkew": 2, "whenUnsatisfiable": "ScheduleAnyway"}
    profile = {"schedulerName": pod.scheduler_name, "defaultConstraints": [BY_HOST, soft]}
    replacements = Replacements(make_cluster(pods=[pod]), Scheduler.model_validate({"profiles": [profile]}))

    (spread,), built_in = replacements.default_spread(pod, pod.scheduler_name)

    assert (spread.topology_key, spread.max_skew, built_in) == ("rack", 2, False)
