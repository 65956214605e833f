"""Services, and which of them select a pod."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from policies.values.indexer import derive
from policies.values.pods import Pod

type Labels = tuple[tuple[str, str], ...]
type ServiceKey = tuple[str, tuple[str, str]]
"""A namespace, and one label with its value."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Service:
    """A Service. It selects the pods that have all the labels of `selector`, and none if that is empty.

    `local` means that its external or internal traffic policy is `Local`. `only_metrics` is False in older snapshots.
    """

    namespace: str
    name: str
    selector: Labels = ()
    local: bool = False
    only_metrics: bool = False

    def __str__(self) -> str:
        return f"{self.namespace}/{self.name}"


# By namespace, by the keys of a selector, and by its values. A namespace has few different sets of keys.
type _Index = dict[str, dict[tuple[str, ...], dict[tuple[str | None, ...], list[Service]]]]


def key_of(service: Service) -> ServiceKey | None:
    """Return a key that every pod of a Service has, or None if it selects no pod."""
    return (service.namespace, service.selector[0]) if service.selector else None


def keys_for(pod: Pod) -> Iterable[ServiceKey]:
    """Return the keys of all Services that might select a pod."""
    return ((pod.namespace, label) for label in pod.labels.items())


def selecting(pod: Pod, services: Mapping[str, Service]) -> list[Service]:
    """Return the Services that select a pod, in a time that does not grow with their number."""
    by_keys = derive(services, _by_selector).get(pod.namespace, {})
    found = (by_values.get(tuple(map(pod.labels.get, keys)), ()) for keys, by_values in by_keys.items())
    return [service for same_selector in found for service in same_selector]


def _by_selector(services: Mapping[str, Service]) -> _Index:
    index: _Index = {}
    for service in services.values():
        if service.selector:
            keys, values = zip(*service.selector, strict=True)
            index.setdefault(service.namespace, {}).setdefault(keys, {}).setdefault(values, []).append(service)
    return index
