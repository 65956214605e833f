"""The resources that `signals.source: metrics-server` measures."""

from typing import Any, Final

# As in the preset, with the name of a figure in place of each query. A policy may drop queries.
KEPT_RESOURCES: Final[dict[str, dict[str, Any]]] = {
    "cpu": {
        **dict.fromkeys(("node", "pod", "workload", "history"), "usage"),
        "pressure": "estimated",
        "podPer": "allocatable",
        "additive": True,
    },
    "memory": {
        **dict.fromkeys(("node", "pod"), "workingSet"),
        "nodePer": "allocatable",
        "podPer": "allocatable",
        "full": 0.95,
        "additive": True,
    },
}
