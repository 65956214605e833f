"""Checks the lists `enforce` and `drains.enforce` against the rest of a policy, and describes them."""

from collections.abc import Iterator
from typing import Final, Protocol

from policies.model.drains import Drains
from policies.model.eviction import Eviction
from policies.model.fields import EVERYWHERE, Location, Remark
from policies.model.plan import Plan
from policies.model.scope import Scope
from policies.model.signals import Signals
from policies.values.formatting import name_some

_OWN_NAMESPACE: Final = "bayplan-system"
_OF_DRAINS: Final = ("drains", "enforce")


class _Settings(Protocol):
    """What is needed of a `Policy`, whose module imports this one."""

    @property
    def enforce(self) -> tuple[str, ...]: ...
    @property
    def drains(self) -> Drains: ...
    @property
    def eviction(self) -> Eviction: ...
    @property
    def plan(self) -> Plan: ...
    @property
    def scope(self) -> Scope: ...
    @property
    def signals(self) -> Signals: ...
    @property
    def reads_prometheus(self) -> bool: ...
    @property
    def moves_pods(self) -> bool: ...
    @property
    def observes_others(self) -> bool: ...


def barring_setting(policy: _Settings, namespace: str) -> tuple[Location, str] | None:
    """Return the setting that keeps Bayplan from acting in a namespace, and how it does so. None if there is none."""
    if namespace in policy.eviction.protected_namespaces:
        return ("eviction", "protectedNamespaces"), "is in"
    if namespace in policy.scope.namespaces.exclude:
        return ("scope", "namespaces", "exclude"), "is in"
    if not policy.scope.namespaces.cover(namespace):
        return ("scope", "namespaces", "include"), "is not in"
    prometheus = policy.signals.prometheus
    # The first test spares parsing the URL for every pod.
    if namespace in prometheus.url.lower() and policy.reads_prometheus and namespace == prometheus.namespace:
        return ("signals", "prometheus", "url"), "hosts the Service in"
    return None


def conflicts(policy: _Settings) -> Iterator[Remark]:
    """Reject a name that could have no effect."""
    for index, name in enumerate(policy.enforce):
        if name != EVERYWHERE and (barred := barring_setting(policy, name)):
            setting, how = barred
            message = f"{name!r} {how} {'.'.join(map(str, setting))}, so no pod may move there"
            hint = "" if name == _OWN_NAMESPACE else "; to protect only its drains, name it in drains.enforce"
            yield Remark(at=("enforce", index), message=message + hint, about=(("enforce",), setting))
    for index, name in enumerate(policy.drains.enforce):
        if name == _OWN_NAMESPACE:
            yield Remark(at=(*_OF_DRAINS, index), message=f"{name!r} is Bayplan's own namespace, which is never held")


def warnings(policy: _Settings) -> Iterator[Remark]:
    """Warn about settings that hold a list back."""
    if policy.enforce and policy.plan.mode == "observe":
        message = "observe overrides the list enforce, so plans are only shown: remove plan.mode to carry them out"
        yield Remark(at=("plan", "mode"), message=message, chosen=True)
    if policy.drains.enforce and not policy.drains.enabled:
        yield Remark(at=_OF_DRAINS, message="has no effect while drains.enabled is false")


def describe_reach(policy: _Settings) -> str:
    """Say where a policy acts, and where it observes."""
    if not policy.moves_pods:
        moves = "Bayplan only observes moves: enforce is empty"
    else:
        moves = f"Bayplan acts in {_named(policy.enforce)}"
        if policy.observes_others:
            moves += ", and observes the rest"
    if not (policy.drains.enforce and policy.drains.enabled):
        return moves
    holds = "also holds" if policy.moves_pods else "holds"
    return f"{moves}; it {holds} drains in {_named(policy.drains.enforce)}"


def _named(names: tuple[str, ...]) -> str:
    everywhere = ["every unprotected namespace in scope"] if EVERYWHERE in names else []
    return name_some([*everywhere, *(name for name in names if name != EVERYWHERE)], most=8)
