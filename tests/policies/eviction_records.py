"""Makes the record of a recent eviction of the workload `web`."""

from typing import Any

from policies.values.cluster import WorkloadRef
from policies.values.evictions import EvictionRecord, RecordState
from tests.builders import NOW

WEB = WorkloadRef("Deployment", "default", "web")


def make_record(name: str = "u1", *, node: str = "n1", at: float = NOW - 60, **changes: Any) -> EvictionRecord:
    defaults: dict[str, Any] = {
        "pod_uid": name,
        "pod": "web-0",
        "namespace": "default",
        "rule": "buoyancy",
        "reason": "cpu",
        "state": RecordState.ACCEPTED,
        "workload": WEB,
    }
    return EvictionRecord(name=name, node=node, at=at, **(defaults | changes))
