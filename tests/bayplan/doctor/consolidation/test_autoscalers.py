"""What `doctor` says about the autoscalers and DaemonSets around a closed node."""

from datetime import UTC, datetime

import pytest
import yaml

from bayplan.autoscalers.budgets import find_blocked
from policies.feasibility.node_filters import tolerated
from policies.values.cluster import CLOSED_TAINT
from policies.values.pods import DO_NOT_DISRUPT, SCALE_DOWN_DISABLED
from simulator.kube.objects import merged
from sources.kube.api import Forbidden
from sources.kube.decode.fields import pod_constraints
from tests.bayplan.controls.closed_nodes import FINE, OTHER, autoscaler, closed, node_pool
from tests.bayplan.doctor.drains_installation import CONFIGURATION, Draining
from tests.builders import NOW
from tests.manifests import LAYOUTS, rendered
from tests.raw import owner_reference, raw_object, raw_pod

TOLERATION = {"key": CLOSED_TAINT.key, "operator": "Exists", "effect": "NoSchedule"}
LOWERED = autoscaler("--scale-down-utilization-threshold=0.1")
PRICE = "more nodes than with the autoscaler alone"


def labelled(key, value="general"):
    return {"metadata": {"labels": {key: value}}}


GKE, AKS = labelled("cloud.google.com/gke-nodepool"), labelled("kubernetes.azure.com/cluster")


def installed(*objects, node=None, held=False, without=None, **settings):
    """Return an installation that consolidates. Its node belongs to the NodePool among the objects, if any."""
    plan = {"consolidation": {"mode": "enforce"} | settings}
    fake = Draining(more=["consolidation"], without=without, drains={"enabled": held}, plan=plan)
    pools = [labelled("karpenter.sh/nodepool", raw["metadata"]["name"]) for raw in objects if raw["kind"] == "NodePool"]
    for patch in (*pools, node or {}):
        fake.named("Node", "n1").update(merged(fake.named("Node", "n1"), patch))
    fake.objects += objects
    return fake


def report(*objects, **settings):
    return installed(*objects, **settings).report("eviction")


def status(age=5):
    at = datetime.fromtimestamp(NOW - age, UTC).strftime("%Y-%m-%d %H:%M:%S.123456789 +0000 UTC")
    updated = {"cluster-autoscaler.kubernetes.io/last-updated": at}
    return raw_object("v1", "ConfigMap", "cluster-autoscaler-status", namespace="kube-system", annotations=updated)


def running(**container):
    return merged(autoscaler(), {"spec": {"template": {"spec": {"containers": [{"name": "main"} | container]}}}})


def budget(*reasons, nodes="0", **window):
    return {"nodes": nodes, **window} | ({"reasons": list(reasons)} if reasons else {})


def daemon_set(**spec):
    return raw_object("apps/v1", "DaemonSet", "agent", spec={"template": {"spec": {"containers": [], **spec}}})


def agent(cpu="10m", **spec):
    spec["containers"] = [{"name": "main", "resources": {"requests": {"cpu": cpu}}}]
    return raw_pod("agent-0", patch={"metadata": {"ownerReferences": [owner_reference(daemon_set())]}, "spec": spec})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("found", "node", "advice"),
    [
        (autoscaler(), None, "lower its --scale-down-utilization-threshold"),
        (merged(autoscaler(), {"metadata": {"namespace": "ops"}}), None, "lower its"),
        (running(image="registry.invalid/ca", command=["./cluster-autoscaler"]), None, "lower its"),
        (status(), AKS, "az aks update --cluster-autoscaler-profile"),
        (status(), None, "if your provider allows it"),
        (node_pool(consolidationPolicy="Balanced"), None, "WhenEmpty"),
    ],
)
def test_own_drains_are_advised_against_only_if_neither_held_nor_needed(found, node, advice):
    plain, held, needed = (report(found, node=node, **one) for one in ({}, {"held": True}, {"lastPods": "leave"}))

    assert all(words in plain for words in ("warning", advice, PRICE, "`enabled: true` under `drains`"))
    assert all(words in held for words in (FINE, "protects its drains", "keep its default settings"))
    assert "`enabled: true` under `drains`" in needed
    assert advice not in held + needed


def test_a_threshold_below_the_default_is_not_called_the_default():
    found = autoscaler("--scale-down-utilization-threshold=0.45")

    assert all(words in report(found) for words in ("warning", "lower its", PRICE))
    assert all(words in report(found, held=True) for words in (FINE, "remove its --scale-down-utilization-threshold"))


@pytest.mark.parametrize("flag", ["--scale-down-utilization-threshold=0.3", "--max-graceful-termination-sec=60"])
def test_the_last_pods_need_the_autoscalers_defaults(flag):
    assert f"has {flag}: " in report(autoscaler(flag), held=True, lastPods="leave")
    assert FINE in report(autoscaler(flag), held=True)


def test_drains_are_to_be_held_before_they_are_turned_on():
    assert "but first let Bayplan protect drains" in report(
        node_pool(consolidationPolicy="WhenEmpty"), lastPods="leave"
    )


def test_an_autoscaler_without_a_closable_node_need_not_remove_any():
    assert FINE in report(node_pool(), autoscaler("--scale-down-enabled=false"), held=True)


@pytest.mark.parametrize(
    ("found", "heeded", "ignored"),
    [(autoscaler(), SCALE_DOWN_DISABLED, DO_NOT_DISRUPT), (node_pool(), DO_NOT_DISRUPT, SCALE_DOWN_DISABLED)],
)
def test_a_node_with_local_data_needs_the_annotation_of_its_own_autoscaler(found, heeded, ignored):
    term = {"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["n1"]}]}
    spec = {"local": {}, "claimRef": {"name": "data"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}
    volume, fix = raw_object("v1", "PersistentVolume", "pv", spec=spec), f" node n1 {heeded}=true"

    assert fix in report(found, volume, nodeSelector={"matchLabels": {"pool": "other"}})
    assert fix in report(found, volume, node={"metadata": {"annotations": {ignored: "true"}}})
    assert fix not in report(found, volume, node={"metadata": {"annotations": {heeded: "true"}}})


@pytest.mark.parametrize(("volume", "named"), [("pv", True), ("lost", False)])
def test_a_host_path_volume_that_names_no_node_is_reported(volume, named):
    claim = raw_object("v1", "PersistentVolumeClaim", "data", spec={"volumeName": volume}, status={"phase": "Bound"})
    found = raw_object("v1", "PersistentVolume", "pv", spec={"hostPath": {"path": "/data"}})

    assert ("PVC default/data" in report(autoscaler(), claim, found)) == named


def test_no_setting_is_advised_that_the_provider_lacks():
    spec = {"template": {"spec": {"nodeClassRef": {"group": "eks.amazonaws.com"}}}}
    built_in = merged(node_pool(), {"metadata": {"name": "general-purpose"}, "spec": spec})

    for who, text in (("GKE", report(status(), node=GKE)), ("EKS Auto Mode", report(built_in))):
        assert all(words in text for words in (who, "`enabled: true` under `drains`"))
        assert not any(words in text for words in ("threshold", "WhenEmpty"))


@pytest.mark.parametrize("without", ["drains", ("ValidatingAdmissionPolicy", "bayplan-surge"), CONFIGURATION])
def test_the_policy_alone_holds_no_drain(without):
    assert "drains are not protected (the " in report(autoscaler(), held=True, without=without)


@pytest.mark.slow
@pytest.mark.parametrize(
    "found", [LOWERED, node_pool(consolidationPolicy="WhenEmpty"), node_pool(budgets=[budget("Underutilized")])]
)
def test_an_autoscaler_that_never_drains_keeps_pinned_nodes(found):
    assert all(words in report(found) for words in (FINE, PRICE, "no action needed"))
    assert all(words in report(found, held=True) for words in (FINE, PRICE, "drains are protected, so"))
    assert "warning [eviction] plan.consolidation.lastPods is leave" in report(found, held=True, lastPods="leave")


@pytest.mark.parametrize(
    ("objects", "expected"),
    [
        ([], "no autoscaler was found for n1"),
        ([status(age=86400)], "no autoscaler"),
        ([merged(autoscaler(), {"spec": {"replicas": 0}})], "no autoscaler"),
        ([running(image="registry.invalid/cluster-autoscaler-operator:1")], "no autoscaler"),
        ([running(image="registry.invalid/rancher/hardened-cluster-autoscaler:1")], "no autoscaler"),
        ([autoscaler("--scale-down-enabled=false")], "never removes a node"),
        ([autoscaler("--scale-down-enabled", "--scale-down-unneeded-time=0s")], FINE),
        ([autoscaler("--scale-down-unneeded-time", "1h")], "never removes a node in time"),
        ([autoscaler("--scale-down-unneeded-time=20m")], "may not remove a node in time"),
        ([autoscaler("--scale-down-utilization-threshold=$(SHARE)")], "cannot be read"),
        ([LOWERED, agent("1")], "DaemonSets alone request more"),
        ([autoscaler("--ignore-daemonsets-utilization"), agent("3")], FINE),
        ([merged(node_pool(), {"spec": {"replicas": 3}})], "it is static"),
        ([node_pool(consolidateAfter="1h30m")], "write `removeWithin: 3h`"),
        ([node_pool(budgets=[budget(nodes="10%"), budget(nodes="0%")])], "budget for Empty is always 0"),
        ([node_pool(budgets=[budget("Empty", schedule="@daily", duration="24h0m0s")])], "always 0"),
        ([node_pool(budgets=[budget(schedule="0 9 * * mon-fri", duration="8h")])], "during 24% of the time"),
        ([node_pool(budgets=[budget(schedule="a b c d e", duration="8h")])], "schedule that cannot be read"),
        ([node_pool(budgets=[budget(schedule="@daily", duration="10m"), budget("Drifted"), budget(nodes="10")])], FINE),
    ],
)
def test_whether_a_node_goes_in_time(objects, expected):
    assert expected in report(*objects, held=True)


def test_a_schedule_for_underutilized_nodes_matters_only_to_the_last_pods():
    pool = node_pool(budgets=[budget("Underutilized", schedule="@daily", duration="12h")])

    assert FINE in report(pool, held=True)
    assert "0 for Underutilized during 50%" in report(pool, held=True, lastPods="leave")


@pytest.mark.parametrize(
    ("windows", "always"),
    [
        ({"0 8 * * *": "12h", "0 20 * * *": "12h"}, True),
        ({"0 8 * * *": "12h", "1 20 * * *": "12h"}, False),
        ({"@monthly": "744h"}, True),
        ({"0 0 * jan-nov *": "24h"}, False),
        ({"0 0 1 * 0-6": "24h"}, True),
    ],
)
def test_schedules_add_up(windows, always):
    budgets = [budget(schedule=schedule, duration=length) for schedule, length in windows.items()]

    assert find_blocked(budgets, "Empty", now=NOW).always == always


@pytest.mark.parametrize(
    "path", ["/v1/deployments", "/v1/daemonsets", "/cluster-autoscaler-status", "/nodepools", "/nodes"]
)
@pytest.mark.parametrize(("mode", "expected"), [("enforce", "unchecked"), ("observe", "not fully checked")])
def test_a_missing_right_is_not_taken_for_a_missing_autoscaler(path, mode, expected):
    fake = installed(node_pool() if path == "/nodepools" else status(), mode=mode)
    usual = fake.request

    def request(method, asked, **options):
        if asked.endswith(path):
            raise Forbidden(403, message="forbidden")
        return usual(method, asked, **options)

    fake.request = request
    text = fake.report("eviction")

    assert expected in text
    assert "no autoscaler" not in text


def test_packing_needs_held_drains():
    assert "pack is true, but drains are not protected" in report(autoscaler(), pack=True)
    assert FINE in report(autoscaler(), pack=True, held=True)


@pytest.mark.parametrize(
    ("objects", "node", "named"),
    [
        ([daemon_set()], None, True),
        ([daemon_set(tolerations=[OTHER])], closed(NOW), True),
        ([daemon_set(), agent(tolerations=[TOLERATION])], {"spec": {"taints": [OTHER]}}, True),
        ([daemon_set(tolerations=[{"operator": "Exists", "effect": "NoExecute"}])], None, True),
        ([daemon_set(tolerations=[{"operator": "Exists"}]), agent()], None, False),
        ([daemon_set(nodeSelector={"pool": "other"})], None, False),
        ([daemon_set()], {"spec": {"taints": [OTHER]}}, False),
        ([daemon_set(), agent()], labelled("node-role.kubernetes.io/control-plane"), False),
    ],
)
def test_daemon_sets_on_closable_nodes_are_named(objects, node, named):
    assert ("closed node: default/agent" in report(*objects, node=node)) == named


def test_the_printed_toleration_ends_the_finding():
    (line,) = (line for line in report(daemon_set()).splitlines() if "operator: Exists" in line)

    assert "DaemonSets" not in report(daemon_set(tolerations=yaml.safe_load(line)))


def test_observing_gives_notes_and_off_gives_nothing():
    observing = report(daemon_set(), mode="observe")

    assert all(words in observing for words in (FINE, "no autoscaler", "KubeDaemonSetMisScheduled"))
    assert report(daemon_set(), mode="off").startswith(FINE)


def tolerates_closed_nodes(spec):
    return tolerated((CLOSED_TAINT,), pod_constraints(spec, namespace="", labels={}).tolerations)


def test_shipped_daemon_sets_tolerate_a_closed_node():
    shipped = [raw for layout in LAYOUTS for raw in rendered(layout) if raw["kind"] == "DaemonSet"]

    assert {tolerates_closed_nodes(raw["spec"]["template"]["spec"]) for raw in shipped} == {True}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("more", "present", "lacks"), [([], 1, True), ([], 0, False), (["plan-autoscalers"], 1, False)]
)
def test_the_rights_to_hear_an_autoscaler_are_missed_only_beside_one(more, present, lacks):
    fake = Draining(more=more, plan={"trigger": "scheduling-failure", "waitForAutoscaler": "10m"})
    fake.objects += [status()] * present

    assert ("list events" in fake.report("rights")) == lacks
