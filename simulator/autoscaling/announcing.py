"""What Cluster Autoscaler tells the cluster: Events about pods, and its status."""

import math
from datetime import UTC, datetime
from typing import Final

from simulator.kube.encoding import manifest
from simulator.kube.objects import Raw, kind_of, timestamp
from simulator.kube.writes import Writer
from sources.kube.scale_ups import STATUS_NAME, STATUS_UPDATED

_REPEATS_AFTER: Final = 300.0  # it drops a pod's further Events of one reason for so long


class Announcer:
    """Writes the Events, and the status whenever that changes or gets old."""

    def __init__(self) -> None:
        self._told: dict[tuple[str, str], float] = {}
        self._status: tuple[bool, float] | None = None

    def tell(self, pod: Raw, writer: Writer, *, buying: bool) -> None:
        """Say whether a node was ordered for a pod."""
        reason = "TriggeredScaleUp" if buying else "NotTriggerScaleUp"
        now = writer.clock.now()
        about = {name: pod["metadata"][name] for name in ("namespace", "name", "uid")}
        if now - self._told.get((about["uid"], reason), -math.inf) < _REPEATS_AFTER:
            return
        self._told[about["uid"], reason] = now
        event = manifest("events", namespace=about["namespace"], name=f"{about['name']}.{reason.lower()}.{now:.0f}")
        event["involvedObject"] = about | {"kind": "Pod"}
        message = "a node was ordered" if buying else "no node can be added"
        event |= {"type": "Normal", "reason": reason, "message": message, "lastTimestamp": timestamp(now)}
        writer.put(event, kind_of(event))

    def write_status(self, writer: Writer, *, buying: bool) -> None:
        """Say whether any node is on its way."""
        now = writer.clock.now()
        if self._status == (status := (buying, now // _REPEATS_AFTER)):
            return
        self._status = status
        updated = {STATUS_UPDATED: f"{datetime.fromtimestamp(now, UTC):%Y-%m-%d %H:%M:%S %z %Z}"}
        text = f"clusterWide:\n  scaleUp:\n    status: {'InProgress' if buying else 'NoActivity'}\n"
        raw = manifest("configmaps", namespace="kube-system", name=STATUS_NAME, annotations=updated)
        writer.put(raw | {"data": {"status": text}}, kind_of(raw))
