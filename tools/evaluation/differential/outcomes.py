"""What one run did to the workloads and the actors. It follows every write, so that no short dip is missed."""

import math
from collections import defaultdict
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Literal, NamedTuple

from evaluation.differential.scenes import NAMESPACE
from simulator.kube.objects import Raw
from simulator.kube.server import ApiServer
from simulator.kube.store import StoreChange
from simulator.kube.writes import PODS, Writer, is_ready


class Request(NamedTuple):
    """One call of the Eviction API. `actor` is an index into the scene's actors."""

    at: float
    actor: int
    workload: str
    pod: str
    answer: Literal["accepted", "held", "refused by a PDB"]


class PodChange(NamedTuple):
    """A pod has entered a state."""

    at: float
    workload: str
    pod: str
    node: str
    state: Literal["Pending", "starting", "Ready", "stopping", "gone"]
    detached: bool = False


class CutShutdown(NamedTuple):
    """A pod `lost` so many seconds of its grace period, when the notice of an `actor` ended."""

    lost: float
    workload: str
    pod: str
    actor: int


@dataclass(slots=True, kw_only=True)
class Outcome:
    """One run. Times are seconds since the first actor began."""

    ready: dict[str, list[tuple[float, int]]] = field(default_factory=dict)  # by workload, each new count
    cuts: list[CutShutdown] = field(default_factory=list)
    finished: dict[int, float] = field(default_factory=dict)  # by actor
    gave_up: dict[int, float] = field(default_factory=dict)
    requests: list[Request] = field(default_factory=list)
    changes: list[PodChange] = field(default_factory=list)
    remarks: list[tuple[float, str]] = field(default_factory=list)
    moved: dict[str, str] = field(default_factory=dict)  # by pod, the rule for which Bayplan itself began to move it
    seconds: float = 0.0
    rested: bool = True

    def fewest_ready(self, workload: str) -> int:
        """Return the fewest Ready pods that a workload had."""
        return min(count for _, count in self.ready[workload])

    def find_felling(self, workload: str) -> list[Request]:
        """Return the evictions by which a workload fell to its fewest Ready pods."""
        falls = {at for at, count in self.ready[workload] if count == self.fewest_ready(workload)}
        own = (one for one in self.requests if one.workload == workload and one.answer == "accepted")
        return [one for one in own if one.at in falls]

    def left_at(self) -> dict[str, float]:
        """Return when each pod was told to stop, by whomever."""
        return {one.pod: one.at for one in reversed(self.changes) if one.state in {"stopping", "gone"}}

    def next_ready_at(self, workload: str) -> float:
        """Return when a workload's first new pod became Ready."""
        created = {one.pod for one in self.changes if one.workload == workload and one.state == "Pending"}
        return min((one.at for one in self.changes if one.pod in created and one.state == "Ready"), default=math.inf)

    def downtime(self, workload: str, *, until: float) -> float:
        """Return for how long a workload had no Ready pod. A run at rest stays as it is."""
        spans = pairwise([*self.ready[workload], (until, 0)])
        return sum(end - start for (start, count), (end, _) in spans if not count)


class Recorder:
    """Fills an outcome from now on. `pods` has the last change of each pod that exists."""

    def __init__(self, server: ApiServer) -> None:
        self.outcome = Outcome()
        self.pods = {one.pod: one for one in (_read(pod, at=0.0) for pod in server.peek("pods") if _is_watched(pod))}
        self._server, self._began = server, server.monotonic()
        self._said: dict[str, str] = defaultdict(str)
        for one in self.pods.values():
            self._count(one.workload)
        server.join(self)

    @property
    def now(self) -> float:
        """The seconds since the recording began."""
        return self._server.monotonic() - self._began

    def remark(self, subject: str, text: str) -> None:
        """Add a line to the timeline, unless it repeats the last one on its subject."""
        if self._said[subject] != text:
            self._said[subject] = text
            self.outcome.remarks.append((self.now, f"{subject}: {text}"))

    def react(self, change: StoreChange, writer: Writer) -> None:  # noqa: ARG002  # the controller protocol
        """Record a change of a pod, a hold or a move."""
        if change.kind.name == "EvictionHold" and (status := change.now.get("status")):
            self.remark(f"hold of {change.now['spec']['pod']['name']}", f"{status['phase']}, {status.get('message')}")
        if change.kind.name == "EvictionRecord" and change.type == "ADDED":
            pod, rule = change.now["spec"]["pod"]["name"], change.now["spec"]["rule"]
            self.outcome.moved[pod] = rule
            self.remark(f"move of {pod}", rule)
        if change.kind is not PODS or not _is_watched(change.now):
            return
        new = _read(change.now, at=self.now)
        if change.type == "DELETED":
            new = new._replace(state="gone")
            del self.pods[new.pod]
        elif new.pod in self.pods and self.pods[new.pod]._replace(at=new.at) == new:
            return
        else:
            self.pods[new.pod] = new
        self.outcome.changes.append(new)
        place = f" on {new.node}" if new.node else ""
        self.remark(new.pod, f"{new.state}{place}{', detached' * new.detached} ({self._count(new.workload)} Ready)")

    def _count(self, workload: str) -> int:
        count = sum(one.workload == workload and one.state == "Ready" for one in self.pods.values())
        counts = self.outcome.ready.setdefault(workload, [])
        if not counts or counts[-1][1] != count:
            counts.append((self.now, count))
        return count


def _is_watched(pod: Raw) -> bool:
    return bool(pod["metadata"]["namespace"] == NAMESPACE)


def _read(pod: Raw, *, at: float) -> PodChange:
    meta, node = pod["metadata"], pod["spec"].get("nodeName", "")
    new = PodChange(at, meta["labels"]["app"], meta["name"], node, "Pending", "pod-template-hash" not in meta["labels"])
    if "deletionTimestamp" in meta:
        return new._replace(state="stopping", detached=False)
    return new._replace(state="Ready" if is_ready(pod) else "starting") if node else new
