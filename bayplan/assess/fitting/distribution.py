"""The cluster's version, and what its distribution means for the chart's values and the kubelets' certificates."""

import re
from collections.abc import Iterator
from contextlib import suppress
from typing import Final, NamedTuple

from bayplan.cluster.providers import SUPPORTED, find_provider
from bayplan.gathering.inputs import AssessInputs
from bayplan.gathering.surroundings import UNREADABLE
from policies.values.cluster import Cluster
from sources.kube.api import KubeApi

OPENSHIFT_DNS_PORT: Final = 5353
_AKS_CA: Final = "kubernetes.azure.com/kubelet-serving-ca"
_APPROVER: Final = re.compile("(cert|csr)-approver|talos-cloud-controller-manager")
_KUBEADM: Final = "/api/v1/namespaces/kube-system/configmaps/kubelet-config"
METRICS_SERVER: Final = "/apis/apps/v1/namespaces/kube-system/deployments/metrics-server"


def minor_of(version: str) -> int | None:
    """Return the minor number of a version of Kubernetes, or None if the text is not one."""
    found = re.match(r"v?1\.([0-9]{1,3})\b", version)
    return None if found is None else int(found[1])


def find_version(inputs: AssessInputs) -> str:
    """Return the API server's version, or else the newest saved kubelet's, since none is newer than its API server."""
    versions = []
    for raw in inputs.surroundings.saved.get("Node", ()):
        with suppress(*UNREADABLE):
            if minor := minor_of(version := raw["status"]["nodeInfo"]["kubeletVersion"]):
                versions.append((minor, version))
    return inputs.server_version or max(versions, default=(0, ""))[1]


def why_not_installable(version: str, *, of_kubelets: bool) -> str | None:
    """Say so if the chart refuses this version."""
    if (minor := minor_of(version)) is None or minor >= SUPPORTED[0]:
        return None
    whose = ", which the kubelets run" if of_kubelets else ""
    return f"the chart does not install on Kubernetes 1.{minor}{whose}: it needs 1.{SUPPORTED[0]} or newer"


def is_openshift(cluster: Cluster) -> bool:
    return any("node.openshift.io/os_id" in node.labels for node in cluster.nodes.values())


def is_talos(api: KubeApi, cluster: Cluster) -> bool:
    """Return whether the nodes run Talos. A snapshot shows that only by the labels of its extensions."""
    with suppress(*UNREADABLE):
        first = api.request("GET", "/api/v1/nodes", query={"limit": "1"}).body["items"][0]
        if first["status"]["nodeInfo"]["osImage"].startswith("Talos"):
            return True
    return any("talos.dev/" in key for node in cluster.nodes.values() for key in node.labels)


class ChartValue(NamedTuple):
    """The value at the end of a `path` of keys. Its `reason` becomes a comment in the values file."""

    path: tuple[str, ...]
    value: object
    reason: str


def chart_values(cluster: Cluster, version: str) -> Iterator[ChartValue]:
    """Yield the values without which pods would not start."""
    if find_provider(cluster, version) == "GKE":
        why = "GKE admits the system's priority classes only under a quota"
        yield ChartValue(("criticalPodsQuota",), value=True, reason=why)
    if is_openshift(cluster):
        yield ChartValue(("fixedUser",), value=False, reason="OpenShift assigns the user IDs")


class KubeletCertificates(NamedTuple):
    """Whether the cluster's CA signs the kubelets' serving certificates, or None if nothing shows it."""

    signed: bool | None = None
    evidence: str = ""


def find_kubelet_certificates(api: KubeApi, cluster: Cluster, version: str) -> KubeletCertificates:
    """Judge the certificates without asking a kubelet. Where the signs disagree, they count as signed."""
    signs = [*_by_distribution(cluster, version)]
    if is_talos(api, cluster):  # signed certificates need something that approves the kubelets' requests
        approved = any(_APPROVER.search(pod.name) for pod in cluster.pods.values())
        signs.append(KubeletCertificates(approved, "Talos' defaults"))
    for read in (_by_kubeadm, _by_metrics_server):
        with suppress(*UNREADABLE):
            signs += read(api)
    return max(signs, key=lambda sign: bool(sign.signed), default=KubeletCertificates())


def _by_distribution(cluster: Cluster, version: str) -> Iterator[KubeletCertificates]:
    provider = find_provider(cluster, version)
    if provider == "AKS":
        signed = any(node.labels.get(_AKS_CA) == "cluster" for node in cluster.nodes.values())
        yield KubeletCertificates(signed, "the nodes' labels")
    elif provider in {"EKS", "GKE"} or re.search(r"\+(k3s|rke2)", version):
        yield KubeletCertificates(signed=True, evidence="the distribution")


def _by_kubeadm(api: KubeApi) -> Iterator[KubeletCertificates]:
    text = api.request("GET", _KUBEADM).body["data"]["kubelet"]
    if not re.search(r"(?m)^tlsCertFile:", text):  # anybody may have signed that file
        yield KubeletCertificates(bool(re.search(r"(?m)^serverTLSBootstrap: *true", text)), "kubeadm's configuration")


def _by_metrics_server(api: KubeApi) -> Iterator[KubeletCertificates]:
    """It reads the same port, and is Ready only while that works."""
    raw = api.request("GET", METRICS_SERVER).body
    containers = raw["spec"]["template"]["spec"]["containers"]
    flags = " ".join(
        word for container in containers for key in ("command", "args") for word in container.get(key) or ()
    )
    if re.search(r"--kubelet-insecure-tls(?!=false)", flags):
        yield KubeletCertificates(signed=False, evidence="metrics-server's flags")
    elif (
        flags
        and raw["status"].get("readyReplicas")
        and not re.search("kubelet-certificate-auth|insecure-kubelet", flags)
    ):
        yield KubeletCertificates(signed=True, evidence="metrics-server's flags")
