"""Finds out whether this release's admission policy limits the patches of a surge, and whether Cilium runs."""

from collections.abc import Mapping
from typing import Any, Final

from sources.kube.api import Forbidden, KubeApi, NotFound, may

_KIND: Final = "bayplan.dev/fence"
"""On the admission policy `bayplan-surge`: `extended`. No pod is detached without it."""
ADMISSION_POLICY: Final = "bayplan-surge"
REACH: Final = "bayplan-reach"
_GROUP: Final = "admissionregistration.k8s.io"
ADMISSION_POLICY_PATH: Final = f"/apis/{_GROUP}/v1/validatingadmissionpolicies/{ADMISSION_POLICY}"
REACH_PATH: Final = f"/apis/{_GROUP}/v1/validatingadmissionpolicies/{REACH}"
CILIUM_PATH: Final = "/apis/cilium.io/v2"
_SECONDS: Final = 5.0


def is_extended(admission_policy: Mapping[str, Any] | None) -> bool:
    return (
        admission_policy is not None
        and (admission_policy["metadata"].get("annotations") or {}).get(_KIND) == "extended"
    )


def has_current_admission_policy(api: KubeApi) -> bool:
    """Return whether the extended admission policy is installed. The right to read it comes with it."""
    allowed = may(api, verb="get", group=_GROUP, resource="validatingadmissionpolicies", name=ADMISSION_POLICY)
    return allowed is not False and is_extended(_find(api, ADMISSION_POLICY_PATH))


def runs_cilium(api: KubeApi) -> bool:
    """Return whether the cluster serves Cilium's API group, which every account may ask."""
    return _find(api, CILIUM_PATH) is not None


def _find(api: KubeApi, path: str) -> Mapping[str, Any] | None:
    try:
        return api.request("GET", path, timeout=_SECONDS).body
    except NotFound, Forbidden:
        return None
