"""Finds the pods whose latency series may hold another pod's requests.

A sample counts only if it belongs to exactly one pod. Collectors, proxies and shared stores all put one pod's name
on requests that another pod has answered.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from policies.objectives.latency_objectives import WorkloadObjective, WorkloadObjectives
from policies.values.pods import Pod
from sources.prometheus.columns import labels_in
from sources.prometheus.responses import Series
from sources.signals.grids import Labels, without_port
from sources.signals.objectives.latency_queries import (
    ANY_CLUSTER_LABELS,
    POD_NAME_LABELS,
    SCRAPED_POD_LABELS,
    SHARED_TARGET,
    TARGET_LABELS,
    TARGET_MARK,
    PodMetric,
)

# The labels of a pod from which Istio and the OpenTelemetry Operator take the name of its service.
_SERVICE_NAME_LABELS: Final = (
    "app",
    "app.kubernetes.io/name",
    "app.kubernetes.io/instance",
    "service.istio.io/workload-name",
)
_HAS_COLLECTOR_SIDECAR: Final = "sidecar.opentelemetry.io/injected"
_ADDRESS: Final = re.compile(r".+:\d+")
_CLUSTER_LABELS: Final = (*ANY_CLUSTER_LABELS, "destination_cluster")
# A pod's only series can be another's only if it has one of these.
_SIGNS_OF_OTHERS: Final = (*POD_NAME_LABELS, "exported_job", "destination_workload", TARGET_MARK)
_SET_INSTANCE_ID: Final = "give each pod its own resource attribute service.instance.id"


class Doubt(NamedTuple):
    """Why a pod's series may not be its own, and the last moment at which that was so."""

    reason: str
    until: float


class _Ownership(NamedTuple):
    """`sample_times` are the series that tell when each pod was sampled. `doubts` are by `namespace/name`."""

    sample_times: Sequence[Series]
    doubts: Mapping[str, Doubt]


def check_owners(answer: Sequence[Series], histogram: PodMetric, objectives: WorkloadObjectives) -> _Ownership:
    """Judge the answer to `PodMetric.sampled_at`."""
    all_labels = labels_in(answer)
    label_names = set[str]().union(*all_labels) - set(histogram.labels)
    namespace_label, pod_label = histogram.labels
    pod_names = [f"{labels.get(namespace_label)}/{labels.get(pod_label)}" for labels in all_labels]
    has_one_series_each = len(set(pod_names)) == len(pod_names)
    if has_one_series_each and not histogram.joined and label_names.isdisjoint(_SIGNS_OF_OTHERS):
        return _Ownership(answer, {})
    positions = defaultdict[str, list[int]](list)
    for position, name in enumerate(pod_names):
        positions[name].append(position)
    doubts = {}
    for workload_name, workload in objectives.items():
        all_are_seen = _all_are_seen(workload, positions)
        for name, pod in workload.pods.items():
            own = positions.get(name, [])
            origins = _Origins(pod, workload_name, histogram, [all_labels[position] for position in own])
            if own and (reason := next(origins.doubts(all_replicas_are_seen=all_are_seen), None)):
                doubts[name] = Doubt(reason, _end_of_doubt([answer[position] for position in own]))
    if has_one_series_each and TARGET_MARK not in label_names:
        return _Ownership(answer, doubts)
    sample_times = [series for series in answer if TARGET_MARK not in series.labels and len(series.values)]
    # Of a pod's several series, the last one counts.
    return _Ownership(sorted(sample_times, key=lambda series: series.values[-1]), doubts)


def _all_are_seen(workload: WorkloadObjective, seen: Mapping[str, object]) -> bool:
    return all(name in seen for name, pod in workload.pods.items() if pod.ready and not pod.terminating)


def _end_of_doubt(series_of_pod: Sequence[Series]) -> float:
    """An address that a pod has inherited stops being shared. Other doubts last as long as the series."""
    shared = [series for series in series_of_pod if series.labels.get(TARGET_MARK) == SHARED_TARGET]
    return max((float(series.times[-1]) for series in shared or series_of_pod if len(series.times)), default=0.0)


class _Origins:
    """The labels of the series that name one pod."""

    def __init__(self, pod: Pod, workload: str, histogram: PodMetric, all_labels: Sequence[Labels]) -> None:
        self._pod = pod
        self._workload = workload.partition("/")[2]
        self._histogram = histogram
        self._series = [labels for labels in all_labels if TARGET_MARK not in labels]
        self._targets = [labels for labels in all_labels if TARGET_MARK in labels and "service.name" not in labels]

    def doubts(self, *, all_replicas_are_seen: bool) -> Iterator[str]:
        """Yield the reasons not to use these series."""
        family = self._histogram.family
        if self._histogram.joined:
            if any(target[TARGET_MARK] == SHARED_TARGET for target in self._targets):
                yield f"several pods send {family} with the same job and instance: {_SET_INSTANCE_ID}"
            # A collector publishes one `target_info` for all pods without an id, and names just one of them in it.
            if not all_replicas_are_seen and not all(map(self._has_instance_id, self._series)):
                yield f"its pods send {family} without an instance, so their requests are mixed: {_SET_INSTANCE_ID}"
        if label := self._differing_cluster_label():
            yield (
                f"{family} has series for pods of the same name in several clusters: "
                f"match the label {label} in signals.prometheus.selector"
            )
        if label := next(self._labels_of_others(), None):
            yield (
                f"its pods' series of {family} hold the requests of others, as their label {label} shows; "
                "if a collector runs as a sidecar, set the resource attributes k8s.namespace.name and k8s.pod.name"
            )

    def _has_instance_id(self, labels: Labels) -> bool:
        scraped_pod = labels.get("pod")
        if scraped_pod == self._pod.name:
            return True
        if "exported_job" in labels:
            return "exported_instance" in labels
        # With `honor_labels`, a series that lacks an instance gets the collector's address.
        instance = labels.get("instance", "")
        return bool(instance) and not (scraped_pod and _ADDRESS.fullmatch(instance))

    def _differing_cluster_label(self) -> str | None:
        """An absent label is no difference: one scraper may set it and another not."""
        all_labels = [*self._series, *self._targets]
        if len(all_labels) <= 1:
            return None
        for label in _CLUSTER_LABELS:
            if len({labels[label].lower() for labels in all_labels if label in labels}) > 1:
                return label
        return None

    def _labels_of_others(self) -> Iterator[str]:
        """Yield each label which shows that the pod only passes on a series."""
        senders = defaultdict[str, set[str]](set)  # by label
        for labels in self._series:
            # A waypoint reports the requests of the workloads behind it.
            served = labels.get("destination_workload", "unknown")
            if served != "unknown" and not self._is_own_service(served):
                yield "destination_workload"
            targets = [target for target in self._targets if _target_of(target) == _target_of(labels)]
            named = [found for source in (labels, *targets) if (found := self._better_pod_label(source))]
            yield from (label for label, pod in named if pod != self._pod.name)
            if named or self._histogram.labels[1] not in SCRAPED_POD_LABELS:
                continue
            prefix = "exported_" if "exported_job" in labels else ""
            instance = labels.get(f"{prefix}instance", "")
            was_scraped = bool(_ADDRESS.fullmatch(instance))
            is_plain_scrape = was_scraped and not prefix and not targets
            if is_plain_scrape or self._is_own_sender(labels.get(f"{prefix}job", ""), instance):
                continue
            # If a collector has scraped the series, it may have named the pod itself. Then there is just one sender.
            if targets or (prefix and not was_scraped):
                yield f"{prefix}job"
            elif instance:
                senders[f"{prefix}instance"].add(without_port(instance))
        yield from (label for label, instances in senders.items() if len(instances) > 1)

    def _better_pod_label(self, labels: Labels) -> tuple[str, str] | None:
        """Return the first label that names a pod, with its value, if it outranks the histogram's own label."""
        own_label = self._histogram.labels[1]
        better = POD_NAME_LABELS[: POD_NAME_LABELS.index(own_label)] if own_label in POD_NAME_LABELS else ()
        return next(((label, labels[label]) for label in better if label in labels), None)

    def _is_own_sender(self, job: str, instance: str) -> bool:
        """Return whether a series comes from the pod itself, as it does through a collector that is a sidecar.

        OpenTelemetry's job reads `namespace/service`, and its Operator's instance `namespace.pod.container`.
        """
        if _HAS_COLLECTOR_SIDECAR in self._pod.labels or self._pod.name in instance.split("."):
            return True
        return self._is_own_service(job.rpartition("/")[2])

    def _is_own_service(self, name: str) -> bool:
        pod = self._pod
        if name in {self._workload, pod.name}:
            return True
        # A ReplicaSet, or the Job of a CronJob, adds a suffix to the name of its own owner.
        if pod.owner is not None and name in {pod.owner.name, pod.owner.name.rpartition("-")[0]}:
            return True
        return any(pod.labels.get(label) == name for label in _SERVICE_NAME_LABELS)


def _target_of(labels: Labels) -> list[str | None]:
    return [labels.get(label) for label in TARGET_LABELS]
