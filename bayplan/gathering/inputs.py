"""What an assessment needs, and how it is read from saved files."""

from collections.abc import Mapping, Sequence
from contextlib import ExitStack, closing
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Final, Literal

from bayplan.cluster.policy_choice import ChosenPolicy, Origin
from bayplan.exits import BadSnapshot
from bayplan.gathering.overload import Overload
from bayplan.gathering.surroundings import Surroundings
from bayplan.terminal import progress
from policies.explain.higher_request import HigherRequest
from policies.model.policy import Policy, with_prometheus
from policies.model.signals import Prometheus
from policies.values.cluster import Cluster
from policies.values.formatting import printable
from policies.values.resources import CPU
from policies.values.tolerances import NO_TOLERANCES, Tolerances
from sources.input_files import InputError
from sources.kube.decode.fields import describe_fault
from sources.prometheus.client import PrometheusSource
from sources.signals.past_use import PresentUse, PrometheusUse, UseSource
from sources.snapshots.archives import read_or_open
from sources.snapshots.coverage import SAVE_CLUSTER
from sources.snapshots.kubectl import ObjectsByKind, is_kubectl_output
from sources.snapshots.reading import SnapshotErrors, parse_snapshot, read_kubectl_files
from sources.snapshots.snapshot import Snapshot

Basis = Literal["prometheus", "metrics-server", "snapshot", "extender", "requests"]
QUERY_TIMEOUT: Final = 60.0
MALFORMED: Final = (KeyError, TypeError, ValueError, AttributeError, OverflowError)


@dataclass(frozen=True, slots=True, kw_only=True)
class AssessInputs:
    """A cluster and its use. `unknown` says what could not be read, and what follows from that.

    `overloaded_now` has the nodes that an installation finds overloaded, and is None without one that measures.
    `snapshot` adds the eviction records, and the load by a policy's own signals. The `reported` fields are what an
    installation's descheduler says about services.
    """

    cluster: Cluster
    source: UseSource
    basis: Basis
    prometheus_url: str | None = None
    unknown: list[str] = field(default_factory=list)
    overloaded_now: list[Overload] | None = None
    server_version: str = ""
    snapshot: Snapshot | None = None
    surroundings: Surroundings = field(default_factory=Surroundings)
    reported_services: Tolerances = NO_TOLERANCES
    reported_requests: Mapping[str, HigherRequest] = field(default_factory=dict)

    @property
    def partial(self) -> str | None:
        """What to tell the user if the files lack some of the cluster's pods, or else None."""
        return None if self.snapshot is None else self.snapshot.partial

    @property
    def missing_nodes(self) -> tuple[str, ...]:
        """The nodes that run pods, but that the files lack although they have others."""
        return () if self.snapshot is None else self.snapshot.missing_nodes

    @property
    def has_nodes(self) -> bool:
        """Whether the nodes were read, and not only inferred from the pods."""
        return any(node.allocatable[CPU] for node in self.cluster.nodes.values())


def policy_of(chosen: ChosenPolicy, inputs: AssessInputs) -> Policy:
    """Give a preset the Prometheus that was found, whose namespace is then protected, or else the kubelets."""
    if chosen.origin is Origin.PRESET and inputs.prometheus_url is not None:
        return with_prometheus(chosen.policy, url=inputs.prometheus_url)
    if chosen.origin is Origin.PRESET and chosen.policy.signals.source == "prometheus":  # its address is an example
        signals = chosen.policy.signals.model_copy(update={"source": "kubelet"})
        return with_prometheus(chosen.policy.model_copy(update={"signals": signals}), url="http://localhost")
    return chosen.policy


def with_snapshot(inputs: AssessInputs, snapshot: Snapshot, *, keep_load: bool) -> AssessInputs:
    """Add a snapshot's records and what it lacks, and with `keep_load` also its load."""
    unknown = [*(f"{kind}: {why}" for kind, why in snapshot.lacks.items()), *inputs.unknown]
    kept = snapshot if keep_load else replace(snapshot, standings={}, use={}, deviations={})
    return replace(inputs, snapshot=kept, unknown=unknown)


def prometheus_inputs(cluster: Cluster, use: UseSource, url: str, unknown: list[str]) -> AssessInputs:
    """Return inputs whose use comes from the Prometheus at `url`."""
    return AssessInputs(cluster=cluster, source=use, basis="prometheus", prometheus_url=url, unknown=unknown)


def read_saved(
    paths: Sequence[Path], stack: ExitStack, *, prometheus: Prometheus | None, whole: bool = False
) -> AssessInputs:
    """Read kubectl's output or a snapshot, and use the given Prometheus, or else saved metrics or the requests.

    With `whole`, signs of missing pods are ignored.

    Raises:
        QueryError: the given Prometheus cannot be used.
    """
    try:
        with progress("reading the files"):
            snapshot, objects = _read_files(paths, whole=whole)
    except SnapshotErrors as errors:
        raise BadSnapshot(str(errors)) from errors
    inputs = _find_saved_use(snapshot, objects, stack, prometheus=prometheus)
    inputs = replace(inputs, surroundings=Surroundings.of_files(objects))
    return with_snapshot(inputs, snapshot, keep_load=prometheus is None)


def _find_saved_use(
    snapshot: Snapshot, objects: ObjectsByKind, stack: ExitStack, *, prometheus: Prometheus | None
) -> AssessInputs:
    cluster = snapshot.cluster
    unknown: list[str] = []
    if prometheus is not None:
        source = stack.enter_context(
            closing(PrometheusSource(prometheus.model_copy(update={"timeout": QUERY_TIMEOUT})))
        )
        return prometheus_inputs(cluster, PrometheusUse(source, cluster), prometheus.url, unknown)
    # Where the signals failed, a snapshot has nodes without scores, and requests in place of use.
    if snapshot.use.get(CPU) and (snapshot.is_measured or not snapshot.standings):
        use = PresentUse.by_uid(cluster, snapshot.use)
        return AssessInputs(cluster=cluster, source=use, basis="snapshot", unknown=unknown)
    try:
        if (saved := saved_metrics(cluster, objects)) is not None:
            return AssessInputs(cluster=cluster, source=saved, basis="metrics-server", unknown=unknown)
        if objects and not snapshot.partial:  # that message has the command too
            unknown.append(f"use: not in the files; where metrics-server runs, save it too with `{SAVE_CLUSTER}`")
    except MALFORMED as error:
        unknown.append(f"the saved metrics are malformed: {describe_fault(error)}")
    return AssessInputs(cluster=cluster, source=PresentUse.from_requests(cluster), basis="requests", unknown=unknown)


def saved_metrics(cluster: Cluster, objects: ObjectsByKind) -> PresentUse | None:
    """Return the use in metrics-server's objects, or None if none were saved.

    Raises:
        KeyError, TypeError, ValueError: an object is malformed.
    """
    nodes, pods = (objects.get(f"{kind}Metrics.metrics.k8s.io", []) for kind in ("Node", "Pod"))
    return PresentUse.from_metrics(cluster, nodes=nodes, pods=pods) if nodes or pods else None


def _read_files(paths: Sequence[Path], *, whole: bool) -> tuple[Snapshot, ObjectsByKind]:
    first, *others = paths
    if others or first.is_dir():
        return read_kubectl_files(paths, whole=whole)
    try:
        content = read_or_open(first)
    except InputError as error:
        raise BadSnapshot(printable(f"{first}: {error}")) from error
    if isinstance(content, bytes) and not is_kubectl_output(content) and b'"Snapshot"' in content:
        return parse_snapshot(content, file=str(first)), {}
    return read_kubectl_files(paths, read=lambda _: content, whole=whole)  # a pipe cannot be read twice
