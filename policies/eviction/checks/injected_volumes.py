"""Tells the emptyDir volumes that admission added to a pod from those that its author wrote."""

from policies.eviction.checks.workload import REVISION_LABEL
from policies.values.cluster import Cluster
from policies.values.pods import Pod
from policies.values.workload_kinds import traits_of


def injected_empty_dirs(pod: Pod, cluster: Cluster) -> tuple[str, ...]:
    """Name the pod's emptyDirs that its template lacks; none unless the pod is known to come from that template.

    Only a revision's hash shows that. A standalone ReplicaSet has none, and may have been edited or adopted the pod.
    """
    template = None if pod.owner is None else cluster.templates.get(pod.owner.uid)
    if template is None or template.edited or template.empty_dirs is None:
        return ()
    kind = traits_of(cluster.workload_of.get(pod.uid))
    label = REVISION_LABEL if kind.ordered else kind.hash_label
    if label not in pod.labels or pod.labels[label] != template.labels.get(label):
        return ()
    return tuple(
        volume.name for volume in pod.node_volumes if not volume.host_path and volume.name not in template.empty_dirs
    )
