"""Wherever `bayplan assess` advises the layout control-plane-host, the extender gets a pod beside kube-scheduler."""

import shlex

import pytest

from policies.feasibility.node_filters import tolerated
from tests.bayplan.assess.clusters import cluster_of
from tests.bayplan.assess.objects import STATIC, nodes
from tests.bayplan.assess.platforms import node
from tests.manifests import find, pod_spec
from tests.raw import raw_pod

HOST = "--layout=control-plane-host"
ROLE = "node-role.kubernetes.io/control-plane"
LINUX = {"kubernetes.io/os": "linux"}
DEDICATED = {"key": "CriticalAddonsOnly", "value": "true", "effect": "NoExecute"}
ETCD = {"key": "node-role.kubernetes.io/etcd", "effect": "NoExecute"}
SERVER = {"key": ROLE, "effect": "NoSchedule"}
RKE_ROLE = "node-role.kubernetes.io/controlplane"
MICROK8S = {"microk8s.io/cluster": "true", "node.kubernetes.io/microk8s-controlplane": "microk8s-controlplane"}


def nodes_with_extender(found, cluster_nodes):
    """Follow the printed `kubectl label` and return where the DaemonSet has a pod."""
    spec = pod_spec(find("control-plane-host", "DaemonSet", "bayplan-extender"))
    extender = raw_pod("extender", patch={"spec": {"tolerations": spec["tolerations"]}})
    cluster = cluster_of([*cluster_nodes, extender])
    (pod,) = cluster.pods.values()
    labels = {name: {**one.labels} for name, one in cluster.nodes.items()}
    for line in found["next"].splitlines():
        if line.startswith("kubectl label node "):
            *names, label = shlex.split(line)[3:]
            for name in names:
                labels[name].update([label.split("=")])
    (term,) = spec["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"]
    assert (spec["nodeSelector"], term) == (LINUX, {"matchExpressions": [{"key": ROLE, "operator": "Exists"}]})
    selected = (name for name in labels if ROLE in labels[name])
    return {name for name in selected if tolerated(cluster.nodes[name].taints, pod.constraints.tolerations)}


@pytest.mark.parametrize(
    ("version", "labels", "taints", "pods"),
    [
        pytest.param("v1.36.0", [{ROLE: ""}], [SERVER], [STATIC], id="kubeadm"),
        pytest.param("v1.36.0", [{}], [], [STATIC], id="no role"),
        pytest.param("v1.36.0", [{"node-role.kubernetes.io/master": ""}], [], [], id="an old role"),
        pytest.param("v1.36.0+k3s1", [{ROLE: "true"}] * 2, [DEDICATED], [], id="k3s"),
        pytest.param("v1.36.0+rke2r1", [{ROLE: "true"}], [DEDICATED, ETCD, SERVER], [STATIC], id="RKE2"),
        pytest.param("v1.36.0+k0s", [{ROLE: "true"}], [SERVER], [], id="k0s with --enable-worker"),
        pytest.param("v1.36.0", [{RKE_ROLE: "true"}], [SERVER | {"key": RKE_ROLE}, ETCD], [], id="RKE"),
        pytest.param("v1.36.0", [MICROK8S] * 2, [], [], id="MicroK8s"),
        pytest.param("v1.36.0", [{ROLE: "true"}, {ROLE: ""}, {ROLE: "true"}], [], [], id="values that differ"),
    ],
)
def test_the_extender_runs_on_every_host_and_on_no_worker(assess, version, labels, taints, pods):
    hosts = [node(f"n{at}", version, LINUX | own, taints) for at, own in enumerate(labels, start=1)]
    everywhere = [*hosts, node("worker", version, LINUX)]

    found = assess([*everywhere, *pods], HOST)

    assert nodes_with_extender(found, everywhere) == {host["metadata"]["name"] for host in hosts}
    assert ("kubectl label node" in found["next"]) == any(ROLE not in own for own in labels)
    assert "\nextender:" not in found["values"], "a block of the guide would replace it"


@pytest.mark.parametrize("version", ["v1.36.0+k0s", "v1.36.0+k3s1"])
def test_controllers_without_a_kubelet_get_no_extender(assess, version):
    found = assess(nodes(version), HOST)

    assert (found["values"], found["schedulerFiles"]) == (None, [])
    assert all(words in found["next"] for words in ("no pod can run beside it", "--layout webhook"))


def test_hosts_that_nothing_shows_must_be_labelled_by_the_user(assess):
    warnings = assess(nodes(), HOST)["warnings"]

    assert all(words in warnings for words in (f"the label {ROLE}=", "no pod can run beside it"))
