"""The recorded cluster at each step of a replay, and manifests for its objects other than pods."""

from collections import defaultdict, deque
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from policies.eviction.checks.workers import why_no_service
from policies.scope import SYSTEM_PRIORITY
from policies.values.cluster import Cluster, Pdb, Workload, WorkloadRef
from policies.values.gateways import GATEWAYS
from policies.values.jobs import JobPhase, JobState, OnEviction
from policies.values.pods import CHECKPOINTS, Owner, Phase, Pod
from policies.values.services import Service
from policies.values.surges import TEMPLATE_HASH, Strategy
from policies.values.templates import PodTemplate
from policies.values.workload_kinds import HASH_LABELS, traits_of
from simulator.kube.encoding import (
    encode_node,
    encode_node_storage,
    encode_owner,
    encode_pod_group,
    encode_selector,
    encode_service,
    encode_storage,
    encode_template,
    manifest,
)
from simulator.kube.objects import Raw, kind_named
from sources.recordings.format import apply_change
from sources.recordings.reading import Recording

# The simulated API server has no CRDs, so this kind stands in for every owner that is read through its scale.
SCALABLE_KIND: Final = kind_named("clonesets")


def recorded_states(recording: Recording) -> Iterator[Cluster]:
    """Yield the cluster at each step of a replay. If nothing has changed, the same object is yielded again."""
    snapshot = recording.snapshot
    changes = deque(recording.changes)
    step = recording.header.step
    state = present = _with_replica_set_names(snapshot.cluster)
    for at in recording.times[recording.times >= recording.start].tolist():
        if at + step <= present.now:
            earlier = _rewound(present, at)
            state = state if (earlier.nodes, earlier.pods) == (state.nodes, state.pods) else earlier
        elif snapshot is recording.snapshot:
            state = present
        while changes and changes[0].at < at + step:
            snapshot = apply_change(snapshot, changes.popleft())
            state = _with_replica_set_names(snapshot.cluster)
        yield state


def _with_replica_set_names(cluster: Cluster) -> Cluster:
    """Restore ReplicaSet names of the form `<deployment>-<hash>`.

    The extender relies on this form, which is lost if the names in a recording were masked.
    """
    pods = dict(cluster.pods)
    for uid, pod in cluster.pods.items():
        ref = cluster.workload_of.get(uid)
        suffix = pod.labels.get(TEMPLATE_HASH)
        if (
            ref
            and traits_of(ref).hash_label == TEMPLATE_HASH
            and suffix
            and pod.owner
            and not pod.owner.name.endswith(suffix)
        ):
            pods[uid] = replace(pod, owner=replace(pod.owner, name=f"{ref.name}-{suffix}"))
    return replace(cluster, pods=pods)


def _rewound(cluster: Cluster, at: float) -> Cluster:
    """Reconstruct the cluster at an earlier time from the timestamps of its nodes and pods."""
    nodes = {
        name: replace(node, ready=False, ready_since=None) if (node.ready_since or 0.0) > at else node
        for name, node in cluster.nodes.items()
        if node.created_at <= at
    }
    pods = []
    for pod in cluster.pods.values():
        if (pod.bound_at or pod.created_at) > at:
            pods += [_placeholder(pod)] if pod.node in nodes else []
        elif (pod.ready_since or 0.0) > at:
            pods.append(replace(pod, ready=False, ready_since=None, terminating=False))
        else:
            pods.append(replace(pod, terminating=False) if pod.terminating else pod)
    return replace(cluster, nodes=nodes, pods={pod.uid: pod for pod in pods})


def _placeholder(pod: Pod) -> Pod:
    """Return an immovable placeholder pod that reserves capacity for a pod that is created later.

    The capacity may not have been free until then: a pod that is missing from the recording may have used it.
    """
    return Pod(
        namespace="kube-system",
        name=f"placeholder-{pod.uid}",
        uid=f"placeholder-{pod.uid}",
        node=pod.node,
        phase=Phase.RUNNING,
        static=True,
        priority=SYSTEM_PRIORITY,
        requests=pod.requests,
    )


def supporting_objects(cluster: Cluster) -> Iterator[Raw]:
    """Yield manifests for all objects except pods and PDBs."""
    for name, labels in cluster.namespace_labels.items():
        annotations = dict(cluster.namespace_annotations.get(name, {}))
        yield manifest("namespaces", name=name, labels=dict(labels), annotations=annotations)
    services = _assumed_services(cluster) if cluster.services is None else cluster.services.values()
    yield from map(encode_service, services)
    yield from (encode_node(node, now=node.created_at) for node in cluster.nodes.values())
    yield from encode_storage(cluster)
    yield from map(encode_pod_group, cluster.groups.values())
    for index, resource in enumerate(sorted(cluster.dra_resources)):
        yield manifest("deviceclasses", name=f"class-{index}") | {"spec": {"extendedResourceName": resource}}
    templates = _complete_templates(cluster)
    for workload in cluster.workloads.values():
        if workload.uid or traits_of(workload.ref).watched:
            yield _with_template(_workload(workload), templates.get(workload.uid))
    controlled: dict[tuple[Owner, WorkloadRef], list[Pod]] = defaultdict(list)
    for uid, pod in cluster.pods.items():
        ref = cluster.workload_of.get(uid)
        if ref is not None and pod.owner is not None and pod.owner.kind != ref.kind:
            controlled[pod.owner, ref].append(pod)
    for (owner, ref), pods in controlled.items():
        controller = _controller(owner, cluster.workloads.get(ref, Workload(ref=ref)), pods)
        yield _with_template(controller, templates.get(owner.uid))


def _assumed_services(cluster: Cluster) -> Iterator[Service]:
    """Yield a Service for each controller whose pods are taken to have one, in a recording that has no Services."""
    for owner, pod in {pod.owner: pod for pod in cluster.pods.values()}.items():
        if owner is not None and not why_no_service(pod, cluster):
            labels = cluster.templates[owner.uid].labels.items()
            selector = tuple(sorted(label for label in labels if label[0] not in HASH_LABELS))
            yield Service(namespace=pod.namespace, name=owner.name, selector=selector)


def _complete_templates(cluster: Cluster) -> dict[str, PodTemplate]:
    """Give the templates of an older recording their pods' emptyDirs, which would otherwise pass for injected."""
    names: dict[str, set[str]] = defaultdict(set)
    for pod in cluster.pods.values():
        if pod.node_volumes and pod.owner is not None:
            names[pod.owner.uid].update(volume.name for volume in pod.node_volumes if not volume.host_path)
    return {
        uid: replace(template, empty_dirs=tuple(sorted(names[uid]))) if template.empty_dirs is None else template
        for uid, template in cluster.templates.items()
    }


def _with_template(controller: Raw, template: PodTemplate | None) -> Raw:
    if template is None:
        return controller
    controller["spec"]["template"] = encode_template(template)
    if template.selector is not None:
        controller["spec"]["selector"] = encode_selector(template.selector)
    if template.edited:
        controller["metadata"]["generation"] += 1
        controller["status"]["observedGeneration"] += 1
    if template.job is not None:
        _add_job_state(controller, template.job)
    return controller


def _add_job_state(raw: Raw, job: JobState) -> None:
    rule = {"action": str(job.on_eviction), "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}
    spec = {
        "parallelism": job.wanted,
        "suspend": job.phase is JobPhase.ENDING,
        "managedBy": "example.invalid/other" if job.phase is JobPhase.DELEGATED else None,
        "podFailurePolicy": None if job.on_eviction is OnEviction.COUNT else {"rules": [rule]},
        "podReplacementPolicy": "Failed" if job.awaits_exit else None,
        "backoffLimit": job.backoff_limit,
        "backoffLimitPerIndex": job.backoff_limit_per_index,
        "activeDeadlineSeconds": 86400 if job.has_deadline else None,
    }
    raw["spec"] |= {name: value for name, value in spec.items() if value is not None}
    raw["status"] |= {"active": job.wanted, "failed": job.failed, "terminating": job.terminating}
    raw["status"]["succeeded"] = int(job.phase is JobPhase.DRAINING)
    if job.checkpoints:
        raw["metadata"]["annotations"][CHECKPOINTS] = "true"
    if job.has_peers:
        raw["spec"]["completionMode"] = "Indexed"
        raw["spec"]["template"]["spec"]["subdomain"] = job.name


def _workload(workload: Workload) -> Raw:
    """Encode a workload. If a rollout is in progress, its status lags behind its spec."""
    ref = workload.ref
    wanted = workload.wanted or 0
    rolling = workload.rollout is not None
    plural = traits_of(ref).resource if traits_of(ref).watched or workload.strategy else SCALABLE_KIND.plural
    generation = max(1, workload.strategy.generation) if workload.strategy else 1
    meta = {"uid": workload.uid, "generation": generation + rolling, "annotations": dict(workload.annotations)}
    if gateway := GATEWAYS.get(workload.gateway):
        meta["labels"] = {gateway.label: next(iter(gateway.values), "")}
    status = {
        "observedGeneration": generation,
        "replicas": wanted + rolling,
        "updatedReplicas": wanted,
        "updateRevision": workload.update_revision,
    }
    head = manifest(plural, namespace=ref.namespace, name=ref.name, **meta)
    spec: Raw = {"replicas": wanted} | _strategy(workload.strategy)
    if workload.node_storage:
        spec["template"] = encode_node_storage(workload.node_storage)
    return head | {"spec": spec, "status": status}


def _strategy(strategy: Strategy | None) -> Raw:
    if strategy is None:
        return {}
    rolling = {"maxSurge": strategy.max_surge, "maxUnavailable": strategy.max_unavailable}
    how = {"type": "Recreate"} if strategy.recreate else {"rollingUpdate": rolling}
    return {"strategy": how, "paused": strategy.paused, "minReadySeconds": int(strategy.min_ready_seconds)}


def _controller(owner: Owner, workload: Workload, pods: Sequence[Pod]) -> Raw:
    """Return the ReplicaSet or Job that links a workload to its pods. Recordings do not include these objects."""
    ref = WorkloadRef(owner.kind, workload.ref.namespace, owner.name)
    wanted = sum(not pod.terminating for pod in pods)
    raw = _workload(Workload(ref=ref, uid=owner.uid, wanted=wanted, rollout=workload.rollout))
    raw["metadata"]["ownerReferences"] = [encode_owner(Owner(workload.ref.kind, workload.ref.name, workload.uid))]
    if TEMPLATE_HASH in pods[0].labels:  # for kube-scheduler's default spreading
        raw["spec"]["selector"] = {"matchLabels": {TEMPLATE_HASH: pods[0].labels[TEMPLATE_HASH]}}
    return raw


def pdb_object(pdb: Pdb) -> Raw:
    """Return a PDB that allows the recorded number of disruptions, or 0 if that number is unknown."""
    spec: Raw = {
        "minAvailable": max(pdb.desired_healthy, pdb.healthy - (pdb.disruptions_allowed or 0)),
        "selector": None if pdb.selector is None else encode_selector(pdb.selector),
        "unhealthyPodEvictionPolicy": "AlwaysAllow" if pdb.always_allows_unhealthy else "IfHealthyBudget",
    }
    if pdb.disruptions_allowed is None or pdb.never_allows:
        spec["minAvailable"] = "100%"
    return manifest("poddisruptionbudgets", namespace=pdb.namespace, name=pdb.name) | {"spec": spec}
