"""Every layout as Helm renders it, bare and with all its components."""

import json
import re

import pytest

from controlplane.objects import NodeShape
from controlplane.waiting import wait_until
from simulator.kube.objects import merged
from tests.e2e.charts import BARE, OWNERS, render, without_hooks
from tests.manifests import identity, pod_spec, rendered

ON = {"enabled": True}
# The values that turn each component on.
ALONE = {
    "descheduler-deployment": {"descheduler": {"kind": "Deployment"}},
    "surge": {"policy": {"eviction": {"surge": ON}}},
    "drains": {"drains": ON, "policy": {"drains": ON}},
    "scalable-owners": {"policy": {"eviction": {"scalableOwners": OWNERS[:1]}}},  # the file's example
}
WITH_LOAD = ALONE | {
    "kubelet-stats": {"kubelets": "verified"},
    "consolidation": {"consolidation": ON},
    "page": {"page": ON},
    "devices": {"policy": {"plan": {"trigger": "periodic"}}},
    "plan-autoscalers": {"policy": {"plan": {"waitForAutoscaler": "1m"}}},
    "plan-keeper": {"policy": {"plan": {"keeper": True}}},
    "plan-nominate": {"policy": {"plan": {"nominate": True}}},
}
NOMINATE = {"extender-nominate": {"extender": {"nominate": True}}}
COMPONENTS = {
    "descheduler": ALONE,
    "base": WITH_LOAD | {"enrolment": {"policy": {"scope": {"enrolment": True}}}},
    "control-plane-host": WITH_LOAD | NOMINATE,
    "service": WITH_LOAD | NOMINATE,
    "webhook": WITH_LOAD | {"page-deployment": {}, "steering-gates": {"steering": {"gates": True}}},
}
INSTALLATIONS = [
    pytest.param(layout, components, id=f"{layout}, {'all' if components else 'bare'}")
    for layout, every in COMPONENTS.items()
    for components in ({}, every)
]
# What the templates derive from the policy and the cluster. Other tests check each of these.
DERIVED_FIELDS = {
    "app.kubernetes.io/name",
    "argocd.argoproj.io/sync-wave",
    "bayplan.dev/layout",
    "helm.sh/resource-policy",
    "namespaceSelector",
    "policy.yaml",
}
DERIVED_ENTRIES = ({"name": "BAYPLAN_PAGE"}, {"name": "protected"}, {"apiGroups": ["metrics.k8s.io"]}, {"port": 9090})
DERIVED_TEXT = re.compile(r"percentageOfNodesToScore:.*|(?<=/kube-scheduler):v.*")


def by_helm(layout, components):
    values = merged(BARE, {"layout": layout, "enforce": ["*"], "hooks": {"checkPolicy": True}})
    for one in components.values():
        values = merged(values, one)
    return render(**values)


def comparable(value):
    """Return an object without what the templates derive, and without empty fields."""
    if isinstance(value, dict):
        fields = {key: comparable(one) for key, one in value.items() if key not in DERIVED_FIELDS}
        return {key: one for key, one in fields.items() if one not in ({}, [])}
    if isinstance(value, list):
        return [comparable(one) for one in value if not is_derived(one)]
    return DERIVED_TEXT.sub("", value) if isinstance(value, str) else value


def is_derived(entry):
    return isinstance(entry, dict) and any(one.items() <= entry.items() for one in DERIVED_ENTRIES)


@pytest.mark.parametrize(("layout", "components"), INSTALLATIONS)
def test_unit_tests_read_the_objects_that_helm_renders(layout, components):
    read = {identity(raw): raw for raw in rendered(layout, *components)}

    found = without_hooks(by_helm(layout, components))

    assert found.keys() == read.keys()
    for key, raw in found.items():
        if (layout, key[0], key[2]) != ("descheduler", "Role", "bayplan-descheduler"):  # which may make no plans
            assert comparable(raw) == comparable(read[key]), key


@pytest.mark.parametrize(("layout", "components"), INSTALLATIONS)
def test_no_pod_has_an_empty_dir_which_would_stop_a_drain(layout, components):
    found = by_helm(layout, components)

    pods = {key: pod_spec(raw) for key, raw in found.items() if '"containers":' in json.dumps(raw)}
    assert {kind for kind, _, _ in pods} >= {"Job", "Deployment" if components else "CronJob"}
    assert [key for key, pod in pods.items() if any("emptyDir" in one for one in pod.get("volumes", ()))] == []


@pytest.mark.parametrize("preference", [False, True], ids=["as shipped", "with an affinity of the user's"])
def test_extender_gets_a_pod_on_a_dedicated_server_and_on_no_worker(scene, preference):
    taints = (
        {"key": "CriticalAddonsOnly", "value": "true", "effect": "NoExecute"},
        {"key": "node-role.kubernetes.io/etcd", "effect": "NoExecute"},
        {"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"},
    )
    (node,) = scene.nodes(1, NodeShape(labels={"node-role.kubernetes.io/control-plane": "true"}, taints=taints))
    scene.nodes(1)
    linux = {"matchExpressions": [{"key": "kubernetes.io/os", "operator": "Exists"}]}
    affinity = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [linux]}}}
    found = render(scene.namespace, layout="control-plane-host", extender={"affinity": affinity if preference else {}})
    within = f"namespaces/{scene.namespace}"

    scene.api.create(f"/api/v1/{within}/serviceaccounts", found["ServiceAccount", scene.namespace, "bayplan-extender"])
    scene.create(found["DaemonSet", scene.namespace, "bayplan-extender"])

    def hosts():
        return [pod["spec"].get("nodeName") for pod in scene.api.items(f"/api/v1/{within}/pods")]

    wait_until(lambda: hosts() == [node], "the extender's pod", seen=hosts)
