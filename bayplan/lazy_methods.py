"""Compile the generated methods of dataclasses on first use, since compiling them all is a quarter of the imports.

This replaces a private function of `dataclasses`, so only the command's own process does it, never a program that
imports Bayplan. From Python 3.13 on, that function is gone and nothing is replaced.
"""

import dataclasses
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any, Final

_COMPILER: Final = "_create_fn"


class _LazyMethod:
    """Stands in for a method, and puts the real one into its class when it is first looked up."""

    def __init__(self, compiler: Callable[..., Any], name: str, /, *parts: object, **options: object) -> None:
        self.__name__ = name
        self._compile = partial(compiler, name, *parts, **options)
        self._function: Any = None

    def __get__(self, instance: object, owner: type) -> object:
        function, name = self._compiled(), self.__name__
        for base in owner.__mro__:
            if vars(base).get(name) is self:
                function.__qualname__ = f"{base.__qualname__}.{name}"
                setattr(base, name, function)
        return function.__get__(instance, owner)

    def __call__(self, *args: object, **kwargs: object) -> object:
        """Call the method. `__repr__` comes this way, from inside its guard against recursion."""
        return self._compiled()(*args, **kwargs)

    def _compiled(self) -> Any:  # noqa: ANN401  # any method
        if self._function is None:  # two threads may both compile it, to the same effect
            self._function = self._compile()
        return self._function


@contextmanager
def lazy_dataclass_methods() -> Iterator[None]:
    """Defer the methods of the dataclasses that are defined within this block."""
    compiler = getattr(dataclasses, _COMPILER, None)
    if compiler is None:
        yield
        return
    setattr(dataclasses, _COMPILER, partial(_LazyMethod, compiler))
    try:
        yield
    finally:
        setattr(dataclasses, _COMPILER, compiler)
