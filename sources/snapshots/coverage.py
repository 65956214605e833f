"""Tell whether saved objects hold all of a cluster's pods.

kubectl's output does not say what was asked for, and a node whose pods were left out looks free. So each function here
looks for one sign of missing pods. Kinds are listed one after another, so a few pods may have come or gone in between.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Final

from policies.values.cluster import Cluster, Node
from policies.values.formatting import name_some
from policies.values.workload_kinds import DAEMON_SET, DEPLOYMENT, REPLICA_SET, STATEFUL_SET, traits_of
from sources.snapshots.kubectl import ERRORS, POD_LISTS, ObjectsByKind, Raw, field_at, text_at

KUBECTL_GET: Final = "kubectl get nodes,ns,pods,deploy,rs,sts,ds,jobs,svc,pdb,pvc,pv,sc -A -o json"
# Two commands, because kubectl prints nothing if one kind is unknown, as these are without metrics-server.
SAVE_CLUSTER: Final = f"{KUBECTL_GET} > cluster.json; kubectl get nodemetrics,podmetrics -A -o json >> cluster.json"
# Every namespace has a ServiceAccount, so this output is known to be whole even if only one namespace has pods.
_WITH_PROOF: Final = SAVE_CLUSTER.replace(" -A", ",sa -A", 1)
_SAVE: Final = "Save the whole cluster with"
_CONFIRM_OR_SAVE: Final = "Pass --whole if no pod is missing, or save the whole cluster with"
_SYSTEM: Final = "kube-system"
_PUBLIC: Final = "kube-public"
_LEASES: Final = "kube-node-lease"
_BEFORE_LEASES: Final = re.compile(r"v1\.(\d|1[0-3])\.")
_NO_MORE_PODS: Final = re.compile(r"\bpods is forbidden|\(get pods\)|^Unable to connect")
_POD_METRICS: Final = "PodMetrics.metrics.k8s.io"
_CHURN: Final = 0.02  # the share of pods that may come or go while the lists are saved
_METRICS_CHURN: Final = 0.2  # metrics outlive their pods, and are saved by another command
_MOST_NAMED: Final = 4
# The prefixes of labels that admission gives to pods of any workload, so that all pods may have them.
_FROM_NODE: Final = (
    "topology.kubernetes.io/",  # the API server copies these from the node, by default since 1.35
    "topology.k8s.io/",
    "failure-domain.beta.kubernetes.io/",
    "kubernetes.io/hostname",
)
_INJECTED: Final = (
    "eks.amazonaws.com/fargate-profile",
    "security.istio.io/",
    "service.istio.io/",
    "topology.istio.io/",
    "linkerd.io/",
)


@dataclass(frozen=True)
class _Saved:
    objects: ObjectsByKind
    cluster: Cluster
    with_pods: frozenset[str]  # namespaces
    listed: frozenset[str]  # the names of the Namespace objects

    def texts(self, kind: str, *path: str) -> set[str]:
        return {text_at(raw, *path) for raw in self.objects.get(kind, ())} - {""}

    def with_objects(self) -> set[str]:
        """Return the namespaces that have any object but metrics."""
        kinds = self.objects.keys() - {_POD_METRICS}
        return {name for kind in kinds for name in self.texts(kind, "metadata", "namespace")}

    @cached_property
    def bare_nodes(self) -> list[Node]:
        """The Ready nodes without a saved pod."""
        used = {pod.node for pod in self.cluster.pods.values()}
        return [node for node in self.cluster.nodes.values() if node.ready and node.name not in used]

    def is_written_by_hand(self) -> bool:
        """Return whether the nodes lack `nodeInfo`, which every API server returns. Such a file means what it says."""
        return {field_at(raw, "status", "nodeInfo") is None for raw in self.objects.get("Node", ())} == {True}


def why_partial(objects: ObjectsByKind, cluster: Cluster) -> str | None:
    """Say which namespaces' pods were saved, why others seem to be missing, and how to save them; or return None."""
    if not cluster.pods:
        return f"The files hold no pods. {_SAVE} `{SAVE_CLUSTER}`."
    listed = frozenset(text_at(raw, "metadata", "name") for raw in objects.get("Namespace", ()))
    saved = _Saved(objects, cluster, frozenset(pod.namespace for pod in cluster.pods.values()), listed)
    for sign in _SIGNS:
        if why := sign(saved):
            names = name_some(sorted(saved.with_pods), most=_MOST_NAMED)
            seen = f"the namespace{'s' if len(saved.with_pods) > 1 else ''} {names}"
            command = _WITH_PROOF if len(saved.with_pods) == 1 else SAVE_CLUSTER
            advice = _SAVE if sign is _broken_off else _CONFIRM_OR_SAVE  # the others are guesses
            return f"The files hold pods of {seen} only, and {why}. {advice} `{command}`."
    return None


def describe_lost(files: Sequence[str]) -> str:
    """Say that some files' objects are missing, and what to do."""
    return (
        f"The objects in {name_some(sorted(files))} are not known. "
        f"Pass --whole if there are none, or save the whole cluster with `{SAVE_CLUSTER}`."
    )


def _broken_off(saved: _Saved) -> str | None:
    if any(pod_list["isPage"] for pod_list in saved.objects.get(POD_LISTS, ())[-1:]):
        return "their list breaks off after a page"
    if any(map(_NO_MORE_PODS.search, saved.texts(ERRORS, "message"))):
        return "kubectl reported an error in place of others"
    return None


def _cut_in_log(saved: _Saved) -> str | None:
    lines = [pod_list["cutLogLine"] for pod_list in saved.objects.get(POD_LISTS, ()) if "cutLogLine" in pod_list]
    return f"end in the log that begins on line {lines[0]}, which other namespaces may have followed" if lines else None


def _too_few_lists(saved: _Saved) -> str | None:
    """Count the lists of pods. Dumps and bundles have one for each namespace that they cover, even for an empty one."""
    lists = [pod_list["namespaces"] for pod_list in saved.objects.get(POD_LISTS, ())]
    empty = sum(not namespaces for namespaces in lists)
    covered = len(saved.with_pods) + empty
    if covered == 1 or empty == len(lists) or any(len(namespaces) > 1 for namespaces in lists):
        return None
    if saved.listed:
        total = len(saved.listed)
        return f"cover {covered:,} of the cluster's {total:,} namespaces" if covered < total else None
    is_old = any(map(_BEFORE_LEASES.match, saved.texts("Node", "status", "nodeInfo", "kubeletVersion")))
    if empty < len(({_PUBLIC} if is_old else {_PUBLIC, _LEASES}) - saved.with_pods) or covered <= 2:  # noqa: PLR2004
        return "were saved without --all-namespaces"
    return None


def _chosen_namespaces(saved: _Saved) -> str | None:
    """Notice a must-gather or a support bundle of some namespaces, which has the Namespace objects of only those."""
    if saved.listed and _PUBLIC not in saved.listed and not saved.is_written_by_hand():
        return f"leave out other namespaces, such as {_PUBLIC}"
    return None


def _controllers_count_more(saved: _Saved) -> str | None:
    short = [(counted - found, name, ready and not found) for name, counted, ready, found in _counts(saved)]
    missing = sum(count for count, _, _ in short)
    if missing > max(1, _CHURN * len(saved.cluster.pods)) or any(wholly for _, _, wholly in short):
        return f"lack {missing:,} that controllers count, as in {max(short)[1]}"
    return None


def _counts(saved: _Saved) -> Iterator[tuple[str, int, bool, int]]:
    """Yield each workload that is short of pods: its name, its own count, whether any is Ready, and the pods found."""
    found: Counter[tuple[str, str, str]] = Counter()
    for pod in saved.cluster.pods.values():
        if pod.owner is not None:
            found[pod.owner.kind, pod.namespace, pod.owner.name] += 1
            if traits_of(pod.owner) is REPLICA_SET:
                ref = saved.cluster.workload_of.get(pod.uid)
                is_known = ref is not None and traits_of(ref) is DEPLOYMENT
                above = ref.name if ref and is_known else pod.owner.name.rpartition("-")[0]
                found[DEPLOYMENT.name, pod.namespace, above] += 1
    for kind, raw, counted, ready in _counting_controllers(saved):
        namespace = raw["metadata"]["namespace"]
        name = raw["metadata"]["name"]
        if counted > (present := found[kind, namespace, name]):
            yield f"{kind} {namespace}/{name}", counted, ready, present


def _counting_controllers(saved: _Saved) -> Iterator[tuple[str, Raw, int, bool]]:
    """Yield each saved controller that counts pods: its kind, itself, its count, and whether any is Ready."""
    # During a rollout, a Deployment's count is steadier than those of its ReplicaSets.
    replicated = DEPLOYMENT if saved.objects.get(f"{DEPLOYMENT.name}.apps") else REPLICA_SET
    for kind in (replicated, STATEFUL_SET, DAEMON_SET):
        fields = ("currentNumberScheduled", "numberReady") if kind.per_node else ("replicas", "readyReplicas")
        for raw in saved.objects.get(f"{kind.name}.apps", ()):
            counted, ready = (field_at(raw, "status", field) for field in fields)
            if isinstance(counted, int) and counted > 0 and not raw["metadata"].get("deletionTimestamp"):
                yield kind.name, raw, counted, bool(ready)


def _metrics_without_pods(saved: _Saved) -> str | None:
    measured = {
        f"{text_at(raw, 'metadata', 'namespace')}/{name}"
        for raw in saved.objects.get(_POD_METRICS, ())
        if (name := text_at(raw, "metadata", "name"))
    }
    missing = measured - set(map(str, saved.cluster.pods.values()))
    elsewhere = [key for key in missing if key.partition("/")[0] not in saved.with_pods]
    if len(missing) > max(1, _METRICS_CHURN * len(measured)) or len(elsewhere) > max(1, _CHURN * len(measured)):
        return f"lack {len(missing):,} that the saved metrics name, such as {min(elsewhere or missing)}"
    return None


def _volumes_without_claims(saved: _Saved) -> str | None:
    if not saved.cluster.claims:  # they were not asked for
        return None
    bound = (raw for raw in saved.objects.get("PersistentVolume", ()) if text_at(raw, "status", "phase") == "Bound")
    unseen = {text_at(raw, "spec", "claimRef", "namespace") for raw in bound} - {"", *saved.with_objects()}
    return f"nothing of {name_some(sorted(unseen))}, where volumes are bound" if unseen else None


def _one_namespace(saved: _Saved) -> str | None:
    if len(saved.with_pods) > 1 or saved.listed == saved.with_pods or len(saved.with_objects()) > 1:
        return None
    if saved.is_written_by_hand() and not saved.listed and _SYSTEM not in saved.with_pods:
        return None
    lists = [pod_list["namespaces"] for pod_list in saved.objects.get(POD_LISTS, ())]
    return None if lists.count([]) > 1 else "seem to have been saved without -A"


def _no_system_pods(saved: _Saved) -> str | None:
    if _SYSTEM in saved.with_pods or saved.is_written_by_hand():
        return None
    # OpenShift has namespaces of its own for system pods, and EKS Auto Mode runs them outside of Kubernetes.
    is_auto = "auto" in saved.texts("Node", "metadata", "labels", "eks.amazonaws.com/compute-type")
    if (
        is_auto
        or "openshift-dns" in saved.with_pods
        or _SYSTEM in saved.texts("ServiceAccount", "metadata", "namespace")
    ):
        return None
    return "lack the cluster's own pods, such as those for DNS"


def _selected(saved: _Saved) -> str | None:
    """Look for the traces of a selector. Where controllers were saved, their counts are the better evidence."""
    pods = saved.cluster.pods.values()
    if not saved.objects.get(f"{DAEMON_SET.name}.apps") and any(traits_of(pod.owner).per_node for pod in pods):
        bare = len(saved.bare_nodes)
        ready = sum(node.ready for node in saved.cluster.nodes.values())
        if bare and 2 * bare >= ready:
            return f"not even a DaemonSet's pod on {bare:,} of {ready:,} Ready nodes"
    if len(saved.with_pods) > 1 and not saved.is_written_by_hand():
        for key, value in next(iter(pods)).labels.items():
            if all(pod.labels.get(key) == value for pod in pods) and _may_be_selector(saved, key, value):
                return f"seem to have been selected by the label {key}={value}"
    return None


def _may_be_selector(saved: _Saved, key: str, value: str) -> bool:
    """Return whether a label that all saved pods have may be why they were saved."""
    # A controller without the label was not selected by it. If pods had been, the counts would have shown it.
    unlabelled = any(field_at(raw, "metadata", "labels", key) != value for _, raw, _, _ in _counting_controllers(saved))
    if unlabelled and _has_all_counts(saved):
        return False
    if key.startswith(_FROM_NODE):  # only if there are nodes, as in another zone, whose pods would have another value
        return any(node.labels.get(key, value) != value for node in saved.bare_nodes)
    return bool(saved.bare_nodes) or not key.startswith(_INJECTED)


def _has_all_counts(saved: _Saved) -> bool:
    """Return whether controllers were saved of each kind and namespace that the pods' owners have."""
    counted = {
        (REPLICA_SET.name if kind == DEPLOYMENT.name else kind, raw["metadata"]["namespace"])
        for kind, raw, _, _ in _counting_controllers(saved)
    }
    owners = {(pod.owner.kind, pod.namespace) for pod in saved.cluster.pods.values() if pod.owner}
    counted_kinds = {REPLICA_SET.name, STATEFUL_SET.name, DAEMON_SET.name}
    return all(owner in counted for owner in owners if owner[0] in counted_kinds)


_SIGNS: Final = (
    _broken_off,
    _cut_in_log,
    _too_few_lists,
    _chosen_namespaces,
    _controllers_count_more,
    _metrics_without_pods,
    _volumes_without_claims,
    _one_namespace,
    _no_system_pods,
    _selected,
)
