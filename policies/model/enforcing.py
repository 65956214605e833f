"""Checks the lists `enforce` and `drains.enforce` against the rest of a policy, and derives the modes from them."""

from collections.abc import Collection, Iterator, Mapping
from typing import Any, Final, Protocol, Self, TypeVar

from policies.model.drains import Drains
from policies.model.eviction import Eviction
from policies.model.fields import EVERYWHERE, Location, Remark
from policies.model.plan import Plan
from policies.model.scope import Scope
from policies.model.signals import Signals
from policies.values.formatting import name_some

SECTIONS_WITH_MODE: Final = ("eviction", "plan")
_OWN_NAMESPACE: Final = "bayplan-system"
_OF_DRAINS: Final = ("drains", "enforce")


class _Settings(Protocol):
    """What is needed of a `Policy`, whose module imports this one."""

    @property
    def enforce(self) -> tuple[str, ...] | None: ...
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
    def why_observing(self) -> str: ...
    def model_copy(self, *, update: Mapping[str, Any]) -> Self: ...


_Policy = TypeVar("_Policy", bound=_Settings)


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
    """Reject a name that could have no effect, and the list of drains without the main one."""
    for index, name in enumerate(policy.enforce or ()):
        if name != EVERYWHERE and (barred := barring_setting(policy, name)):
            setting, how = barred
            message = f"{name!r} {how} {'.'.join(map(str, setting))}, so no pod may move there"
            hint = "" if name == _OWN_NAMESPACE else "; to protect only its drains, name it in drains.enforce"
            yield Remark(at=("enforce", index), message=message + hint, about=(("enforce",), setting))
    if policy.drains.enforce is not None and policy.enforce is None:
        message = "adds to enforce, which is not set: write enforce: [] to hold drains and do nothing else"
        yield Remark(at=_OF_DRAINS, message=message, about=(("enforce",), _OF_DRAINS))
    for index, name in enumerate(policy.drains.enforce or ()):
        if name == _OWN_NAMESPACE:
            yield Remark(at=(*_OF_DRAINS, index), message=f"{name!r} is Bayplan's own namespace, which is never held")


def warnings(policy: _Settings) -> Iterator[Remark]:
    """Warn about the older switches that hold a list back."""
    if (policy.enforce or policy.drains.enforce) and policy.eviction.mode == "observe":
        message = "observe overrides the list enforce, so no pod is moved and no drain is held: remove eviction.mode"
        yield Remark(at=("eviction", "mode"), message=message)
    if policy.enforce and policy.plan.mode == "observe":
        message = "observe overrides the list enforce, so plans are only shown: remove plan.mode to carry them out"
        yield Remark(at=("plan", "mode"), message=message, chosen=True)
    if policy.drains.enforce and not policy.drains.enabled:
        yield Remark(at=_OF_DRAINS, message="has no effect while drains.enabled is false")


def with_modes(policy: _Policy, *, held_back: Collection[str] = ()) -> _Policy:
    """Return the policy with the modes that its lists imply. The sections in `held_back` keep observing."""
    if policy.enforce is None:
        return policy
    changes = {}
    for name, acts in (("eviction", bool(policy.enforce or policy.drains.enforce)), ("plan", True)):
        mode = "enforce" if acts and name not in held_back else "observe"
        changes[name] = getattr(policy, name).model_copy(update={"mode": mode})
    return policy.model_copy(update=changes)


def enforcing_in(policy: _Policy, *namespaces: str) -> _Policy:
    """Return the policy with another list `enforce`, which no mode holds back."""
    return with_modes(policy.model_copy(update={"enforce": namespaces}))


def describe_reach(policy: _Settings) -> str:
    """Say where a policy with the list `enforce` acts, and where it observes."""
    if not policy.moves_pods:
        moves = f"Bayplan only observes moves: {policy.why_observing()}"
    else:
        moves = f"Bayplan acts in {_named(policy.enforce or ())}"
        if policy.observes_others:
            moves += ", and observes the rest"
    if not (policy.drains.enforce and policy.drains.enabled and policy.eviction.mode == "enforce"):
        return moves
    holds = "also holds" if policy.moves_pods else "holds"
    return f"{moves}; it {holds} drains in {_named(policy.drains.enforce)}"


def _named(names: tuple[str, ...]) -> str:
    everywhere = ["every unprotected namespace in scope"] if EVERYWHERE in names else []
    return name_some([*everywhere, *(name for name in names if name != EVERYWHERE)], most=8)
