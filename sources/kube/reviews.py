"""Asks the API server who the caller is and what it may do. Every authenticated user may ask, and nothing is stored."""

from typing import Any, Final

from sources.kube.api import ApiError, KubeApi

IDENTITY_PATH: Final = "/apis/authentication.k8s.io/v1/selfsubjectreviews"
ACCESS_PATH: Final = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
_SECONDS: Final = 2.0


def who_am_i(api: KubeApi) -> str | None:
    """Return the caller's user name, or None if that cannot be determined."""
    review = {"apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview"}
    match _status_of(api, IDENTITY_PATH, review):
        case {"userInfo": {"username": str(name)}} if name:
            return name
    return None


def may_evict(api: KubeApi, namespace: str) -> bool | None:
    """Return whether the caller may evict pods in a namespace ("" for all), or None if that cannot be determined."""
    return _may(
        api, {"namespace": namespace, "verb": "create", "group": "", "resource": "pods", "subresource": "eviction"}
    )


def may_patch_pods(api: KubeApi, namespace: str) -> bool | None:
    """Return whether the caller may patch pods in a namespace, or None if that cannot be determined."""
    return _may(api, {"namespace": namespace, "verb": "patch", "group": "", "resource": "pods"})


def _may(api: KubeApi, attributes: dict[str, str]) -> bool | None:
    review = {
        "apiVersion": "authorization.k8s.io/v1",
        "kind": "SelfSubjectAccessReview",
        "spec": {"resourceAttributes": attributes},
    }
    match _status_of(api, ACCESS_PATH, review):
        case {"allowed": bool(allowed)}:
            return allowed
    return None


def _status_of(api: KubeApi, path: str, review: dict[str, Any]) -> object:
    try:
        return api.request("POST", path, body=review, timeout=_SECONDS).body.get("status")
    except ApiError:
        return None
