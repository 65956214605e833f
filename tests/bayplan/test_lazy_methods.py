"""A dataclass with deferred methods behaves like any other."""

import dataclasses
import inspect

import pytest

from bayplan.lazy_methods import lazy_dataclass_methods


def define(*, slots):
    @dataclasses.dataclass(frozen=True, slots=slots, order=True)
    class Point:
        """Documented, or its signature would be needed at once."""

        x: int
        tags: tuple = dataclasses.field(default_factory=tuple, kw_only=True)

    class Child(Point):
        def __init__(self, x):
            super().__init__(x + 1)

    return Point, Child


def behaviour(point, child):
    seen = [child(1).x, child(1).x, repr(point(1)), hash(point(1)), point(1) == point(1), point(2) < point(1)]
    for wrong in (point, lambda: setattr(point(1), "x", 2), lambda: delattr(point(1), "x")):
        with pytest.raises((TypeError, dataclasses.FrozenInstanceError)) as error:
            wrong()
        seen.append(repr(error.value))
    return *seen, inspect.signature(point), dataclasses.replace(point(1), x=3).x


@pytest.mark.parametrize("slots", [True, False])
def test_methods_are_compiled_on_first_use_and_behave_as_usual(slots):
    with lazy_dataclass_methods():
        point, child = define(slots=slots)
    usual = define(slots=slots)

    assert [inspect.isfunction(vars(one)["__eq__"]) for one in (point, usual[0])] == [False, True]
    assert behaviour(point, child) == behaviour(*usual)
    assert inspect.isfunction(vars(point)["__eq__"])
