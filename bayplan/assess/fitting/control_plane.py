"""Finds out how a cluster runs its kube-scheduler: on which nodes, with which flags, and who writes those."""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Final

from bayplan.assess.fitting.pod_flags import Flags, read_flags
from bayplan.gathering.surroundings import UNREADABLE
from policies.values.cluster import Cluster
from policies.values.pods import Pod
from sources.kube.api import KubeApi
from sources.kube.listing import list_raw
from sources.snapshots.kubectl import text_at

_FOLDER: Final = "/etc/kubernetes/bayplan"
SCHEDULER_FILE: Final = f"{_FOLDER}/scheduler.yaml"
_SCHEDULER_SWITCHES: Final = ("profiling", "contention-profiling")
CONTROL_PLANE_LABEL: Final = "node-role.kubernetes.io/control-plane"
_ROLE_LABELS: Final = frozenset(
    {
        CONTROL_PLANE_LABEL,
        "node-role.kubernetes.io/master",
        "node-role.kubernetes.io/controlplane",  # RKE
        "node.kubernetes.io/microk8s-controlplane",
    }
)


@dataclass(frozen=True, slots=True, kw_only=True)
class Distribution:
    """A distribution that writes kube-scheduler's manifest or command line itself, and so undoes edits.

    `sign` is a pattern for the version, a node's label or annotation, or one of the scheduler's flags.
    `usual_flags` stand in where the real ones cannot be read. `how_to_configure` is the way that lasts.
    """

    name: str
    sign: str
    how_to_configure: str
    usual_flags: Mapping[str, str] = field(default_factory=dict)


def _without_profiling(kubeconfig: str) -> dict[str, str]:
    return {"kubeconfig": kubeconfig, "profiling": "false"}


# Cluster API comes last, because it also installs some of the others.
_DISTRIBUTIONS: Final = (
    Distribution(
        name="RKE2",
        sign=r"\+rke2|instance-type=rke2$|^rke2\.io/|/rancher/rke2/",
        usual_flags=_without_profiling("/var/lib/rancher/rke2/server/cred/scheduler.kubeconfig"),
        how_to_configure=(
            f"In /etc/rancher/rke2/config.yaml, add config={SCHEDULER_FILE} to the list kube-scheduler-arg, and "
            f"{_FOLDER}:{_FOLDER}:ro to kube-scheduler-extra-mount. Then restart rke2-server."
        ),
    ),
    Distribution(
        name="k3s",
        sign=r"\+k3s|instance-type=k3s$|^k3s\.io/",
        usual_flags=_without_profiling("/var/lib/rancher/k3s/server/cred/scheduler.kubeconfig"),
        how_to_configure=(
            f"In /etc/rancher/k3s/config.yaml, add config={SCHEDULER_FILE} to the list kube-scheduler-arg. "
            "Then restart k3s."
        ),
    ),
    Distribution(
        name="k0s",
        sign=r"\+k0s|k0sproject\.io/",
        usual_flags=_without_profiling("/var/lib/k0s/pki/scheduler.conf"),
        how_to_configure=(
            f"In k0s.yaml, set spec.scheduler.extraArgs.config to {SCHEDULER_FILE}. Then restart k0s. "
            "Every controller must be a node (--enable-worker), or its kube-scheduler has no extender."
        ),
    ),
    Distribution(
        name="MicroK8s",
        sign=r"^microk8s\.io/cluster=",
        usual_flags=_without_profiling("/var/snap/microk8s/current/credentials/scheduler.config"),
        how_to_configure=(
            f"Add --config={SCHEDULER_FILE} to /var/snap/microk8s/current/args/kube-scheduler. Then restart MicroK8s."
        ),
    ),
    Distribution(
        name="RKE",
        sign=r"^rke\.cattle\.io/(in|ex)ternal-ip=",
        usual_flags=_without_profiling("/etc/kubernetes/ssl/kubecfg-kube-scheduler.yaml"),
        how_to_configure=(
            f"In cluster.yml, set services.scheduler.extra_args.config to {SCHEDULER_FILE}. Then run `rke up`."
        ),
    ),
    Distribution(
        name="Talos",
        sign=r"^osImage=Talos|talos\.dev/|=/system/secrets/kubernetes/",
        usual_flags={"config": "/system/config/kubernetes/kube-scheduler/scheduler-config.yaml"},
        how_to_configure=(
            "Talos writes that file, so put the settings into each machine's configuration. If that has a document "
            "KubeSchedulerConfig (new ones do from Talos 1.14), they go under its `config`. "
            "Otherwise they go under cluster.scheduler.config. Talos refuses both together."
        ),
    ),
    Distribution(
        name="kOps",
        sign=r"^kops\.k8s\.io/",
        usual_flags={"config": "/var/lib/kube-scheduler/config.yaml"},
        how_to_configure=(
            "kOps writes that file: put the settings into a KubeSchedulerConfiguration for `kops replace`, with "
            "KOPS_FEATURE_FLAGS=ClusterAddons. Then update the cluster, and roll its control plane."
        ),
    ),
    Distribution(
        name="OpenShift",
        sign=r"^node\.openshift\.io/os_id=",
        usual_flags={"config": "/etc/kubernetes/static-pod-resources/configmaps/config/config.yaml"},
        how_to_configure="OpenShift's operator writes that file, and supports no extender. It will undo your edit.",
    ),
    Distribution(
        name="minikube",
        sign=r"^minikube\.k8s\.io/",
        how_to_configure=(
            f"Mount that folder in kube-scheduler's static pod, and give it --config={SCHEDULER_FILE}. "
            "Repeat that after `minikube start`."
        ),
    ),
    Distribution(
        name="Cluster API",
        sign=r"^cluster\.x-k8s\.io/machine=",
        how_to_configure=(
            "So that new machines have it, add the file to the KubeadmControlPlane's `files`. In its "
            f"clusterConfiguration.scheduler, mount the folder and add the flag config={SCHEDULER_FILE}."
        ),
    ),
)


@dataclass(frozen=True, slots=True, kw_only=True)
class ControlPlane:
    """What can be seen of the control plane.

    `scheduler_flags` has an entry for each host with a static pod of kube-scheduler.
    `hosts` are the nodes with a kube-scheduler. The `unlabelled_hosts` lack CONTROL_PLANE_LABEL.
    `configures_admission` is whether the API server has a file that may set a default for Pod Security.
    """

    scheduler_flags: Mapping[str, Flags] = field(default_factory=dict)
    hosts: Sequence[str] = ()
    unlabelled_hosts: Sequence[str] = ()
    distribution: Distribution | None = None
    configures_admission: bool = False


def find_control_plane(api: KubeApi, cluster: Cluster, version: str) -> ControlPlane:
    """Read the control plane's static pods, and recognise the distribution."""
    schedulers = _static_pods(cluster, "kube-scheduler")
    flags_by_host = {pod.node or pod.name: _flags_of(api, pod, "kube-scheduler") for pod in schedulers}
    signs = [version, *_signs_of_nodes(api, cluster)]
    for flags in flags_by_host.values():
        signs += [f"{name}={value}" for name, value in flags.values.items()]
    api_servers = [_flags_of(api, pod, "kube-apiserver") for pod in _static_pods(cluster, "kube-apiserver")[:1]]
    all_signs = "\n".join(signs)
    by_role = [name for name, node in cluster.nodes.items() if not _ROLE_LABELS.isdisjoint(node.labels)]
    hosts = sorted(cluster.nodes.keys() & flags_by_host or by_role)  # kube-scheduler need not be a pod
    return ControlPlane(
        scheduler_flags=flags_by_host,
        hosts=hosts,
        unlabelled_hosts=[name for name in hosts if CONTROL_PLANE_LABEL not in cluster.nodes[name].labels],
        distribution=next((known for known in _DISTRIBUTIONS if re.search(known.sign, all_signs, re.MULTILINE)), None),
        configures_admission=any("admission-control-config-file" in flags.values for flags in api_servers),
    )


def _static_pods(cluster: Cluster, program: str) -> list[Pod]:
    static = (pod for pod in cluster.pods.values() if pod.static and pod.namespace == "kube-system")
    return sorted((pod for pod in static if pod.name.startswith(f"{program}-")), key=str)


def _flags_of(api: KubeApi, pod: Pod, program: str) -> Flags:
    """List the pod, since the user is known to have that right, and may lack `get`."""
    only_this = {"fieldSelector": f"metadata.namespace={pod.namespace},metadata.name={pod.name}"}
    with suppress(*UNREADABLE):
        for raw in list_raw(api, "/api/v1/pods", select=only_this).items:
            if (raw["metadata"]["namespace"], raw["metadata"]["name"]) == (pod.namespace, pod.name):
                return read_flags(raw, program, switches=_SCHEDULER_SWITCHES)
    return Flags()


def _signs_of_nodes(api: KubeApi, cluster: Cluster) -> Iterator[str]:
    yield from {f"{key}={value}" for node in cluster.nodes.values() for key, value in node.labels.items()}
    with suppress(*UNREADABLE):  # decoded nodes keep only the annotations that Bayplan acts on
        first = api.request("GET", "/api/v1/nodes", query={"limit": "1"}).body["items"][0]
        yield f"osImage={text_at(first, 'status', 'nodeInfo', 'osImage')}"
        yield from (f"{key}={value}" for key, value in first["metadata"]["annotations"].items())
