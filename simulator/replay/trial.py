"""Runs one policy against a recording on the simulated cluster, and reports the limitations of the result."""

import math
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from http import HTTPStatus
from itertools import chain

import numpy as np

from policies.model.loading import dump
from policies.model.policy import Policy, adaptive_queries, with_rate_windows
from policies.objectives.latency_objectives import find_objectives
from policies.scope import PodScope, next_scheduler, with_enrolment
from policies.values.enrolment import Enrolment
from policies.values.formatting import format_count
from policies.values.pods import Pod
from simulator.cluster import SimulatedCluster
from simulator.controllers.budgets import DisruptionController
from simulator.controllers.standard import Kubelets
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, merged, timestamp
from simulator.replay.controller import ReplayController
from simulator.replay.objects import SCALABLE_KIND, recorded_states
from simulator.replay.overload import OverloadMeter
from simulator.replay.signals import ReplayedSignals
from simulator.services import OWN
from simulator.trials.outcome import selection_warnings
from sources.kube.custom_resources import encode_record
from sources.kube.listing import DESCHEDULER_KINDS
from sources.recordings.format import query_digests, with_queries
from sources.recordings.objectives import indicator_digests
from sources.recordings.reading import Recording
from sources.signals.objectives.latency_readings import in_force, latency_of
from sources.signals.queries import slo_name

_AFTER_SAMPLE = 0.125  # seconds between a sample and its cycle, so that rounding cannot swap their order


class ReplayTrial:
    """A `Trial` of a policy on a recording.

    With `enrol_all`, pods that are out of scope only because of their scheduler are treated as if they were enrolled.
    """

    def __init__(self, recording: Recording, policy: Policy, *, seed: int = 1, enrol_all: bool = False) -> None:
        self._recording = recording
        policy = _without_unrecorded_cache(policy, recording)
        digests = query_digests(policy, recorded=recording.series)
        self._series = {
            name: recording.series[digest] for name, digest in digests.items() if digest in recording.series
        }
        self.missing_queries = [name for name in digests if name not in self._series]
        indicators = {name: recording.series.get(digest) for name, digest in indicator_digests(policy).items()}
        self._series |= {name: series for name, series in indicators.items() if series is not None and series.row}
        self.missing_queries += [
            f"{latency_of(objective).indicator} of {name}"
            for name, objective in in_force(find_objectives(recording.snapshot.cluster, policy)).items()
            if (series := self._series.get(slo_name(latency_of(objective).indicator))) is None
            or objective.pods.keys().isdisjoint(series.row)
        ]
        self._enrolled = _other_schedulers(policy, recording) if enrol_all else Counter()
        self.policy = _adapted(policy, recording, schedulers=sorted(self._enrolled))
        self.overload = OverloadMeter()
        self.duration = recording.end - recording.start
        self.measures: dict[str, float] = {}
        self.cluster = SimulatedCluster(seed=seed)
        self.cluster.clock.jump(recording.start - self.cluster.clock.now())
        self._controller = ReplayController(self.cluster.server, recording, self.policy)
        self._signals = ReplayedSignals(
            self.policy, self._series, times=recording.times, step=recording.header.step, pods=self._controller
        )
        self._install()

    def steps(self) -> Iterator[Sequence[str]]:
        recording = self._recording
        first = int(np.searchsorted(recording.times, recording.start))
        self.cluster.clock.advance(_AFTER_SAMPLE)
        for column, state in enumerate(recorded_states(recording), first):
            self._signals.advance(column)
            if column > first:  # a sample stands for the step that ends with it
                self.overload.add(self._signals.node_loads(), recording.header.step)
            self._controller.follow(state)
            # Stop short of the next cycle, which must see the next samples.
            until = recording.times[column] + recording.header.step
            self.cluster.run(float(min(until, recording.end + 2 * _AFTER_SAMPLE)) - self.cluster.clock.now())
            yield ()

    def warnings(self) -> Iterator[str]:
        """Yield a warning for each input that the policy needs but the recording lacks."""
        recording = self._recording
        if self.missing_queries:
            yield (
                f"not recorded: {', '.join(self.missing_queries)}. These metrics are treated as missing and trigger "
                "no evictions. To include them, run `bayplan record` with this policy"
            )
        if empty := [name for name, series in self._series.items() if not series.row]:
            yield f"recorded, but with no samples: {', '.join(empty)}"
        if failed := [name for name, series in self._series.items() if series.row and series.failed_steps]:
            yield f"queries failed intermittently while recording, leaving gaps: {', '.join(failed)}"
        if self._series and self.policy.signals.step < recording.header.step:
            yield f"signals.step is shorter than the recording's {recording.header.step:g}s, so samples repeat"
        if self._enrolled:
            yield (
                f"judged as if enrolled: {format_count(self._enrolled.total(), 'pod')} of "
                f"{', '.join(sorted(self._enrolled))}. In the cluster, pods move for load only if Bayplan places them; "
                "--keep-schedulers replays that"
            )
        if self.policy.drains.enabled:
            yield "drains happen as recorded, whatever `drains` says; try that section with `bayplan simulate`"
        yield from selection_warnings(self.policy, _pods_after_enrolment(self.policy, recording))

    def _install(self) -> None:
        cluster = self.cluster
        server = self.cluster.server
        snapshot = self._recording.snapshot
        kubelets = Kubelets(start_after=2.0, gets_ready=self._controller.gets_ready)
        server.replace_controllers(self._controller, kubelets, DisruptionController())
        for kind in DESCHEDULER_KINDS:
            if kind.name in snapshot.cluster.unreadable:
                refusal = Failure(
                    HTTPStatus.FORBIDDEN, "Forbidden", "this resource could not be read during the recording"
                )
                server.faults.add(Fail(refusal), path=kind.path, times=math.inf)
        for record in snapshot.records:
            if record.at < self._recording.start:
                created = {"metadata": {"creationTimestamp": timestamp(record.at)}}
                server.put(merged(encode_record(record, OWN), created))
        cluster.scraper.replayed = self._signals
        cluster.install(dump(self.policy), drained=False)
        cluster.kube_scheduler.scheduler_names.update(pod.scheduler_name for pod in _all_pods(self._recording))


def _all_pods(recording: Recording) -> list[Pod]:
    snapshots = (recording.snapshot, *(change.changed for change in recording.changes))
    return [*{uid: pod for snapshot in snapshots for uid, pod in snapshot.cluster.pods.items()}.values()]


def _pods_after_enrolment(policy: Policy, recording: Recording) -> list[Pod]:
    """Return every recorded pod, with the scheduler that its replacement would get."""
    pods = _all_pods(recording)
    if not policy.enrols:
        return pods
    cluster = with_enrolment(recording.snapshot.cluster, Enrolment(enabled=True, working=True), policy)
    return [replace(pod, scheduler_name=next_scheduler(pod, cluster)) for pod in pods]


def _other_schedulers(policy: Policy, recording: Recording) -> Counter[str]:
    """Count, by scheduler, the pods that only their scheduler keeps from being moved for load or by a plan."""
    scope = PodScope.under(policy, recording.header.namespace)
    if policy.steers_by_webhook:
        scope = PodScope.under(policy, recording.header.namespace, recording.snapshot.cluster)
    pods = _pods_after_enrolment(policy, recording) if policy.needs_steering else ()
    return Counter(pod.scheduler_name for pod in pods if scope.only_scheduler_differs(pod))


def _without_unrecorded_cache(policy: Policy, recording: Recording) -> Policy:
    """Drop the queries for page cache that a recording lacks, as earlier ones do. The cache is then unknown."""
    digests = query_digests(policy)
    signals = policy.signals
    resources = {
        name: signal.model_copy(update={"cache": None})
        for name, signal in signals.resources.items()
        if "cache" in signal.queries() and digests[f"{name}.cache"] not in recording.series
    }
    changed = signals.model_copy(update={"resources": {**signals.resources, **resources}})
    return policy.model_copy(update={"signals": changed}) if resources else policy


def _adapted(policy: Policy, recording: Recording, *, schedulers: Sequence[str]) -> Policy:
    """Return the policy for the simulated cluster, with the recorded rate windows and further schedulers in scope."""
    digests = query_digests(policy, recorded=recording.series)
    recorded = recording.header.rate_windows
    adaptive = digests if policy.signals.source == "metrics-server" else adaptive_queries(policy)
    windows = {name: recorded[digests[name]] for name in adaptive if digests[name] in recorded}
    policy = with_rate_windows(with_queries(policy), windows)
    served = {"api_version": SCALABLE_KIND.api_version, "resource": SCALABLE_KIND.plural}
    owners = {owner.kind: owner.model_copy(update=served) for owner in policy.eviction.scalable_owners}
    protected = {*policy.eviction.protected_namespaces, recording.header.namespace}
    changes = {"scalable_owners": tuple(owners.values()), "protected_namespaces": tuple(sorted(protected))}
    scope = policy.scope.model_copy(
        update={"scheduler_names": (*dict.fromkeys((*policy.scope.scheduler_names, *schedulers)),)}
    )
    return policy.model_copy(update={"scope": scope, "eviction": policy.eviction.model_copy(update=changes)})


def recording_notes(recording: Recording) -> Iterator[str]:
    """Yield notes on which parts of a replay are simulated, and which information the recording lacks."""
    yield (
        "kube-scheduler, kubelets and controllers are simulated. An evicted pod uses its whole grace period; its "
        "replacement is Ready 2 s after binding. NetworkPolicies and quotas, which can forbid a surge, are "
        "not recorded."
    )
    yield from (f"{kind}: {why}." for kind, why in recording.snapshot.lacks.items())
    if recording.from_snapshot:
        yield "A snapshot contains no metrics or history, so only scheduling and plans are replayed."
    else:
        yield (
            "A moved pod keeps its recorded usage, and its SLO metric is set to the median of the replicas that did "
            "not move. Moves do not change the recorded pressure, the SLO metrics of other pods, or resources whose "
            "usage is not a sum over pods. Overload before and after is therefore an estimate from usage alone."
        )
    if recording.start + recording.header.step <= recording.snapshot.cluster.now:
        yield (
            "Pods that ended before the recording began are missing, but their load still shows in the node metrics. "
            "A pod created during the replayed period appears on its node at the time it was bound. Until then, the "
            "resources it requests are reserved."
        )
    snapshots = (recording.snapshot, *(change.changed for change in recording.changes))
    records = {record.name: record for snapshot in snapshots for record in snapshot.records}
    if real := [record for record in records.values() if record.counts and record.at >= recording.start]:
        yield f"Bayplan evicted {len(real)} pod(s) during the recording. Every replay includes these evictions."
    if unreadable := sorted(set(chain.from_iterable(snapshot.cluster.unreadable for snapshot in snapshots))):
        yield f"These resources could not be read during all or part of the recording: {', '.join(unreadable)}."
    if recording.header.masked:
        yield (
            "Names are masked. To match namespaces or labels in a policy, use the masked names that "
            "`bayplan record` printed."
        )
    if recording.truncated:
        yield "The last line of the file is incomplete and was skipped."
