"""Services, and which of them select a pod."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import TypeAlias

from policies.values.indexer import index_by
from policies.values.pods import Pod

ServiceKey: TypeAlias = tuple[str, tuple[str, str]]
"""A namespace, and one label with its value."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Service:
    """A Service. It selects the pods that have all the labels of `selector`, and none if that is empty.

    `local` means that its external or internal traffic policy is `Local`.
    """

    namespace: str
    name: str
    selector: tuple[tuple[str, str], ...] = ()
    local: bool = False

    def __str__(self) -> str:
        return f"{self.namespace}/{self.name}"


def key_of(service: Service) -> ServiceKey | None:
    """Return the key under which to index a Service, or None if it selects no pod."""
    return (service.namespace, service.selector[0]) if service.selector else None


def keys_for(pod: Pod) -> Iterable[ServiceKey]:
    """Return the keys of all Services that might select a pod."""
    return ((pod.namespace, label) for label in pod.labels.items())


def selecting(pod: Pod, services: Mapping[str, Service]) -> list[Service]:
    """Return the Services that select a pod."""
    by_key = index_by(services, key_of)
    candidates = (service for key in keys_for(pod) for service in by_key.get(key, {}).values())
    return [service for service in candidates if all(label in pod.labels.items() for label in service.selector)]
