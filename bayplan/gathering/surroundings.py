"""The objects beside a cluster's nodes and pods that an installation has to fit, read alike from an API or files."""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Any, Final

from bayplan.findings import CannotCheckError
from policies.values.workload_kinds import DEPLOYMENT
from sources.kube.api import ApiError, ApiResponse, KubeApi, NotFound
from sources.snapshots.kubectl import ObjectsByKind, text_at

# These objects only refine the advice, and no decoder has checked the saved ones.
UNREADABLE: Final = (ApiError, CannotCheckError, AttributeError, LookupError, TypeError, ValueError)
_PATH: Final = re.compile(r"/v1\w*(?:/namespaces/(?P<namespace>[^/]+))?/(?P<resource>\w+)(?:/(?P<name>[^/]+))?$")
NODE_METRICS: Final = "NodeMetrics.metrics.k8s.io"
_KINDS: Final = {
    "authorizationpolicies": "AuthorizationPolicy.policy.linkerd.io",
    "configmaps": "ConfigMap",
    DEPLOYMENT.resource: f"{DEPLOYMENT.name}.apps",
    "namespaces": "Namespace",
    "networkpolicies": "NetworkPolicy.networking.k8s.io",
    "nodepools": "NodePool.karpenter.sh",
    "nodes": "Node",
    "peerauthentications": "PeerAuthentication.security.istio.io",
    "pods": "Pod",
    "servers": "Server.policy.linkerd.io",
    "services": "Service",
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Surroundings:
    """Where further objects are read: from the `live` API server, or else from those `saved` in the files."""

    saved: ObjectsByKind = field(default_factory=dict)
    live: KubeApi | None = None

    @staticmethod
    def of_files(objects: ObjectsByKind) -> Surroundings:
        """Keep only what may be asked for, since raw objects are large.

        Pods are read only as a Service's backends, or as parts of the control plane.
        """
        saved = {kind: objects[kind] for kind in (*_KINDS.values(), NODE_METRICS) if kind in objects}
        wanted = {"kube-system", *(text_at(raw, "metadata", "namespace") for raw in saved.get("Service", ()))}
        pods = [raw for raw in saved.get("Pod", ()) if text_at(raw, "metadata", "namespace") in wanted]
        return Surroundings(saved=saved | {"Pod": pods})

    def api(self, now: float) -> KubeApi:
        """Return the API server, or a stand-in that serves the saved objects as of `now`."""
        return self.live or _SavedApi(self.saved, now)


def namespace_labels(api: KubeApi, name: str) -> dict[str, str]:
    """Return the labels of a namespace. If it cannot be read, return those that it gets when Helm creates it."""
    labels = {"kubernetes.io/metadata.name": name}
    with suppress(*UNREADABLE):
        labels |= api.request("GET", f"/api/v1/namespaces/{name}").body["metadata"]["labels"]
    return labels


class _SavedApi:
    """Answers reads of single objects and of lists. A kind that was not saved has no objects."""

    def __init__(self, objects: ObjectsByKind, now: float) -> None:
        self._objects = objects
        self._now = now

    def request(self, method: str, path: str, *, query: Mapping[str, str] | None = None, **_: object) -> ApiResponse:
        asked = _PATH.search(path)
        if method == "GET" and asked and asked["resource"] in _KINDS:
            terms = [*filter(None, (query or {}).get("labelSelector", "").split(","))]
            saved = self._objects.get(_KINDS[asked["resource"]], ())
            items = [raw for raw in saved if _matches(raw["metadata"], asked, terms)]
            if not asked["name"]:
                return ApiResponse(HTTPStatus.OK, {"metadata": {}, "items": items}, self._now)
            if items:
                return ApiResponse(HTTPStatus.OK, items[-1], self._now)
        raise NotFound(HTTPStatus.NOT_FOUND, message=f"{path} is not in the files")

    def stream(self, path: str, **_: object) -> Iterator[dict[str, Any]]:
        raise NotFound(HTTPStatus.NOT_FOUND, message=f"{path} cannot be watched in files")

    def close(self) -> None:
        """Do nothing: no file is open."""


def _matches(metadata: Mapping[str, Any], asked: re.Match[str], terms: Sequence[str]) -> bool:
    if any(asked[key] not in {None, metadata.get(key)} for key in ("namespace", "name")):
        return False
    return {f"{key}={value}" for key, value in (metadata.get("labels") or {}).items()}.issuperset(terms)
