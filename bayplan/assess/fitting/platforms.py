"""The layouts, and the platforms that refuse one or need a step before Helm."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import Final

from bayplan.assess.fitting.control_plane import ControlPlane, find_control_plane
from bayplan.assess.fitting.distribution import ChartValue, is_openshift, is_talos, minor_of
from bayplan.gathering.surroundings import namespace_labels
from bayplan.options import DEFAULT_NAMESPACE
from policies.scope import is_fargate
from policies.values.cluster import Cluster
from policies.values.formatting import format_count
from sources.kube.api import KubeApi

_AKS_WEBHOOKS_SINCE: Final = 36
_OF_AKS: Final = (
    *("aks-", "azappconfig-system", "acstor", "app-routing-system", "calico-system", "dapr-system"),
    *("azure-extensions-usage-system", "azureml", "azuresecuritylinuxagent"),
    *("dataprotection-microsoft", "flux-system", "gatekeeper-system", "sc-system", "tigera-system"),
)
_FARGATE_PORTS: Final = {"drains": 10270, "steering": 10272}  # the kubelet has 10250 on the pod's address
NEEDS_A_KUBELET: Final = "no pod can run beside it: see docs/setup/platforms.md#k3s-rke2-talos-and-others"


class Layout(StrEnum):
    """The layouts that are advised. `service` takes a ClusterIP and certificates, so it is left to the guide."""

    WEBHOOK = "webhook"
    BASE = "base"
    HOST = "control-plane-host"
    ALONE = "descheduler"

    @property
    def has_extender(self) -> bool:
        """Whether a scheduler calls the extender."""
        return self in {Layout.BASE, Layout.HOST}


@dataclass(frozen=True, slots=True, kw_only=True)
class Platform:
    """How a platform differs from plain Kubernetes.

    A `refused` layout gets no command, and a `discouraged` one only on request; both say why. `values` are for the
    chart, and `first` is what the user must see to before. `own_namespaces` are prefixes, and get no label.
    """

    refused: Mapping[Layout, str] = field(default_factory=dict)
    discouraged: Mapping[Layout, str] = field(default_factory=dict)
    values: Sequence[ChartValue] = ()
    first: Sequence[str] = ()
    warnings: Sequence[str] = ()
    own_namespaces: Sequence[str] = ()
    enforces_pod_security: bool = False
    control_plane: ControlPlane = field(default_factory=ControlPlane)

    def against(self, layout: Layout) -> str | None:
        """Return why a layout is not advised, if it is not."""
        return self.refused.get(layout) or self.discouraged.get(layout)


def find_platform(api: KubeApi, cluster: Cluster, version: str, *, namespace: str) -> Platform:
    """Recognise a platform by its nodes and its control plane. `namespace` is where Bayplan would be installed."""
    platform = _by_nodes(api, cluster, version)
    control_plane = find_control_plane(api, cluster, version)
    distribution = control_plane.distribution
    level = namespace_labels(api, namespace).get("pod-security.kubernetes.io/enforce", "privileged")
    refused = {}
    # These distributions label their hosts. Nodes that were only inferred from pods have no labels at all.
    if distribution and not control_plane.hosts and any(node.labels for node in cluster.nodes.values()):
        refused[Layout.HOST] = f"{distribution.name} runs kube-scheduler on no node here, so {NEEDS_A_KUBELET}"
    against_host = {}
    if distribution is not None:
        against_host[Layout.HOST] = f"{distribution.name} manages kube-scheduler, and undoes edits of its flags"
    elif level != "privileged":
        against_host[Layout.HOST] = f"Pod Security is {level} in {namespace}, and refuses the host's network"
    # The API server's default level cannot be read. RKE2's CIS profile, for example, makes it `restricted`.
    may_have_default = control_plane.configures_admission or (distribution is not None and distribution.name == "RKE2")
    return replace(
        platform,
        refused={**refused, **platform.refused},
        discouraged={**against_host, **platform.discouraged},
        enforces_pod_security=platform.enforces_pod_security or may_have_default or level != "privileged",
        control_plane=control_plane,
    )


def _by_nodes(api: KubeApi, cluster: Cluster, version: str) -> Platform:
    if any(name.startswith("aks-hostedpool-") for name in cluster.nodes):
        return _aks_automatic(version)
    if on_fargate := sum(map(is_fargate, cluster.nodes.values())):
        return _only_fargate() if on_fargate == len(cluster.nodes) else _partly_fargate(on_fargate)
    if is_openshift(cluster):
        why = "OpenShift reverts changes to its kube-scheduler, and its restricted SCC refuses the host's network"
        return Platform(discouraged={Layout.HOST: why})
    if is_talos(api, cluster):
        why = "on Talos, the extender needs a privileged namespace and a change of the machine configuration"
        return Platform(discouraged={Layout.HOST: why}, enforces_pod_security=True)
    return Platform()


def _aks_automatic(version: str) -> Platform:
    refused = {
        Layout.BASE: "AKS Automatic refuses other schedulers, and their RoleBinding in kube-system",
        Layout.HOST: "AKS Automatic manages the scheduler, and refuses the host's network",
    }
    if (minor_of(version) or 0) < _AKS_WEBHOOKS_SINCE:
        refused[Layout.WEBHOOK] = f"AKS Automatic refuses mutating webhooks before Kubernetes 1.{_AKS_WEBHOOKS_SINCE}"
    return Platform(
        refused=refused,
        first=[f"Helm's hooks have no probes: add {DEFAULT_NAMESPACE} to `az aks safeguards update --excluded-ns`"],
        warnings=["AKS Automatic restricts edits of nodes, so leave emptying them to its autoscaler"],
        own_namespaces=_OF_AKS,
    )


def _only_fargate() -> Platform:
    why = "on Fargate, only Amazon's scheduler can place a pod"
    return Platform(
        refused={Layout.BASE: why, Layout.HOST: why},
        discouraged={Layout.WEBHOOK: "on Fargate each pod has a node of its own, so no pod moves there"},
        values=[
            ChartValue((webhook, "port"), port, "on Fargate, the kubelet has the default port")
            for webhook, port in _FARGATE_PORTS.items()
        ],
        first=[
            "Bayplan's pods stay Pending unless a Fargate profile selects their namespace:",
            f"eksctl create fargateprofile --cluster CLUSTER --name bayplan --namespace {DEFAULT_NAMESPACE}",
        ],
    )


def _partly_fargate(nodes: int) -> Platform:
    """Keep the default port, since the security groups of other nodes may open no other."""
    ports = " and ".join(f"`{webhook}: {{port: {port}}}`" for webhook, port in _FARGATE_PORTS.items())
    return Platform(
        warnings=[
            f"no pod moves from or to Fargate ({format_count(nodes, 'node')})",
            f"if a Fargate profile selects {DEFAULT_NAMESPACE}, add {ports} to the values",
        ]
    )
