"""Measures what the users of an autoscaled cluster would notice. Downtime and waits follow every API write."""

from collections import Counter, defaultdict
from dataclasses import dataclass, field

from policies.values.cluster import is_closed
from simulator.autoscaling.nodes import ScalingLog
from simulator.controllers.replicas import is_active
from simulator.controllers.standard import NODES
from simulator.kube.objects import Raw
from simulator.kube.store import StoreChange
from simulator.kube.writes import PODS, Writer, is_ready
from sources.kube.custom_resources import decode_record
from sources.kube.decode.objects import decode_node


@dataclass
class _Spans:
    """Periods by the name of what they are about, and the total seconds of those that have ended."""

    since: dict[str, float] = field(default_factory=dict)
    ended: float = 0.0

    def set(self, name: str, now: float, *, lasts: bool) -> None:
        if lasts:
            self.since.setdefault(name, now)
        else:
            self.ended += now - self.since.pop(name, now)

    def seconds(self, now: float) -> float:
        return self.ended + sum(now - since for since in self.since.values())


class ServiceMeter:
    """Follows the Ready pods of each workload, the unschedulable pods, and Bayplan's evictions.

    A workload without a Ready pod is charged to Bayplan, unless the autoscaler evicted its last one from a node that
    Bayplan had never closed.
    """

    def __init__(self, log: ScalingLog) -> None:
        self.ready: dict[str, set[str]] = defaultdict(set)
        self.records: dict[str, Raw] = {}
        self._log = log
        self._closed: set[str] = set()
        self._drained, self._down, self._waits = _Spans(), _Spans(), _Spans()

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Record a change to a pod, a node or an eviction record."""
        raw, uid, now = change.now, change.now["metadata"]["uid"], writer.clock.monotonic()
        if change.kind.plural == "evictionrecords":
            self.records[uid] = raw
        elif change.kind is NODES and is_closed(decode_node(raw)):
            self._closed.add(raw["metadata"]["name"])
        elif change.kind is PODS and (app := (raw["metadata"].get("labels") or {}).get("app")):
            exists, ready = change.type != "DELETED" and is_active(raw), self.ready[app]
            conditions = (raw.get("status") or {}).get("conditions") or ()
            self._waits.set(uid, now, lasts=exists and any(one.get("reason") == "Unschedulable" for one in conditions))
            if exists and is_ready(raw):
                ready.add(uid)
                self._drained.set(app, now, lasts=False)
                self._down.set(app, now, lasts=False)
            elif uid in ready:
                ready.remove(uid)
                drained = uid in self._log.evicted and raw["spec"]["nodeName"] not in self._closed
                (self._drained if drained else self._down).set(app, now, lasts=not ready)

    def totals(self, now: float) -> Counter[str]:
        """Return the figures that add up over time, from the start until now."""
        moves = [record for record in map(decode_record, self.records.values()) if record.uses_limits]
        return Counter(
            node_seconds=round(self._log.node_seconds),
            bayplan_moves=len(moves),
            autoscaler_moves=len(self._log.evicted),
            bayplan_gap_seconds=round(self._down.seconds(now)),
            autoscaler_gap_seconds=round(self._drained.seconds(now)),
            pending_pod_seconds=round(self._waits.seconds(now)),
        )
