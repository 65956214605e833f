"""Find the pods that have Bayplan's scheduling gate, nominate a node for them, and lift the gate."""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any, Final

from policies.values.pods import Pod
from policies.values.steering import GATE, PROBE_EVENT
from sources.kube import listing
from sources.kube.api import MERGE_PATCH, ApiError, Conflict, KubeApi, NotFound
from sources.kube.decode.fields import decode_checked
from sources.kube.decode.pods import decode_pod

_CALL_SECONDS: Final = 2.0
_ATTEMPTS: Final = 3


@dataclass(frozen=True, slots=True)
class UnboundPod:
    """A pod without a node, the names of its scheduling gates, and the version on which a write is conditional."""

    pod: Pod
    gates: tuple[str, ...]
    resource_version: str


def _decode(raw: Mapping[str, Any]) -> UnboundPod:
    gates = tuple(gate["name"] for gate in raw["spec"].get("schedulingGates") or ())
    return UnboundPod(decode_pod(raw), gates, raw["metadata"]["resourceVersion"])


UNBOUND_PODS: Final = listing.WatchedKind(
    name=listing.PODS.name,
    path=listing.PODS.path,
    decode=_decode,
    key=listing.PODS.key,
    select={"fieldSelector": "spec.nodeName="},
)


def list_gated(api: KubeApi) -> list[UnboundPod]:
    """Return the cluster's pods that have our gate."""
    return [pod for pod in listing.list_kind(api, UNBOUND_PODS).values.values() if GATE in pod.gates]


def nominate(api: KubeApi, unbound: UnboundPod, node: str | None) -> UnboundPod:
    """Set or clear the node that kube-scheduler tries first.

    Raises:
        ApiError: the write failed; `Conflict` if the pod has changed.
    """
    raw = _patch(api, unbound, "/status", status={"nominatedNodeName": node})
    return replace(unbound, resource_version=raw["metadata"]["resourceVersion"])


def lift_gate(api: KubeApi, unbound: UnboundPod) -> None:
    """Remove our gate, and no other. It is no error if the gate or the pod is gone.

    Raises:
        ApiError, MalformedObject: the pod may still have the gate.
    """
    for left in reversed(range(_ATTEMPTS)):
        try:
            with suppress(NotFound):
                other_gates = [{"name": gate} for gate in unbound.gates if gate != GATE]
                _patch(api, unbound, spec={"schedulingGates": other_gates})
        except Conflict:
            if not left:
                raise
            if (fresh := _read_again(api, unbound.pod)) is not None and GATE in fresh.gates:
                unbound = fresh
                continue
        return


def may_lift_gates(api: KubeApi, namespace: str, *, timeout: float) -> bool:
    """Return whether this account may patch a namespace's pods now, by a dry run on one that does not exist."""
    path = f"/api/v1/namespaces/{namespace}/pods/{PROBE_EVENT}"
    try:
        api.request("PATCH", path, query={"dryRun": "All"}, body={}, content_type=MERGE_PATCH, timeout=timeout)
    except ApiError as error:
        return isinstance(error, NotFound)
    return True


def _read_again(api: KubeApi, pod: Pod) -> UnboundPod | None:
    """Read a pod by a list, which every account that lifts gates may do."""
    query = {"fieldSelector": f"metadata.name={pod.name}"}
    listed = api.request("GET", f"/api/v1/namespaces/{pod.namespace}/pods", query=query, timeout=_CALL_SECONDS)
    return next((decode_checked(_decode, raw) for raw in listed.body["items"] or ()), None)


def _patch(api: KubeApi, unbound: UnboundPod, subresource: str = "", **fields: object) -> Mapping[str, Any]:
    return api.request(
        "PATCH",
        f"/api/v1/namespaces/{unbound.pod.namespace}/pods/{unbound.pod.name}{subresource}",
        body={"metadata": {"resourceVersion": unbound.resource_version}, **fields},
        content_type=MERGE_PATCH,
        timeout=_CALL_SECONDS,
    ).body
