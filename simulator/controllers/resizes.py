"""In-place resizes, which a kubelet grants as soon as they fit beside what it has granted to other pods."""

from collections.abc import Mapping
from typing import Final

from policies.values.resources import total
from simulator.kube.objects import Raw, kind_named, merged
from simulator.kube.store import Key, StoreChange, key_of
from simulator.kube.writes import PODS, Writer, with_condition
from sources.kube.decode.fields import resources
from sources.kube.decode.pods import decode_pod
from sources.kube.decode.requests import pod_requests

_PENDING: Final = "PodResizePending"


def resize_pod(key: Key, requests: Mapping[str, str], writer: Writer) -> None:
    """Change the requests of a running pod's first container, like the subresource `resize`."""
    pod = writer.require(PODS, key)
    first, *others = pod["spec"]["containers"]
    spec = pod["spec"] | {"containers": [merged(first, {"resources": {"requests": dict(requests)}}), *others]}
    status = pod["status"] if _answer(pod) else _granting(pod)
    metadata = pod["metadata"] | {"generation": pod["metadata"].get("generation", 1) + 1}
    _judge(pod | {"metadata": metadata, "spec": spec, "status": status}, writer)


class DeferredResizes:
    """Tries the deferred resizes of a node again whenever one of its pods changes."""

    def __init__(self) -> None:
        self._waiting: dict[Key, str] = {}

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Grant the resizes that fit after a change to a pod."""
        node = change.now["spec"].get("nodeName") if change.kind is PODS else None
        if node and _answer(change.now) == "Deferred":
            self._waiting[key_of(change.now)] = node
        for key in [key for key, name in self._waiting.items() if name == node]:
            pod = writer.store.get(PODS, key)
            if pod is None or _answer(pod) != "Deferred":
                self._waiting.pop(key, None)
            elif node not in writer.lost_nodes and _why_not_granted(pod, writer) is None:
                _judge(pod, writer)


def _answer(pod: Raw) -> str | None:
    status = pod.get("status") or {}
    reasons = (condition.get("reason") for condition in status.get("conditions") or () if condition["type"] == _PENDING)
    answer: str | None = next(reasons, status.get("resize"))
    return answer


def _judge(pod: Raw, writer: Writer) -> None:
    why = _why_not_granted(pod, writer)
    now = writer.clock.now()
    status = with_condition(pod["status"], _PENDING, "True", at=now, reason=why) if why else _granting(pod)
    writer.store.replace(PODS, pod | {"status": status})


def _why_not_granted(pod: Raw, writer: Writer) -> str | None:
    name = pod["spec"]["nodeName"]
    wanted = pod_requests(pod["spec"], {})
    node = writer.store.get(kind_named("nodes"), ("", name))
    room = resources(node["status"]["allocatable"] if node else None)
    if wanted.lacking(room):
        return "Infeasible"
    there = (resident for resident in writer.store.all(PODS) if resident["spec"].get("nodeName") == name)
    decoded = (decode_pod(resident) for resident in there if key_of(resident) != key_of(pod))
    others = [other for other in decoded if not other.ended]
    requested = total(other.requests for other in others)
    deferred = total(other.deferred for other in others if other.deferred is not None)
    held = requested - deferred
    return "Deferred" if wanted.lacking(room - held) else None


def _granting(pod: Raw) -> Raw:
    """Return a pod's status with the requests of its spec granted."""
    known = {status["name"]: status for status in pod["status"].get("containerStatuses") or ()}
    for container in pod["spec"]["containers"]:
        requests = (container.get("resources") or {}).get("requests") or {}
        name = container["name"]
        known[name] = known.get(name, {"name": name}) | {"allocatedResources": requests}
    conditions = [condition for condition in pod["status"].get("conditions") or () if condition["type"] != _PENDING]
    status = {name: value for name, value in pod["status"].items() if name != "resize"}
    return status | {"conditions": conditions, "containerStatuses": [*known.values()]}
