"""The lines of a recording file, its size limits, and how queries and cluster changes are represented in it.

A recording is JSON Lines: a header, a snapshot, then changes and samples. docs/reference/formats.md describes it.
"""

import hashlib
from collections.abc import Container, Mapping
from dataclasses import dataclass, fields, is_dataclass, replace
from functools import cache
from typing import Annotated, Any, Final, Literal

from pydantic import BaseModel, ConfigDict, Field

from policies.model.fields import Namespace
from policies.model.policy import Policy
from policies.model.query_corrections import revert_corrections
from policies.model.signals import Signals
from policies.values.cluster import Cluster
from policies.values.evictions import EvictionRecord, RecordState
from sources.input_files import LARGEST_DATA
from sources.signals.prometheus.resolvers import NameResolvers
from sources.signals.queries import all_queries
from sources.signals.reader import Inventory
from sources.snapshots.masking import gate_only
from sources.snapshots.reading import MAX_TIME
from sources.snapshots.snapshot import Snapshot

MAX_NODES: Final = 1_000
MAX_PODS: Final = 20_000
MAX_DURATION: Final = 86_400.0
MAX_SAMPLES: Final = 50_000_000  # series times steps; a replay keeps them in memory
MAX_BYTES: Final = LARGEST_DATA
# How placeholder queries begin, by source. Recordings store their digests, so these words cannot change.
_PREFIXES: Final = {"metrics-server": "kept_usage", "kubelet": "kubelet"}
_PLAIN_USAGE_PREFIX: Final = "metrics_server"

UnixTime = Annotated[float, Field(ge=0, le=MAX_TIME)]


class RecordingLine(BaseModel):
    """A JSON object in a recording."""

    model_config = ConfigDict(extra="forbid", frozen=True, strict=True, allow_inf_nan=False)


class RecordingHeader(RecordingLine):
    """The first line of a recording.

    A replay begins at `start`. Earlier samples provide the history for its first cycle.

    `queries` (query names) and `rate_windows` (values of `$rateWindow`) are both keyed by query digest.
    `namespace` is the namespace that Bayplan runs in.
    """

    kind: Literal["Recording"] = "Recording"
    version: Literal[1] = 1
    start: UnixTime
    step: float = Field(ge=1, le=MAX_DURATION)
    masked: bool = False
    namespace: Namespace = "bayplan-system"
    queries: dict[str, str] = {}
    rate_windows: dict[str, Annotated[float, Field(gt=0, le=MAX_DURATION)]] = {}


class SamplesLine(RecordingLine):
    """A line of a recording that holds query results for `count` steps, beginning at `start`.

    `values` is keyed by query digest, then by object. None marks a missing sample.

    Queries in `failed` have no samples.
    """

    kind: Literal["Samples"] = "Samples"
    start: UnixTime
    count: int = Field(ge=1, le=MAX_SAMPLES)
    values: dict[str, dict[str, list[float | None]]] = {}
    failed: list[str] = []


class HistoryLine(RecordingLine):
    """A line of a recording that holds the results of `history` queries at one moment, by query digest and workload.

    These reach back a day but are read only every few minutes, so they are not part of the `Samples` lines.
    """

    kind: Literal["History"] = "History"
    at: UnixTime
    values: dict[str, dict[str, float]] = {}


@dataclass(frozen=True, slots=True, kw_only=True)
class ClusterChange:
    """The objects that were added or updated, and those that were removed, as partial snapshots."""

    changed: Snapshot
    removed: Snapshot

    @property
    def at(self) -> float:
        """When the change was seen, in Unix seconds."""
        return self.changed.cluster.now


def exceeded_limit(*, nodes: int = 0, pods: int = 0, samples: int = 0, size: int = 0) -> str | None:
    """Describe the first size limit that a recording exceeds, or return None."""
    limits = (nodes, MAX_NODES, "nodes"), (pods, MAX_PODS, "pods"), (samples, MAX_SAMPLES, "samples")
    for seen, most, what in (*limits, (size, MAX_BYTES, "bytes")):
        if seen > most:
            return f"{seen:,} {what} exceed a recording's limit of {most:,}"
    return None


def with_queries(policy: Policy) -> Policy:
    """Convert a policy for metrics-server or the kubelets to a Prometheus policy with placeholder queries.

    Any other policy is returned unchanged.
    """
    if policy.signals.source not in _PREFIXES:
        return policy
    resources = {
        name: signal.model_copy(update=_placeholder_queries(policy.signals, name))
        for name, signal in policy.signals.resources.items()
    }
    signals = policy.signals.model_copy(update={"source": "prometheus", "resources": resources})
    return policy.model_copy(update={"signals": signals})


def _placeholder_queries(signals: Signals, resource: str) -> dict[str, str]:
    if signals.is_plain_usage(resource):
        prefix = _PLAIN_USAGE_PREFIX
        measured = ["node", "pod"]
    else:
        prefix = _PREFIXES[signals.source]
        measured = [*signals.resources[resource].queries()]
    return {field: f"{prefix}_{resource}_{field}" for field in (*measured, "age", "pod_age")}


def query_digests(policy: Policy, *, recorded: Container[str] = ()) -> dict[str, str]:
    """Return a digest of each query, by query name.

    The digest covers the query's text, with white space normalised, and the kind of object that it measures. If the
    digests in `recorded` have a query as an earlier release spelled it, that digest is returned.
    """
    resolvers = NameResolvers(policy, Inventory())
    digests = {}
    for name, text in all_queries(with_queries(policy)).items():
        kind = resolvers.of(name).what
        released = digest_of(kind, revert_corrections(text))
        digests[name] = released if released in recorded else digest_of(kind, text)
    return digests


def digest_of(kind: str, query: str) -> str:
    """Return the key under which a query for this kind of object is recorded."""
    return hashlib.sha256(" ".join([kind, *query.split()]).encode()).hexdigest()[:16]


def change_between(before: Snapshot, after: Snapshot) -> ClusterChange | None:
    """Return the difference between two snapshots, or None if their objects are equal."""
    old = _collections(before)
    new = _collections(after)
    changed = {
        name: {key: stored for key, stored in new[name].items() if differs(old[name].get(key), stored)} for name in new
    }
    removed = {name: {key: stored for key, stored in old[name].items() if key not in new[name]} for name in new}
    if not any(changed.values()) and not any(removed.values()):
        return None
    return ClusterChange(changed=_snapshot(changed, after.cluster.now), removed=_snapshot(removed, after.cluster.now))


def differs(old: object, new: object) -> bool:
    """Return whether two values differ, even if only in a field that `==` skips, such as a Deployment's strategy."""
    if old is new:
        return False
    kind: type = type(new)
    return old != new or any(getattr(old, name) != getattr(new, name) for name in _skipped(kind))


@cache
def _skipped(kind: type) -> tuple[str, ...]:
    return tuple(field.name for field in fields(kind) if not field.compare) if is_dataclass(kind) else ()


def apply_change(before: Snapshot, change: ClusterChange) -> Snapshot:
    changed = _collections(change.changed)
    removed = _collections(change.removed)
    after = {
        name: {**{key: stored for key, stored in objects.items() if key not in removed[name]}, **changed[name]}
        for name, objects in _collections(before).items()
    }
    snapshot = _snapshot(after, change.at)
    if before.cluster.services is None:
        return replace(snapshot, cluster=replace(snapshot.cluster, services=None))
    return snapshot


def _collections(snapshot: Snapshot) -> dict[str, Mapping[Any, Any]]:
    """Return every collection of a snapshot as a mapping by key."""
    cluster = snapshot.cluster
    return {field.name: getattr(cluster, field.name) for field in fields(cluster) if field.name != "now"} | {
        "pdbs": {str(pdb): pdb for pdb in cluster.pdbs},
        "services": cluster.services or {},
        "dra_resources": {name: name for name in cluster.dra_resources},
        "enrolled": {name: name for name in cluster.enrolled},
        "records": {record.name: record for record in snapshot.records},
    }


def _snapshot(collections: Mapping[str, Any], now: float) -> Snapshot:
    rest = dict(collections)
    records, pdbs, dra = (tuple(rest.pop(name).values()) for name in ("records", "pdbs", "dra_resources"))
    rest["enrolled"] = frozenset(rest["enrolled"])
    return Snapshot(cluster=Cluster(now=now, pdbs=pdbs, dra_resources=frozenset(dra), **rest), records=records)


def for_recording(snapshot: Snapshot, *, keep_ended: bool = False) -> Snapshot:
    """Strip a snapshot of data that a recording does not need.

    This removes finished pods, unless `keep_ended` is set, and the records of evictions that were only observed. It
    also removes free text, which may be sensitive.
    """
    cluster = snapshot.cluster
    pods = {
        uid: replace(pod, unscheduled=gate_only(pod.unscheduled)) if pod.unscheduled else pod
        for uid, pod in cluster.pods.items()
        if keep_ended or not pod.ended
    }
    cluster = replace(
        cluster,
        pods=pods,
        workload_of={uid: ref for uid, ref in cluster.workload_of.items() if uid in pods},
        pdbs=tuple(replace(pdb, failure="SyncFailed") if pdb.failure else pdb for pdb in cluster.pdbs),
        unreadable=dict.fromkeys(cluster.unreadable, "unreadable"),
    )
    records = (_without_text(record) for record in snapshot.records if record.state is not RecordState.OBSERVED)
    return Snapshot(cluster=cluster, records=tuple(records))


def _without_text(record: EvictionRecord) -> EvictionRecord:
    surge = None if record.surge is None else replace(record.surge, message="")
    return replace(record, reason="", answer="", writer="", surge=surge)
