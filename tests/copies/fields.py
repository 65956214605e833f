"""Tools that go by the fields of dataclasses, so that a field that is added later is tested without being named."""

import random
from collections.abc import Mapping
from dataclasses import MISSING, fields, is_dataclass
from enum import Enum
from functools import cache
from itertools import count
from types import NoneType, UnionType
from typing import Literal, TypeAliasType, Union, get_args, get_origin, get_type_hints

from policies.values.resources import Resources

WORD = "secret"
hints = cache(get_type_hints)


def default_of(field):
    return field.default if field.default_factory is MISSING else field.default_factory()


class Filler:
    """Makes values in which no field has its default, and no two have the same text or number.

    With a seed other than 0, flags are random, so that two of them cannot be mixed up unnoticed.
    """

    def __init__(self, seed=0):
        self._seed, self._random, self._numbers = seed, random.Random(seed), count(1000)

    def of(self, hint, default=MISSING):
        """Return a value of a type."""
        if isinstance(hint, TypeAliasType):
            hint = hint.__value__
        origin, parts = get_origin(hint), get_args(hint)
        if is_dataclass(hint) and hint is not Resources:
            return hint(**{one.name: self.of(hints(hint)[one.name], default_of(one)) for one in fields(hint)})
        if hasattr(hint, "_fields"):
            return hint(*map(self.of, hints(hint).values()))
        if origin in {Union, UnionType}:
            return self.of(next(one for one in parts if one is not NoneType))
        if origin in {Mapping, dict}:
            return {self.of(parts[0]): self.of(parts[1])}
        if origin in {tuple, frozenset}:
            return origin(self.of(one) for one in parts if one is not ...)
        return self._plain(hint, default)

    def _plain(self, hint, default):
        if hint is Resources:
            return Resources({"cpu": self.of(int), "memory": self.of(int)})
        if get_origin(hint) is Literal or issubclass(hint, Enum):
            choices = get_args(hint) or [*hint]
            return self._random.choice([one for one in choices if one != default] or choices)
        if hint is bool:
            return self._random.random() < 0.5 if self._seed else default is not True
        return f"{WORD}{next(self._numbers)}" if hint is str else {int: int, float: float}[hint](next(self._numbers))


def differences(first, second, at=""):
    """Return the fields in which two values differ, as `Class.field`. It also sees those that `==` skips."""
    if is_dataclass(first) and type(first) is type(second) and not isinstance(first, Resources):
        pairs = [(getattr(first, one.name), getattr(second, one.name), _name(first, one)) for one in fields(first)]
    elif isinstance(first, Mapping) and isinstance(second, Mapping) and first.keys() == second.keys():
        pairs = [(first[key], second[key], at) for key in first]
    elif isinstance(first, tuple | list) and isinstance(second, tuple | list) and len(first) == len(second):
        pairs = [(*pair, at) for pair in zip(first, second, strict=True)]
    else:
        return set() if first == second else {at}
    return {name for pair in pairs for name in differences(*pair)}


def leaves(value, at=""):
    """Yield every text, number and flag within a value, with the field that holds it."""
    if is_dataclass(value):
        for one in fields(value):
            yield from leaves(getattr(value, one.name), _name(value, one))
    elif isinstance(value, Mapping | tuple | list | frozenset):
        for one in value.items() if isinstance(value, Mapping) else value:
            yield from leaves(one, at)
    else:
        yield at, value


def set_fields(value):
    """Return the fields that differ from their defaults anywhere within a value."""
    if is_dataclass(value):
        parts = {one: getattr(value, one.name) for one in fields(value)}
        own = {_name(value, one) for one, part in parts.items() if differences(part, default_of(one), "any")}
        return own.union(*map(set_fields, parts.values()))
    if isinstance(value, Mapping | tuple | list):
        return set().union(*map(set_fields, value.values() if isinstance(value, Mapping) else value))
    return set()


def _name(value, field):
    return f"{type(value).__name__}.{field.name}"
