"""Reads the namespace in which Bayplan would be installed."""

from contextlib import suppress

from bayplan.gathering.surroundings import UNREADABLE
from sources.kube.api import KubeApi


def namespace_labels(api: KubeApi, name: str) -> dict[str, str]:
    """Return the labels of a namespace. If it cannot be read, return those that it gets when Helm creates it."""
    labels = {"kubernetes.io/metadata.name": name}
    with suppress(*UNREADABLE):
        labels |= api.request("GET", f"/api/v1/namespaces/{name}").body["metadata"]["labels"]
    return labels
