"""Records snapshots (frames) of a simulated cluster, and writes them as a standalone HTML page with a time slider."""

import threading
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from extender.caches import CompiledPolicy
from extender.page.document import render_document
from extender.page.drains import HoldWatch
from extender.page.frames import FrameReader, describe_pod
from extender.page.timeline import Json
from extender.replica_state import ReplicaState, WatchDispatcher, watched_kinds
from extender.scores.polling import Poller, Sources
from policies.values.cluster import SLOTS
from simulator.cluster import SimulatedCluster
from simulator.kube.server import NonBlockingApi
from simulator.prometheus import InProcessSlacks, extender_reader
from simulator.services import OWN, policy_file
from simulator.true_troubles import TrueTroubles
from sources.kube.informers import ClusterWatch, WatchSettings
from sources.output_files import write_whole
from sources.signals.reader import Inventory

MAX_FRAMES: Final = 500
MAX_NODE_ROWS: Final = 200_000  # in all frames of a run: about 20 MB
_ROWS_PER_SERVICE: Final = 4  # by size; the same goes for a line that needs attention


class PageRecorder:
    """Collects the frames of one run, starting at the current time. It writes nothing to the cluster.

    Headroom and slack are computed with the installed policy. If Bayplan is not installed, `policy` (YAML) is used.

    Raises:
        ValueError: there is neither an extender nor a policy.
    """

    def __init__(self, cluster: SimulatedCluster, *, name: str, policy: str | None = None) -> None:
        self._cluster = cluster
        self._name = name
        self._start = cluster.clock.now()
        self._installed = cluster.extender is not None or bool(cluster.steering)
        compiled = _measuring_policy(cluster, policy)
        self._replica = _PassiveReplica(cluster, compiled)
        self._truth = TrueTroubles(cluster, compiled.policy, installed=self._installed)
        self._reader = FrameReader(self._replica.memory, holds=self._replica.holds)
        self._frames: dict[int, Json] = {}  # keyed by capture number
        self._stride = 1
        self._summaries: list[Json] = []
        self._decisions: dict[str, Json] = {}  # the last state of each, since records expire
        self._pods = _VersionedRows()
        self._plans = _VersionedRows()
        self._moves = _VersionedRows()
        self._findings = _VersionedRows()

    def capture(self, events: Iterable[str] = ()) -> None:
        """Add a frame of the current state, with the `events` that occurred since the last frame."""
        now = self._cluster.clock.now()
        # Events are dated at the start of their step, so that they precede what they caused.
        began = self._summaries[-1]["at"] if self._summaries else self._start
        self._replica.sync()
        frame = self._reader.frame(now=now, warnings=self._warnings())
        if not self._installed:
            frame["waiting"] = []
        self._truth.add_to(frame)
        for text in events:
            key = f"event/{len(self._decisions)}"
            self._decisions[key] = {"id": key, "kind": "event", "at": began, "reason": _encodable(text)}
        self._decisions |= {decision["id"]: decision for decision in frame.pop("decisions")}
        self._moves.update({key: decision for key, decision in self._decisions.items() if "outcome" in decision}, now)
        self._plans.update({plan["id"]: plan for plan in frame.pop("plans")}, now)
        finding = frame["consolidation"].pop("finding")
        self._findings.update({"": finding} if finding else {}, now)
        self._pods.update({pod.uid: describe_pod(pod) for pod in self._reader.pods()}, now)
        kinds = Counter(decision["kind"] for decision in self._decisions.values())
        frame["summary"] |= {"evicted": kinds["evicted"] + kinds["moved"], "observed": kinds["observed"]}
        self._keep(frame)

    @property
    def summary(self) -> Json:
        """The key figures of the newest frame."""
        return self._summaries[-1]

    def recording(self) -> Json:
        """Return the run in the format that the page reads."""
        return {
            "name": _encodable(self._name),
            "start": self._start,
            "installed": self._installed,
            "frames": [*self._frames.values()],
            "summaries": self._summaries,
            "decisions": [decision for decision in self._decisions.values() if "outcome" not in decision],
            "moves": self._moves.versions,
            "plans": self._plans.versions,
            "findings": self._findings.versions,
            "pods": self._pods.versions,
        }

    def _warnings(self) -> Iterator[str]:
        if self._cluster.webhooks is not None and self._cluster.extender is None:
            yield "The extender is down: kube-scheduler places pods without it."
        yield from (f"{source}: {text}" for source, text in self._replica.errors().items())

    def _keep(self, frame: Json) -> None:
        """Drop frames to stay within the limits, keeping the newest frame and evenly spaced earlier ones."""
        lines = *(frame["objectives"] or {}).get("services", ()), *frame["waiting"], *frame["troubles"]
        rows = len(frame["nodes"]) + _ROWS_PER_SERVICE * len(lines)
        limit = max(2, min(MAX_FRAMES, MAX_NODE_ROWS // max(1, rows)))
        while sum(number % self._stride == 0 for number in self._frames) >= limit:
            self._stride *= 2
        self._frames = {number: frame for number, frame in self._frames.items() if number % self._stride == 0}
        self._frames[len(self._summaries)] = frame
        self._summaries.append(frame["summary"])


@dataclass(frozen=True, slots=True, kw_only=True)
class RunSummary:
    """What a saved page shows first. A row of `totals` is a label, followed by one value for each run."""

    description: str = ""
    totals: Sequence[Sequence[str]] = ()
    warnings: Sequence[str] = ()


def write_page(
    file: Path,
    runs: Sequence[PageRecorder],
    *,
    title: str,
    notes: Sequence[str] = (),
    summary: RunSummary | None = None,
) -> None:
    """Write an HTML page for one run, or for two runs to compare.

    The page opens on the first run. `notes` describe what is simulated.

    Raises:
        OSError: the file cannot be written.
    """
    summary = summary or RunSummary()
    recording = {
        "runs": [run.recording() for run in runs],
        "notes": [*map(_encodable, notes)],
        "description": _encodable(summary.description),
        "totals": [*map(list, summary.totals)],
        "warnings": [*map(_encodable, summary.warnings)],
    }
    write_whole(render_document(_encodable(title), recording).encode(), file)


def _measuring_policy(cluster: SimulatedCluster, text: str | None) -> CompiledPolicy:
    if cluster.extender is not None:
        return cluster.extender.service.memory.compiled_policies.current
    if cluster.steering and cluster.descheduler is not None:
        loaded = cluster.descheduler.process.setting.policy.current
    elif text is not None:
        loaded = policy_file(text).current
    else:
        raise ValueError("the cluster has no extender; call install() first, or pass a policy")
    return CompiledPolicy.of(loaded.policy, digest=loaded.hash, own_namespace=OWN)


def _encodable(text: str) -> str:
    """Replace the lone surrogates that come from non-UTF-8 file names, so that the text can be encoded."""
    return text.encode(errors="replace").decode()


class _VersionedRows:
    """The history of table rows that rarely change. Each version of a row is stored once, with `from` and `until`."""

    def __init__(self) -> None:
        self.versions: list[Json] = []
        self._current: dict[str, Json] = {}

    def update(self, rows: Mapping[str, Json], now: float) -> None:
        """Record the rows that exist now, by key."""
        for key in [key for key, version in self._current.items() if version["row"] != rows.get(key)]:
            self._current.pop(key)["until"] = now
        for key, row in rows.items():
            if key not in self._current:
                self._current[key] = {"from": now, "row": row}
                self.versions.append(self._current[key])


class _PassiveReplica:
    """A read-only extender replica that only fills its caches. It has no webhooks, Lease or pod.

    Unlike the cluster's own extender, it exists in every run and can be updated for a frame without affecting the run.
    """

    def __init__(self, cluster: SimulatedCluster, compiled: CompiledPolicy) -> None:
        self._clock = clock = cluster.clock
        self.memory = ReplicaState(compiled)
        cache = self.memory.cache
        # Do not watch the plan slot: this replica polls too rarely to see renewals and would warn that they stopped.
        kinds = tuple(kind for kind in watched_kinds(OWN) if kind.name != SLOTS)
        self._watch = ClusterWatch(
            NonBlockingApi(cluster.server, "page"),
            settings=WatchSettings(kinds=kinds, clock=clock),
            on_change=WatchDispatcher(memory=self.memory, clock=clock),
        )
        self.holds = HoldWatch(NonBlockingApi(cluster.server, "page"), self.memory, namespace=OWN, clock=clock)
        sources = Sources(
            signals=extender_reader(compiled.policy, cluster.scraper, lambda: Inventory(nodes=cache.nodes), clock),
            slacks=InProcessSlacks(compiled.policy, cluster.scraper, cache.pods, clock),
        )
        self._poller = Poller(self.memory, sources, clock=clock)
        self._poll()

    def sync(self) -> None:
        """Apply pending watch events."""
        self._watch.step(threading.Event())
        self.holds.step(threading.Event())

    def errors(self) -> dict[str, str]:
        """Return the errors of watches and queries."""
        return {
            **self._watch.troubles(),
            **self.memory.scores.readings.history.failures,
            **self._poller.sources.troubles(),
        }

    def _poll(self) -> None:
        """Read the signals at every `signals.step`, even between frames, because averages need all samples."""
        self.sync()
        self._poller.poll()
        self._clock.call_after(self.memory.compiled_policies.current.policy.signals.step, self._poll)
