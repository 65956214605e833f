"""Finds the HorizontalPodAutoscaler that a higher request would affect, with the user's credentials."""

from functools import cache, partial

from extender.page.services import HpaFinder
from policies.values.resources import CPU
from sources.kube.api import ApiError, KubeApi
from sources.kube.decode.fields import MalformedObject
from sources.kube.surge.hpa import read_autoscalers


def hpa_finder(api: KubeApi, resource: str = CPU) -> HpaFinder:
    """Return a function that names a workload's HPA on utilisation: "" if it has none, None if that is unknown."""
    autoscalers_in = cache(partial(read_autoscalers, api))

    def find(service: str, kind: str) -> str | None:
        namespace, name, *_ = service.split("/")
        try:
            autoscaler = autoscalers_in(namespace).get((kind, name))
        except ApiError, MalformedObject:
            return None
        return autoscaler.name if autoscaler and resource in autoscaler.by_request else ""

    return find
