"""Kubernetes quantities, resource amounts and selectors.

Quantities are parsed to integers exactly, without going through a float.
"""

import math
import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from fractions import Fraction
from functools import lru_cache
from typing import Final

# The digits are bounded because Python refuses to convert thousands of them.
_QUANTITY_PATTERN = re.compile(
    r"^([+-]?(?:\d{1,999}(?:\.\d{0,999})?|\.\d{1,999}))(?:([KMGTPE]i|[numkMGTPE])|[eE]([+-]?\d{1,3}))?$", re.ASCII
)
_SCALES: dict[str, Fraction] = {
    "n": Fraction(1, 10**9),
    "u": Fraction(1, 10**6),
    "m": Fraction(1, 1000),
    **{letter: Fraction(1000**power) for power, letter in enumerate("kMGTPE", start=1)},
    **{f"{letter}i": Fraction(1024**power) for power, letter in enumerate("KMGTPE", start=1)},
}

CPU: Final = "cpu"
MEMORY: Final = "memory"
PODS: Final = "pods"
COUNTED: Final = "dra.bayplan.dev/"  # begins the names of the resources that stand for DRA devices


class QuantityError(ValueError):
    """A string is not a valid Kubernetes quantity."""


def parse_quantity(text: str | float) -> Fraction:
    """Return the exact value of a quantity such as `250m`, `1.5Gi` or `12e6`, in base units (cores, bytes).

    Raises:
        QuantityError: the text is not a valid quantity.
    """
    match = _QUANTITY_PATTERN.match(str(text).strip())
    if match is None:
        raise QuantityError(f"invalid quantity {text!r}: expected a number such as 2, 250m, 1.5Gi or 12e6")
    number, suffix, exponent = match.groups()
    value = Fraction(int(number)) if number.isdecimal() else Fraction(number)  # reading a text is several times slower
    if suffix:
        return value * _SCALES[suffix]
    return value * Fraction(10) ** int(exponent) if exponent else value


def milli(text: str | float) -> int:
    """Return a quantity in thousandths, rounded up as Kubernetes rounds requests."""
    return math.ceil(parse_quantity(text) * 1000)


def whole(text: str | float) -> int:
    """Return a quantity in whole base units, rounded up as Kubernetes rounds requests."""
    return math.ceil(parse_quantity(text))


class _Hashed:
    """A base class that caches the hash, because plans look up thousands of pods' requests several times a second.

    The hash is kept in a slot rather than a dataclass field, so it is neither saved nor sent to another process, where
    strings hash differently.
    """

    __slots__ = ("_hash",)
    _hash: int


@dataclass(frozen=True, slots=True)
class Resources(_Hashed):
    """Amounts by resource name: `cpu` in milli-cores, every other resource in whole base units (bytes, counts).

    An absent resource counts as 0: requests and allocatable capacity are declarations, not measurements. Do not mutate
    `amounts` after construction.
    """

    amounts: Mapping[str, int] = field(default_factory=dict)

    def __hash__(self) -> int:
        try:
            return self._hash
        except AttributeError:
            found = hash(frozenset(self.amounts.items()))
            object.__setattr__(self, "_hash", found)
            return found

    def __getitem__(self, name: str) -> int:
        """Return the amount of a resource, or 0 if it is absent."""
        return self.amounts.get(name, 0)

    def __add__(self, other: Resources) -> Resources:
        return total((self, other))

    def __sub__(self, other: Resources) -> Resources:
        names = self.amounts.keys() | other.amounts.keys()
        return Resources({name: self[name] - other[name] for name in names})

    def largest_with(self, other: Resources) -> Resources:
        """Return the larger amount of each resource (the rule for init containers)."""
        names = self.amounts.keys() | other.amounts.keys()
        return Resources({name: max(self[name], other[name]) for name in names})

    def without(self, names: Collection[str]) -> Resources:
        if not names:
            return self
        return Resources({name: amount for name, amount in self.amounts.items() if name not in names})

    def lacking(self, room: Resources) -> tuple[str, ...]:
        """Return the sorted names of the resources for which these requests exceed `room`.

        A request of 0 always fits, even on a node that is over its capacity.
        """
        return tuple(sorted(name for name, wanted in self.amounts.items() if wanted > 0 and wanted > room[name]))


NOTHING: Final = Resources()


def is_extended(name: str) -> bool:
    """Return whether a name denotes an extended resource, that is, whether it has a domain outside `kubernetes.io`."""
    return "/" in name and "kubernetes.io/" not in name


@lru_cache(maxsize=4096)
def devices_in(resources: Resources) -> Resources:
    return Resources({name: amount for name, amount in resources.amounts.items() if name.startswith(COUNTED)})


def has_devices(resources: Resources) -> bool:
    return bool(devices_in(resources).amounts)


@lru_cache(maxsize=4096)
def as_declared(requests: Resources) -> Resources:
    """Return the requests that a pod's spec shows: without counted devices, and without amounts of 0."""
    amounts = {name: amount for name, amount in requests.amounts.items() if amount and not name.startswith(COUNTED)}
    return Resources(amounts)


def total(parts: Iterable[Resources]) -> Resources:
    amounts: dict[str, int] = {}
    for part in parts:
        for name, amount in part.amounts.items():
            amounts[name] = amounts.get(name, 0) + amount
    return Resources(amounts)


@dataclass(frozen=True, slots=True)
class ContainerRequests:
    """The requests of one container.

    `ends` is True for an init container that is not a sidecar, since it exits before the next container starts.
    """

    name: str
    requests: Resources
    ends: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class RequestParts:
    """A pod's requests, broken down into containers (in start order), pod-level requests and overhead."""

    containers: tuple[ContainerRequests, ...] = ()
    pod_level: Resources = NOTHING
    overhead: Resources = NOTHING

    def total(self) -> Resources:
        """Return the total requests that kube-scheduler counts for a new pod, including one `pods` slot."""
        running = NOTHING
        peak = self.pod_level  # the API accepts no pod-level request below that of the containers
        for container in self.containers:
            together = running + container.requests
            peak = peak.largest_with(together)
            running = running if container.ends else together
        return total((peak, self.overhead, Resources({PODS: 1})))


NO_PARTS: Final = RequestParts()

Label = tuple[str, str]


class Operator(StrEnum):
    """The operators of label selector and node selector requirements."""

    IN = "In"
    NOT_IN = "NotIn"
    EXISTS = "Exists"
    DOES_NOT_EXIST = "DoesNotExist"
    GREATER = "Gt"
    LESS = "Lt"


@dataclass(frozen=True, slots=True)
class Requirement:
    """One requirement on one label (or, in `matchFields`, on one field)."""

    key: str
    operator: Operator
    values: tuple[str, ...] = ()

    def __str__(self) -> str:
        return f"{self.key} {self.operator}" + (f" ({', '.join(self.values)})" if self.values else "")

    def matches(self, labels: Mapping[str, str]) -> bool:
        """Return whether the labels meet the requirement; an absent label meets `NotIn` and `DoesNotExist`."""
        value = labels.get(self.key)
        match self.operator:
            case Operator.IN:
                return value in self.values
            case Operator.NOT_IN:
                return value not in self.values
            case Operator.EXISTS:
                return value is not None
            case Operator.DOES_NOT_EXIST:
                return value is None
            case _:
                return self._compares(value)

    def _compares(self, value: str | None) -> bool:
        try:
            seen = int(value or "")
            bound = int(self.values[0])
        except ValueError, IndexError:
            return False
        return seen > bound if self.operator is Operator.GREATER else seen < bound


@dataclass(frozen=True, slots=True)
class LabelSelector:
    """A label selector, which matches if all its requirements hold. An empty selector matches everything.

    Kubernetes distinguishes an empty selector (everything) from an absent one (nothing), which is None here.
    """

    requirements: tuple[Requirement, ...] = ()

    def matches(self, labels: Mapping[str, str]) -> bool:
        return all(requirement.matches(labels) for requirement in self.requirements)

    def needed(self) -> tuple[Label, ...]:
        """Return the labels allowed by the selector's first `In` requirement, if it has one.

        Every matching object has exactly one of these labels.
        """
        first = next((requirement for requirement in self.requirements if requirement.operator is Operator.IN), None)
        return () if first is None else tuple((first.key, value) for value in dict.fromkeys(first.values))


@dataclass(frozen=True, slots=True)
class NodeSelectorTerm:
    """One term of a required node affinity. A node must satisfy all of its label and field expressions.

    A term without any requirement matches no node (Kubernetes' rule).
    """

    expressions: tuple[Requirement, ...] = ()
    fields: tuple[Requirement, ...] = field(default=())

    def listed(self) -> list[tuple[str, str]]:
        """Return the labels and fields that the term asks for by value."""
        requirements = (*self.expressions, *self.fields)
        listing = (requirement for requirement in requirements if requirement.operator is Operator.IN)
        return [(requirement.key, value) for requirement in listing for value in requirement.values]

    def matches(self, labels: Mapping[str, str], name: str) -> bool:
        if not self.expressions and not self.fields:
            return False
        fields = {"metadata.name": name}
        return all(r.matches(labels) for r in self.expressions) and all(r.matches(fields) for r in self.fields)
