"""Puts a service's state into words for `status` and `explain`."""

from collections.abc import Mapping
from typing import Any


def service_cells(service: Mapping[str, Any]) -> tuple[str, str, str]:
    """Return a service's name, its state, and its latency with what is being done."""
    replicas = service["replicas"]
    state = service["state"] + (f" by {replicas['missing']} of {replicas['measured']}" if replicas["missing"] else "")
    return service["name"], state, "; ".join(filter(None, (service["message"], service["action"])))
