"""EvictionRecords: naming, retention, and reading and writing them in the cluster.

A record is created in the Intent state, before the eviction call. Only the process that created it records the call's
outcome. If that process never does, the record keeps counting against the limits.
"""

import logging
import math
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from operator import attrgetter
from threading import Event, Lock
from typing import Any, Final

from descheduler.evictor import AnswerKind, EvictionAnswer
from descheduler.records.streaks import in_streaks
from policies.eviction.benefit import unjudged
from policies.eviction.checks.failed_starts import LandingTimes, can_judge, has_failed
from policies.eviction.checks.history import RECORDED, REMEMBER_FOR
from policies.eviction.checks.surge_history import remembered_records, waited_in_vain
from policies.model.eviction import Limit
from policies.model.policy import Policy
from policies.plans.purposes.registry import enabled_purposes
from policies.values.cluster import RECORDS, Cluster
from policies.values.evictions import SETTLES_AFTER, Action, EvictionRecord, RecordState, Refusal, Verification
from policies.values.index import ClusterIndex
from policies.values.records import Records, as_records, lacks_outcome
from policies.values.surges import Cause
from sources.kube import api, custom_resources, listing
from sources.kube.api import MERGE_PATCH, KubeApi
from sources.kube.decode.fields import ListDecoder, MalformedObject
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.ledger")

OBSERVED_PREFIX: Final = "observed-"

type StillRuns = Callable[[EvictionRecord], bool | None]
_WRITE_SECONDS: Final = 5.0
_SETTLE_EVERY: Final = 5.0
# A record has two writers: its creator writes the call's outcome, the leader where the replacement landed. Each patches
# only its own fields, so neither overwrites the other.
_ATTEMPT_FIELDS: Final = frozenset({"state", "answer", "endedAt"})
_LANDING_FIELDS: Final = frozenset({"landing", "replacement", "node", "readyAt", "leftAt", "after"})
_BENEFIT_FIELDS: Final = frozenset({"benefit", "after"})
# A backlog is deleted over several cycles, to keep each cycle short. The number is arbitrary.
_FORGET_AT_ONCE: Final = 100
_KEEP_CLEAN_UPS: Final = 3600.0  # seconds; arbitrary: long enough to look one up


def name_for(pod_uid: str, records: Iterable[EvictionRecord], *, observing: bool) -> str | Refusal:
    """Return the name for a pod's next record, or a refusal if the pod must not get another.

    Each pod has one record, so even a delayed process cannot evict it twice. A numbered follow-up record is allowed
    only after the previous attempt was definitely refused.
    """
    name = f"{OBSERVED_PREFIX}{pod_uid}" if observing else pod_uid
    similar = [record for record in records if name in record.name]
    attempts = {number: record for record in similar if (number := _number(record.name, name))}
    if not attempts:
        return name
    last = attempts[max(attempts)]
    if last.state is RecordState.REFUSED:
        return f"{name}-{max(attempts) + 1}"
    seen = f"this pod already has record {last.name} in state {last.state}"
    return Refusal(RECORDED, f"{seen}; a pod is {'observed' if observing else 'evicted'} only once")


def _number(record_name: str, name: str) -> int:
    """Return the attempt number in a record's name, or 0 if the record is for another pod."""
    if record_name == name:
        return 1
    rest = record_name.removeprefix(f"{name}-")
    return int(rest) if rest != record_name and rest.isdecimal() else 0


def settled(*, runs: bool, since_call: float) -> RecordState | None:
    """Infer the outcome of an unanswered eviction call; None while it is still uncertain."""
    if not runs:
        return RecordState.ACCEPTED
    return RecordState.REFUSED if since_call >= SETTLES_AFTER else None


def retention(policy: Policy) -> float:
    """Return how many seconds a record must be kept to cover the policy's windows, cool-downs and timeouts.

    The longest cool-down is doubled, because an eviction just after a cool-down still needs to know how the previous
    eviction turned out.
    """
    eviction = policy.eviction
    plans = policy.plan.eviction
    limits = (*eviction.limits, *plans.limits) if policy.plan.active else eviction.limits
    longest = max(eviction.cool_down.max, plans.cool_down.max) if policy.plan.active else eviction.cool_down.max
    windows = [limit.window for limit in (*limits, *_rule_limits(policy))]
    windows += [limit.window for limit in policy.plan.consolidation.limits if policy.plan.consolidation.enabled]
    if policy.plan.active:
        windows += [purpose.looks_back for purpose in enabled_purposes(policy)]
    if eviction.rest_after or policy.protects_services:
        windows.append(REMEMBER_FOR)
    return max(*windows, 2 * longest, policy.steering.avoid_source, eviction.landing_timeout, 0.0)


def _rule_limits(policy: Policy) -> Iterator[Limit]:
    return (limit for settings in policy.rules.values() for limit in settings.limits)


def expired_records(
    records: Iterable[EvictionRecord], policy: Policy, *, now: float, besides: Iterable[str] = ()
) -> tuple[EvictionRecord, ...]:
    """Return the records that are no longer needed, oldest first. Those named in `besides` are kept."""
    horizon = now - retention(policy)
    # Only the limits need the record of a clean-up, and there can be thousands.
    cleaned = now - max(
        [_KEEP_CLEAN_UPS, *(limit.window for limit in (*policy.eviction.limits, *_rule_limits(policy)))]
    )
    view = ClusterIndex(Cluster(now=now), as_records(records))
    old_clean_ups = [record for record in view.records.until(cleaned, among=_is_clean_up) if record.at > horizon]
    old = [
        record
        for record in (*view.records.until(horizon), *old_clean_ups)
        if (record.at < horizon and not record.awaits_replacement)
        or (record.at < cleaned and record.action is Action.CLEAN_UP)
    ]
    if not old:
        return ()
    kept = {*besides, *(record.name for record in unjudged(old, now=now, settled_after=0.0))}
    for workload in {record.workload for record in old}:
        kept = in_streaks(view.records_of[workload][::-1], policy, horizon=horizon, kept=kept)
    return tuple(record for record in old if record.name not in kept)


def _is_clean_up(record: EvictionRecord) -> bool:
    return record.action is Action.CLEAN_UP


def deletable_records(
    records: tuple[EvictionRecord, ...], cluster: Cluster, policy: Policy
) -> tuple[EvictionRecord, ...]:
    """Return the expired records, except those of failed replacements and of surges that must not be repeated."""
    view = ClusterIndex(cluster, records)
    times = LandingTimes.of(policy)
    horizon = cluster.now - retention(policy)
    old = [record for record in view.records.until(horizon) if record.at < horizon and record.counts]
    failed = {
        record.workload: record.at for record in old if not can_judge(record, view) or has_failed(record, view, times)
    }
    # Keep the workload's records up to then too: they show which new pods replaced other victims.
    needed = (record.name for record in old if record.at <= failed.get(record.workload, -math.inf) + times.timeout)
    return expired_records(records, policy, now=cluster.now, besides=(*needed, *_remembered(view)))


def _remembered(view: ClusterIndex) -> Iterator[str]:
    for record in view.records.where(_shows_surge_is_unwise):
        workload = view.cluster.workloads.get(record.workload) if record.workload else None
        if not can_judge(record, view) or (workload and record in remembered_records(workload, view)):
            yield record.name


def _shows_surge_is_unwise(record: EvictionRecord) -> bool:
    surge = record.surge
    if not record.workload or surge is None:
        return False
    return bool(surge.stood_by or surge.added or surge.cause is Cause.LOST_CONSTRAINT or waited_in_vain(record))


def _dated(record: EvictionRecord, now: float) -> EvictionRecord:
    """Set the time of an unfinished surge's record to `now`.

    Its eviction is still to come, so the record must keep counting against the limits. One that cannot be undone
    evicts nothing after its deadline, and must not hold up other moves for ever.
    """
    if record.surge is None or not record.surging:
        return record
    return replace(record, at=max(record.at, min(now, record.surge.deadline) if record.surge.stalled else now))


PERIOD_LABEL: Final = "bayplan.dev/period"
"""A label that groups EvictionRecords by ten minutes, so that old ones can be listed less often."""
_PERIOD: Final = 600.0
_GOOD_FOR: Final = 60.0  # seconds for which a record that was edited or deleted by hand may go unnoticed
_FEWEST_RECORDS: Final = 100  # fewer are listed as quickly as a part of them
_MOST_PERIODS: Final = 400  # keeps the request line far below the 8 KiB that proxies accept


class RecordsUnreadable(Exception):  # noqa: N818  # named after the condition
    """Some eviction records could not be read, so nothing may be evicted."""


@dataclass(frozen=True, slots=True, kw_only=True)
class RecordList:
    """All eviction records at one moment. `now` is the API server's time when they were listed."""

    records: Records
    now: float

    def __post_init__(self) -> None:
        """Accept a plain tuple too."""
        object.__setattr__(self, "records", as_records(self.records))

    def without(self, name: str) -> RecordList:
        """Return the list without one record, so that a retry does not count against itself."""
        return replace(self, records=self.records.without({name}))


def crd_is_missing(kube: KubeApi, namespace: str) -> bool:
    """Return whether the cluster is known not to serve EvictionRecords."""
    try:
        kube.request("GET", custom_resources.records_path(namespace), query={"limit": "1"}, timeout=_WRITE_SECONDS)
    except api.ApiError as error:
        return isinstance(error, api.NotFound)
    return False


def period_at(now: float) -> int:
    """Return the number of the period that contains a time."""
    return int(now // _PERIOD)


def period_of(raw: Mapping[str, Any]) -> int | None:
    """Return the period that a record is labelled with, or None if it has no valid label."""
    label = (raw["metadata"].get("labels") or {}).get(PERIOD_LABEL) or ""
    return int(label) if label.isdecimal() and str(int(label)) == label else None


def _is_final(record: EvictionRecord) -> bool:
    return not lacks_outcome(record) and not record.awaits_replacement


@dataclass(frozen=True)
class RecordArchive:
    """The records that need not be listed again before each eviction, as of the monotonic time `listed_at`.

    Each record is labelled with the ten-minute period in which it was created. Once a period is long over and all its
    records have their outcome, no process adds to it, and nothing in it can start or stop counting against a limit. A
    list can then leave it out. Records without the label are always listed.
    """

    periods: Mapping[int, list[EvictionRecord]] = field(default_factory=dict)
    listed_at: float = 0.0

    @staticmethod
    def of(labelled: Iterable[tuple[int | None, EvictionRecord]], *, now: float, listed_at: float) -> RecordArchive:
        """Collect the closed periods from all records and their periods. `now` is the API server's time."""
        periods: defaultdict[int, list[EvictionRecord]] = defaultdict(list)
        # A writer takes the period from its last list, so it may still use the one that has just ended.
        first_open = period_at(now) - 1
        for period, record in labelled:
            if period is not None and period < first_open:
                periods[period].append(record)
        closed = [period for period, records in periods.items() if all(map(_is_final, records))]
        largest = sorted(closed, key=lambda period: -len(periods[period]))[:_MOST_PERIODS]
        return RecordArchive({period: periods[period] for period in sorted(largest)}, listed_at)

    def is_usable(self, monotonic: float) -> bool:
        """Return whether the archive is recent enough to rely on, and large enough to save time."""
        return monotonic - self.listed_at <= _GOOD_FOR and sum(map(len, self.periods.values())) >= _FEWEST_RECORDS

    def without(self, name: str) -> RecordArchive:
        """Return the archive without the period of one record, which has been changed or deleted."""
        if name not in self._by_name:
            return self
        kept = {period: some for period, some in self.periods.items() if all(record.name != name for record in some)}
        return RecordArchive(kept, self.listed_at)

    @property
    def others(self) -> Mapping[str, str]:
        """The query that lists every record outside the archive."""
        return {"labelSelector": f"{PERIOD_LABEL} notin ({','.join(map(str, self.periods))})"}

    def joined_with(self, others: Iterable[EvictionRecord]) -> list[EvictionRecord]:
        """Return all records in the order of a list, given those outside the archive."""
        by_name = self._by_name | {record.name: record for record in others}
        return list(map(by_name.__getitem__, sorted(by_name)))

    @cached_property
    def _by_name(self) -> dict[str, EvictionRecord]:
        records = (record for period in self.periods.values() for record in period)
        return {record.name: record for record in sorted(records, key=attrgetter("name"))}


class RecordStore:
    """Reads and writes the records of one namespace on behalf of one process (`writer`)."""

    def __init__(self, api: KubeApi, *, namespace: str, writer: str, clock: Clock) -> None:
        self.writer = writer
        self._api = api
        self._namespace = namespace
        self._clock = clock
        self._written: dict[str, tuple[float, float]] = {}  # per record: the server's timestamp and our monotonic time
        self._decode = ListDecoder(custom_resources.decode_record)
        self._decode_others = ListDecoder(custom_resources.decode_record)
        self._archive = RecordArchive()
        self._last_read = Records()  # the next read takes over its indexes
        self._archiving = Lock()
        self._changes = 0
        self._period: int | None = None  # by the server's clock, at the last list
        self._called: dict[str, float] = {}
        self._timed_out: set[str] = set()
        self._unwritten: dict[str, EvictionAnswer] = {}

    def read(self) -> RecordList:
        """List all records, at a resource version that includes every earlier write.

        Raises:
            RecordsUnreadable: not every record could be read, so the usage of the limits is unknown.
        """
        began = self._clock.monotonic()
        changes = self._changes
        page, records = self._list(self._decode)
        record_list = self._dated_records(page, records)
        labelled = zip(map(period_of, page.items), records, strict=True)
        archive = RecordArchive.of(labelled, now=record_list.now, listed_at=began)
        with self._archiving:
            if changes == self._changes:  # otherwise the list may lack another thread's write
                self._archive = archive
        return record_list

    def read_again(self) -> RecordList:
        """Do what `read` would, but list only the records that can have changed since the last `read`."""
        archive = self._archive
        if not archive.is_usable(self._clock.monotonic()):
            return self.read()
        page, others = self._list(self._decode_others, archive.others)
        if period_at(self._time_of(page)) - 1 <= max(archive.periods):  # the server's clock was set back
            return self.read()
        return self._dated_records(page, archive.joined_with(others))

    def _list(
        self, decode: ListDecoder[EvictionRecord], select: Mapping[str, str] | None = None
    ) -> tuple[listing.RawList, list[EvictionRecord]]:
        try:
            page = listing.list_raw(self._api, custom_resources.records_path(self._namespace), select=select)
            records, malformed = decode(page.items)
            if malformed:
                raise malformed[0]
        except (api.ApiError, MalformedObject) as error:
            raise RecordsUnreadable(
                f"the eviction records in namespace {self._namespace} cannot be read: {error}"
            ) from error
        return page, records

    def _time_of(self, page: listing.RawList) -> float:
        return self._clock.now() if page.date is None else page.date

    def _dated_records(self, page: listing.RawList, records: Iterable[EvictionRecord]) -> RecordList:
        now = self._time_of(page)
        self._period = period_at(now)
        dated = [record if record.surge is None else _dated(record, now) for record in records]
        self._last_read = latest = self._last_read.replaced_by(dated)
        return RecordList(records=latest, now=now)

    def _change(self, method: str, name: str, **how: Any) -> api.ApiResponse:  # noqa: ANN401  # those of `request`
        """Patch or delete a record. Whatever the response, the archive no longer vouches for it."""
        try:
            path = custom_resources.records_path(self._namespace, name)
            return self._api.request(method, path, timeout=_WRITE_SECONDS, **how)
        finally:
            with self._archiving:
                self._changes += 1
                self._archive = self._archive.without(name)

    def write(self, draft: EvictionRecord, *, name: str, state: RecordState) -> EvictionRecord:
        """Create a record and return it with the server's timestamp. From now on it counts against the limits.

        Raises:
            AlreadyExists: another attempt already has a record for this pod.
            ApiError: the record may or may not exist; the pod must not be evicted.
        """
        record = replace(draft, name=name, state=state, writer=self.writer)
        body = custom_resources.encode_record(record, self._namespace)
        body["status"] = {key: value for key, value in body["status"].items() if value is not None}
        if self._period is not None:
            body["metadata"]["labels"] = {PERIOD_LABEL: str(self._period)}
        path = custom_resources.records_path(self._namespace)
        written = custom_resources.decode_record(
            self._api.request("POST", path, body=body, timeout=_WRITE_SECONDS).body
        )
        if not written.surging:
            self._written[name] = written.at, self._clock.monotonic()
        return written

    def update(self, record: EvictionRecord) -> EvictionRecord:
        """Write a surge's status to its record, and return the stored record.

        The write fails if the record has changed since it was read.

        Raises:
            Conflict: another process has changed it.
            ApiError: it may or may not have been written.
        """
        body = {
            "metadata": {"resourceVersion": record.resource_version},
            "status": custom_resources.encode_record_status(record),
        }
        answer = self._change("PATCH", record.name, body=body, content_type=MERGE_PATCH)
        return _dated(custom_resources.decode_record(answer.body), record.at if answer.date is None else answer.date)

    def calling(self, record: EvictionRecord) -> None:
        """Mark a record's eviction call as started. From this point the pod may have been evicted."""
        self._called[record.name] = self._clock.monotonic()

    def conclude(self, record: EvictionRecord, answer: EvictionAnswer) -> EvictionRecord:
        """Write the outcome of one of this process's records; a failed write is retried in the next cycle."""
        if answer.timed_out and answer.state is RecordState.UNKNOWN:
            self._timed_out.add(record.name)
        ended = self._ended(record, answer.state)
        at = record.at if ended is None else ended
        done = replace(record, state=answer.state, answer=str(answer), at=at, ended_at=ended)
        try:
            self._patch(done, _ATTEMPT_FIELDS)
        except api.NotFound:
            _LOG.warning("record %s no longer exists; discarding its outcome (%s)", record.name, answer)
        except api.ApiError as error:
            _LOG.warning("failed to write the outcome of record %s, will retry: %s", record.name, error)
            self._unwritten[record.name] = answer
            return done
        if done.state is not RecordState.UNKNOWN:
            self._called.pop(record.name, None)
            self._written.pop(record.name, None)
            self._timed_out.discard(record.name)
        return done

    def _ended(self, record: EvictionRecord, state: RecordState) -> float | None:
        """Return when an eviction attempt ended, by the API server's clock.

        A refused attempt ends now. Any other attempt ended at its last eviction call.
        """
        if record.name not in self._written:
            return record.ended_at
        at, written = self._written[record.name]
        now = self._clock.monotonic()
        moment = now if state is RecordState.REFUSED else self._called.get(record.name, now)
        return at + max(0.0, moment - written)

    def settle(self, record_list: RecordList, *, runs: StillRuns) -> RecordList:
        """Record any outcomes that are still missing for this process's eviction attempts. Return the new list.

        `runs` returns whether a record's pod is still running, or None if the pod could not be read.
        """
        # A write that seemed to fail may have been stored, so an unwritten outcome can be in any state.
        doubtful = record_list.records if self._unwritten else record_list.records.where(lacks_outcome)
        settled_records = [self._settle(record, runs) for record in doubtful]
        return replace(record_list, records=record_list.records.updated(settled_records))

    def _settle(self, record: EvictionRecord, runs: StillRuns) -> EvictionRecord:
        if record.writer != self.writer or record.surging:
            return record
        if record.name in self._unwritten:
            return self.conclude(record, self._unwritten.pop(record.name))
        if record.state is RecordState.INTENT and record.name not in self._called:
            # The create call got no response, so the attempt stopped there and nothing was evicted.
            return self.conclude(
                record, EvictionAnswer(AnswerKind.NOT_CALLED, "the request to create the record got no response")
            )
        if lacks_outcome(record) and record.name in self._called:
            return self._settle_call(record, runs)
        return record

    def _settle_call(self, record: EvictionRecord, runs: StillRuns) -> EvictionRecord:
        still = runs(record)
        if still is None:
            return record
        since = self._clock.monotonic() - self._called[record.name]
        match settled(runs=still, since_call=since):
            case RecordState.ACCEPTED:
                return self.conclude(record, EvictionAnswer(AnswerKind.ACCEPTED, "no response, but the pod is gone"))
            case RecordState.REFUSED if record.name in self._timed_out:
                # Our timeout is shorter than a webhook's, so a hanging webhook never shows up in the response.
                text = f"timed out, perhaps in an admission webhook; the pod is still running {since:.0f} s later"
                return self.conclude(record, EvictionAnswer(AnswerKind.DENIED, text))
            case RecordState.REFUSED:
                text = f"no response, and the pod is still running {since:.0f} s later"
                return self.conclude(record, EvictionAnswer(AnswerKind.OTHER, text))
            case _:
                return record

    @property
    def open_calls(self) -> bool:
        """Whether any eviction call of this process still has no recorded outcome."""
        return bool(self._called) or bool(self._unwritten)

    def see_settled(self, settle: Callable[[], object], *, stop: Event) -> None:
        """Wait, for a limited time, until every unanswered eviction call has a recorded outcome.

        Only the process that made a call may record its outcome, so this must happen before the process exits.
        """
        ends = self._clock.monotonic() + SETTLES_AFTER + _SETTLE_EVERY
        while self.open_calls and self._clock.monotonic() < ends and not stop.wait(_SETTLE_EVERY):
            settle()

    def land(self, record: EvictionRecord, verification: Verification) -> bool:
        """Write where the replacement landed. Return False on failure; the next run tries again."""
        return self._try_patch(replace(record, verification=verification), _LANDING_FIELDS, "the replacement's outcome")

    def write_benefit(self, record: EvictionRecord, verification: Verification) -> bool:
        """Write what a move has achieved. Return False on failure; the next run tries again."""
        return self._try_patch(replace(record, verification=verification), _BENEFIT_FIELDS, "the move's benefit")

    def _try_patch(self, record: EvictionRecord, fields: frozenset[str], what: str) -> bool:
        try:
            self._patch(record, fields)
        except api.ApiError as error:
            _LOG.warning("failed to update record %s with %s: %s", record.name, what, error)
            return False
        return True

    def forget(self, records: tuple[EvictionRecord, ...]) -> None:
        """Delete expired records, oldest first, up to a limit per call."""
        for record in records[:_FORGET_AT_ONCE]:
            body = {"preconditions": {"resourceVersion": record.resource_version}}
            try:
                self._change("DELETE", record.name, body=body)
            except api.ApiError as error:
                _LOG.warning("failed to delete record %s: %s", record.name, error)

    def _patch(self, record: EvictionRecord, fields: frozenset[str]) -> None:
        """Write some fields of a record's status."""
        status = {key: value for key, value in custom_resources.encode_record_status(record).items() if key in fields}
        self._change("PATCH", record.name, body={"status": status}, content_type=MERGE_PATCH)


class EmptyRecordStore(RecordStore):
    """A store without records, for clusters without Bayplan's CRDs.

    It is used only in a dry run without the Lease, where nothing is written.
    """

    def read(self) -> RecordList:
        """Return an empty list with time 0, so that the cluster's time is used."""
        return RecordList(records=Records(), now=0.0)


def on_one_clock(cluster: Cluster, record_list: RecordList | RecordsUnreadable) -> tuple[Cluster, RecordList]:
    """Return the cluster and the records, with the cluster's `now` set to the later of their two timestamps.

    Unreadable records are returned as an empty list, and marked in the cluster's `unreadable`.
    """
    if isinstance(record_list, RecordList):
        return replace(cluster, now=max(cluster.now, record_list.now)), record_list
    unreadable = {**cluster.unreadable, RECORDS: str(record_list)}
    return replace(cluster, unreadable=unreadable), RecordList(records=Records(), now=cluster.now)
