"""What earlier surges have shown about a workload. It is read from the records, so it outlasts restarts."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import takewhile
from typing import Final

from policies.eviction.checks.lost_constraints import find_lost_constraint
from policies.values.cluster import Workload, WorkloadRef
from policies.values.evictions import EvictionRecord
from policies.values.formatting import format_count, format_duration
from policies.values.index import ClusterIndex
from policies.values.pods import UNCONSTRAINED, Pod
from policies.values.surges import SURGE, Cause, Surge, SurgePhase

# Seconds until the next attempt. They grow, because a passing fault looks the same: a new pod that cannot reach its
# database, or a policy engine that was down for a moment.
_WAITS: Final = (3600.0, 86_400.0, 7 * 86_400.0)
_LONG_WAIT: Final = 900.0  # seconds; with the default `eviction.landingTimeout`, only a slow start gets that many
_INTERRUPTIONS: Final = frozenset({Cause.WORKLOAD_CHANGED, Cause.REFUSED})
_MOST_INTERRUPTIONS: Final = 2  # one rollout in the middle of a surge is chance


def why_leader_only(workload: Workload, view: ClusterIndex) -> str | None:
    """Return a message if a second copy of a single replica is not expected to become Ready."""
    if (left := _wait_left(_standbys(workload, view), view)) <= 0:
        return None
    why = f"{workload.ref} seems to be Ready only as the leader: a second copy ran but never became Ready"
    return f"{why}; the next attempt is in {format_duration(left)}"


def _wait_left(failures: Sequence[EvictionRecord], view: ClusterIndex) -> float:
    return failures[0].at + _WAITS[len(failures) - 1] - view.cluster.now if failures else 0.0


def why_waited_in_vain(workload: Workload, view: ClusterIndex) -> str | None:
    """Return a message if a slow replacement lately used up its time. Each attempt may hold a GPU for that long."""
    failures = _long_waits(workload, view)
    if (left := _wait_left(failures, view)) <= 0:
        return None
    last = failures[0]
    return (
        f"the replacement of {last.pod} was not Ready after {format_duration(_time_taken(last))}; "
        f"the next attempt is in {format_duration(left)}, or after a rollout"
    )


def waited_in_vain(record: EvictionRecord) -> bool:
    """Return whether a surge was undone after a long wait for a slow start."""
    if record.surge is None or record.surge.cause is not Cause.NOT_READY or record.surging:
        return False
    return record.start_seconds is not None and _time_taken(record) >= _LONG_WAIT


def _time_taken(record: EvictionRecord) -> float:
    return 0.0 if record.surge is None else record.at - record.surge.started_at


def why_grown(workload: Workload, view: ClusterIndex) -> str | None:
    """Return a message if a workload's last surge has left it with more replicas."""
    record = _last_growth(workload, view)
    if record is None or record.surge is None or workload.annotations.get(SURGE) == "true":
        return None
    return (
        f"{workload.ref} gained {format_count(record.surge.added, 'replica')} during its last surge and has not "
        "shrunk since, as if an autoscaler counted the extra pod"
    )


def why_constraint_is_at_risk(pod: Pod, view: ClusterIndex, *, surging: bool) -> str | None:
    """Return a message if a pod's replacement is expected to lack one of its hard constraints."""
    losses = _losses(view.cluster.workload_of.get(pod.uid), view)
    if not losses:
        return None
    record, surge = losses[0]
    left = record.at + _WAITS[len(losses) - 1] - view.cluster.now
    if not _may_lose(pod, record, view) or (surging and left <= 0):
        return None
    then = f"the next attempt is in {format_duration(left)}" if surging else "a plain eviction could not be undone"
    remedy = "if that constraint is no longer wanted, restart the workload"
    return f"the surge of {record.pod} was undone: {surge.message}; {then}; {remedy}"


def is_known_standby(workload: Workload, view: ClusterIndex) -> bool:
    """Return whether a workload's failed surges are its own trait. For an hour, the first may also be an outage."""
    standbys = _standbys(workload, view)
    return bool(standbys) and view.cluster.now >= standbys[-1].at + _WAITS[0]


def why_never_finished(workload: Workload, view: ClusterIndex) -> str | None:
    """Return a message if a workload's last surges were all interrupted, so that a plain eviction is the better bet."""
    last = [record.surge for record in view.workload_records(workload.ref)[-_MOST_INTERRUPTIONS:]]
    messages = [surge.message for surge in last if surge is not None and surge.cause in _INTERRUPTIONS]
    if len(messages) < _MOST_INTERRUPTIONS:
        return None
    return f"the last {len(messages)} surges of {workload.ref} were undone: {messages[-1]}"


def remembered_records(workload: Workload, view: ClusterIndex) -> Iterator[EvictionRecord]:
    """Yield the records that keep a workload from surging again, which outlast the usual retention."""
    for failures in (_standbys(workload, view), _long_waits(workload, view)):
        if failures and view.cluster.now < failures[0].at + 2 * _WAITS[-1]:
            yield from failures
    if (record := _last_growth(workload, view)) is not None:
        yield record
    for record in _version_changes(workload.ref, view):
        if any(_ran_before(pod, record) for pod in view.pods_in(workload.ref)):
            yield record
    losses = [record for record, _ in _losses(workload.ref, view)]
    if losses and any(_may_lose(pod, losses[0], view) for pod in view.pods_in(workload.ref)):
        yield from losses


def find_version_change(pod: Pod, view: ClusterIndex) -> EvictionRecord | None:
    """Return a surge whose replacement has shown that a new pod gets another version than this one has."""
    changes = _version_changes(view.cluster.workload_of.get(pod.uid), view)
    return next((record for record in changes if _ran_before(pod, record)), None)


def _version_changes(ref: WorkloadRef | None, view: ClusterIndex) -> Iterator[EvictionRecord]:
    records = view.workload_records(ref)
    return (record for record in records if record.surge and record.surge.cause is Cause.OTHER_VERSION)


def _ran_before(pod: Pod, record: EvictionRecord) -> bool:
    return record.surge is not None and pod.created_at < record.surge.started_at


def _losses(ref: WorkloadRef | None, view: ClusterIndex) -> Sequence[tuple[EvictionRecord, Surge]]:
    """Return the surges that lost a constraint since one last succeeded, newest first."""
    if not (records := view.workload_records(ref)):
        return ()
    since = takewhile(
        lambda record: record.surge is None or record.surge.phase is not SurgePhase.DONE, reversed(records)
    )
    found = [(record, record.surge) for record in since if record.surge and record.surge.cause is Cause.LOST_CONSTRAINT]
    return found[: len(_WAITS)]


def _may_lose(pod: Pod, record: EvictionRecord, view: ClusterIndex) -> bool:
    """Return whether a pod is of a record's controller, and has a hard constraint from admission."""
    if pod.owner is None or record.controller is None or pod.owner.name != record.controller.name:
        return False
    template = view.cluster.templates.get(pod.owner.uid)
    bare = replace(pod, constraints=UNCONSTRAINED if template is None else template.constraints)
    return find_lost_constraint(pod, bare) is not None


def _standbys(workload: Workload, view: ClusterIndex) -> Sequence[EvictionRecord]:
    """Return the surges of a single replica whose replacement stood by."""
    if workload.wanted != 1:
        return ()
    return _never_ready(workload, view, _stood_by)


def _stood_by(record: EvictionRecord) -> bool:
    """An unfinished surge proves nothing: a drain may be waiting for its replacement."""
    return record.surge is not None and record.surge.stood_by and not record.surging


def _long_waits(workload: Workload, view: ClusterIndex) -> Sequence[EvictionRecord]:
    return _never_ready(workload, view, waited_in_vain)


def _never_ready(
    workload: Workload, view: ClusterIndex, counts: Callable[[EvictionRecord], bool]
) -> Sequence[EvictionRecord]:
    """Return the surges that count since a replacement was last Ready, newest first. A rollout clears them."""
    records = view.workload_records(workload.ref)
    if not any(map(counts, records)):
        return ()
    since = takewhile(lambda record: record.surge is None or record.verification.ready_at is None, reversed(records))
    owners = {pod.owner.name for pod in view.pods_in(workload.ref) if pod.owner}
    found = filter(counts, since)
    return [record for record in found if record.controller and record.controller.name in owners][: len(_WAITS)]


def _last_growth(workload: Workload, view: ClusterIndex) -> EvictionRecord | None:
    """Return the surge during which a workload gained replicas, if it still has them."""
    for record in reversed(view.workload_records(workload.ref)):
        if (surge := record.surge) is not None and surge.added and not record.surging:
            # The autoscaler may add one more from its last look at the old pod.
            return record if 0 <= (workload.wanted or 0) - surge.replicas - surge.added <= 1 else None
    return None
