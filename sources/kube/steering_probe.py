"""Test that the API server calls the steering webhook."""

from typing import Final

from policies.values.steering import PROBE_ANSWERED, PROBE_EVENT
from sources.kube.api import ApiError, KubeApi
from sources.kube.enrolment import labels_after_admission

_CALL_SECONDS: Final = 3.0  # the API server waits 2 s for the webhook


def why_unreached(api: KubeApi, namespace: str) -> str | None:
    """Return why the webhook would not see a namespace's new pods, or None. It takes the right to create Events."""
    try:
        labels = labels_after_admission(api, namespace, PROBE_EVENT, timeout=_CALL_SECONDS)
    except ApiError as error:
        return f"failed to test pod admission in namespace {namespace}: {error}"
    return None if PROBE_ANSWERED in labels else f"the steering webhook does not answer for namespace {namespace}"
