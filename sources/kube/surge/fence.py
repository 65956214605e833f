"""Finds out whether this release's fence limits the patches of a surge, and whether Cilium runs."""

from collections.abc import Mapping
from typing import Any, Final

from sources.kube.api import Forbidden, KubeApi, NotFound, may

_KIND: Final = "bayplan.dev/fence"
"""On the admission policy `bayplan-surge`: `extended`. No pod is detached without it."""
FENCE: Final = "bayplan-surge"
REACH: Final = "bayplan-reach"
_GROUP: Final = "admissionregistration.k8s.io"
FENCE_PATH: Final = f"/apis/{_GROUP}/v1/validatingadmissionpolicies/{FENCE}"
REACH_PATH: Final = f"/apis/{_GROUP}/v1/validatingadmissionpolicies/{REACH}"
CILIUM_PATH: Final = "/apis/cilium.io/v2"
_SECONDS: Final = 5.0


def is_extended(fence: Mapping[str, Any] | None) -> bool:
    """Return whether a ValidatingAdmissionPolicy says that it is the extended fence."""
    return fence is not None and (fence["metadata"].get("annotations") or {}).get(_KIND) == "extended"


def has_extended_fence(api: KubeApi) -> bool:
    """Return whether the extended fence is installed. The right to read it comes with it.

    Raises:
        ApiError: it could not be read.
    """
    allowed = may(api, verb="get", group=_GROUP, resource="validatingadmissionpolicies", name=FENCE)
    return allowed is not False and is_extended(_find(api, FENCE_PATH))


def runs_cilium(api: KubeApi) -> bool:
    """Return whether the cluster serves Cilium's API group, which every account may ask.

    Raises:
        ApiError: there was no answer.
    """
    return _find(api, CILIUM_PATH) is not None


def _find(api: KubeApi, path: str) -> Mapping[str, Any] | None:
    try:
        return api.request("GET", path, timeout=_SECONDS).body
    except NotFound, Forbidden:
        return None
