"""Patches that close a node with Bayplan's taint and open it again, for consolidation.

A patch replaces the whole list of taints, so each is conditional on the node's UID and resourceVersion. One that
arrives late, or after an autoscaler has added its own taint, changes nothing.

A request that fails raises `ApiError`. The node may then have changed or not.
"""

import logging
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any, Final

from descheduler.evictor import CALL_SECONDS, READ_SECONDS
from policies.values.cluster import CLOSED_TAINT, Node, is_closed
from policies.values.handover import OpenCause, format_time
from policies.values.pods import CLOSED_BY, CLOSED_UNTIL, HANDOVER_MARKS, OPENED_AT, OPENED_BECAUSE
from sources.kube import listing
from sources.kube.api import MERGE_PATCH, ApiError, Conflict, KubeApi, NotFound, Undecodable
from sources.kube.decode.objects import decode_node

_LOG: Final = logging.getLogger("descheduler.closing")
_NODES: Final = "/api/v1/nodes"
_ATTEMPTS: Final = 3  # after conflicts: a kubelet writes its node's status now and then
_NO_MARKS: Final = dict.fromkeys(HANDOVER_MARKS)

Condition = Callable[[Node], bool]
"""Asked with the node as it was just read, right before each patch."""


def close_node(api: KubeApi, name: str, *, by: str, until: float, only_if: Condition) -> Node | None:
    """Close a node and return it. Return None if it is gone or `only_if` refuses."""
    return _change(api, name, {CLOSED_BY: by, CLOSED_UNTIL: format_time(until)}, closed=True, only_if=only_if)


def open_node(api: KubeApi, name: str, cause: OpenCause, *, at: float, only_if: Condition) -> Node | None:
    """Open a node, note when and why, and return it. Return None if it is gone or `only_if` refuses."""
    return _change(api, name, {OPENED_AT: format_time(at), OPENED_BECAUSE: cause}, closed=False, only_if=only_if)


def unmark_node(api: KubeApi, name: str, *, only_if: Condition) -> Node | None:
    """Remove the taint and all of Bayplan's annotations from a node. Return None if it is gone or `only_if` refuses."""
    return _change(api, name, {}, closed=False, only_if=only_if)


def list_marked(api: KubeApi) -> list[Node]:
    """Return the nodes that have Bayplan's taint or annotations."""
    nodes = listing.list_kind(api, listing.NODES).values.values()
    return [node for node in nodes if is_closed(node) or not node.annotations.keys().isdisjoint(HANDOVER_MARKS)]


def open_all(api: KubeApi, cause: OpenCause, *, at: float) -> tuple[list[str], list[str]]:
    """Open every closed node. Return the names of those that were opened, and of those for which that failed."""
    opened = []
    left = []
    for node in filter(is_closed, list_marked(api)):
        try:
            if open_node(api, node.name, cause, at=at, only_if=is_closed) is not None:
                opened.append(node.name)
        except ApiError as error:
            _LOG.warning("failed to open node %s: %s", node.name, error)
            left.append(node.name)
    return opened, left


def _change(api: KubeApi, name: str, marks: Mapping[str, str], *, closed: bool, only_if: Condition) -> Node | None:
    for _ in range(_ATTEMPTS - 1):
        with suppress(Conflict):
            return _try_change(api, name, marks, closed=closed, only_if=only_if)
    return _try_change(api, name, marks, closed=closed, only_if=only_if)


def _try_change(api: KubeApi, name: str, marks: Mapping[str, str], *, closed: bool, only_if: Condition) -> Node | None:
    # A list, because the descheduler has no permission to get nodes.
    found = api.request("GET", _NODES, query={"fieldSelector": f"metadata.name={name}"}, timeout=READ_SECONDS)
    raw = next(iter(found.body.get("items") or ()), None)
    if raw is None or not only_if(_decode(raw)):
        return None
    taints = [taint for taint in (raw.get("spec") or {}).get("taints") or () if taint["key"] != CLOSED_TAINT.key]
    if closed:
        taints.append({"key": CLOSED_TAINT.key, "effect": CLOSED_TAINT.effect})
    conditions = {key: raw["metadata"][key] for key in ("uid", "resourceVersion")}
    body = {"metadata": {**conditions, "annotations": {**_NO_MARKS, **marks}}, "spec": {"taints": taints or None}}
    try:
        patched = api.request("PATCH", f"{_NODES}/{name}", body=body, content_type=MERGE_PATCH, timeout=CALL_SECONDS)
    except NotFound:
        return None
    return _decode(patched.body)


def _decode(raw: Mapping[str, Any]) -> Node:
    try:
        return decode_node(raw)
    except (KeyError, TypeError, ValueError, AttributeError) as error:
        raise Undecodable(f"expected a node, got a malformed object ({error!r})") from error
