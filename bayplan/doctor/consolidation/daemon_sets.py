"""Names the DaemonSets that a closed node upsets. They tolerate a cordon by themselves, but not Bayplan's taint."""

from collections.abc import Iterator
from typing import Final

from bayplan.autoscalers.advice import closable_nodes
from bayplan.doctor.consolidation.observing import about_consolidation
from bayplan.findings import Finding, warning
from bayplan.installation.reader import InstallationReader
from policies.feasibility.node_filters import node_affinity_mask, tolerated
from policies.feasibility.occupancy import Occupancy
from policies.values.cluster import CLOSED_TAINT, Node, Taint
from policies.values.index import ClusterIndex
from policies.values.pods import live_pods
from policies.values.taints import belongs_to_drain
from policies.values.workload_kinds import DAEMON_SET, traits_of
from sources.kube.decode.fields import pod_constraints
from sources.kube.listing import list_raw

_TOLERATION: Final = f"{{key: {CLOSED_TAINT.key}, operator: Exists, effect: {CLOSED_TAINT.effect}}}"


@about_consolidation
def check_tolerations(installation: InstallationReader) -> Iterator[Finding]:
    """Report the DaemonSets that run on nodes which may be closed, and do not tolerate that."""
    if names := sorted(_find_intolerant(installation)):
        yield warning(
            f"DaemonSets do not tolerate the taint of a closed node: {', '.join(names)}\n"
            "an update deletes their pod there and starts none, even while workloads still run on the node\n"
            "the pod counts as misscheduled, so after 15 minutes kube-prometheus-stack fires "
            "KubeDaemonSetMisScheduled and KubeDaemonSetRolloutStuck",
            f"add to spec.template.spec.tolerations of each:\n- {_TOLERATION}",
        )


def _find_intolerant(installation: InstallationReader) -> Iterator[str]:
    """Go by the templates, as the controller does: a toleration that admission adds to the pods does not help."""
    cluster = installation.cluster()
    nodes = {node.name: node for node in closable_nodes(installation)}
    occupancy = Occupancy(ClusterIndex(cluster, ()))
    agents = (pod for pod in live_pods(cluster.pods.values()) if traits_of(pod.owner) is DAEMON_SET)
    running = {(pod.namespace, pod.owner.name) for pod in agents if pod.owner and pod.node in nodes}
    for raw in list_raw(installation.api, DAEMON_SET.path()).items:
        namespace = raw["metadata"]["namespace"]
        name = raw["metadata"]["name"]
        wants = pod_constraints(raw["spec"]["template"]["spec"], namespace=namespace, labels={})
        if tolerated((CLOSED_TAINT,), wants.tolerations):
            continue
        mask = node_affinity_mask(wants, occupancy)
        selected = (node for node in nodes.values() if mask[occupancy.rows.row[node.name]])
        if (namespace, name) in running or any(
            tolerated(_lasting_taints(node), wants.tolerations) for node in selected
        ):
            yield f"{namespace}/{name}"


def _lasting_taints(node: Node) -> tuple[Taint, ...]:
    return tuple(taint for taint in node.taints if not belongs_to_drain(taint.key))
