"""Evaluates the CEL selectors of DRA. Whatever gives no boolean is an error, as it is for kube-scheduler.

The library has no custom types. So a quantity or a version is passed as tagged bytes, which no attribute can equal.
"""

import re
from collections.abc import Callable, Mapping
from fractions import Fraction
from functools import cache, lru_cache
from typing import Any, Final

from policies.values.devices import Device, ResourceSlice
from policies.values.formatting import how_to_install
from policies.values.resources import parse_quantity

_RELEASE: Final = re.compile(r"(\d+)\.(\d+)\.(\d+)(\+.*)?")
_DOMAIN: Final = re.compile(r"""\[\s*['"]([^'"]+)['"]\s*\]""")
_SOUGHT: Final = re.compile(r"""['"]([^'"]+)['"]\s*in\b""")  # an unknown domain must not be found by `in`
_MOST_REMEMBERED: Final = 256  # selections of one slice
_LONGEST_QUOTE: Final = 120
_INSTALL: Final = how_to_install("cel-expr-python>=0.1.4")


class UncountableError(Exception):
    """A count of devices would not tell where a pod fits. The message says why."""


def select_devices(part: ResourceSlice, selectors: tuple[str, ...]) -> tuple[Device, ...]:
    """Return the devices of a slice that pass all selectors. Each sees only those that passed the ones before.

    Raises:
        UncountableError: a selector cannot be evaluated.
    """
    if not selectors:
        return part.devices
    if (found := part.selected.get(selectors)) is None:
        found = tuple(device for device in select_devices(part, selectors[:-1]) if _matches(selectors[-1], device))
        if len(part.selected) >= _MOST_REMEMBERED:
            part.selected.clear()
        part.selected[selectors] = found
    return found


def _matches(selector: str, device: Device) -> bool:
    try:
        program, domains = _compile(selector)
        answer = program.eval(data={"device": _as_variable(device, domains)}).value()
    except (RuntimeError, ValueError, TypeError) as error:
        answer = error
    if isinstance(answer, bool):
        return answer
    why = str(answer).partition("\n")[0][:_LONGEST_QUOTE]
    quoted = " ".join(selector.split())[:_LONGEST_QUOTE]
    raise UncountableError(f"the selector `{quoted}` cannot be evaluated for {'/'.join(device.id)}: {why}")


@lru_cache(maxsize=1024)
def _compile(selector: str) -> tuple[Any, list[str]]:
    return _environment().compile(selector), sorted({*_DOMAIN.findall(selector)} - {*_SOUGHT.findall(selector)})


def _as_variable(device: Device, domains: list[str]) -> dict[str, object]:
    def by_domain(values: Mapping[str, Any], convert: Callable[[Any], object]) -> dict[str, dict[str, object]]:
        found: dict[str, dict[str, object]] = {domain: {} for domain in domains}  # an unknown domain is no error
        for qualified, value in values.items():
            domain, _, name = qualified.rpartition("/")
            found.setdefault(domain or device.id.driver, {})[name] = convert(value)
        return found

    return {
        "driver": device.id.driver,
        "attributes": by_domain(device.attributes, _attribute),
        "capacity": by_domain(device.capacity, _quantity),
        "allowMultipleAllocations": device.problem == "allowMultipleAllocations",
    }


def _attribute(raw: Mapping[str, Any]) -> object:
    ((kind, value),) = raw.items()
    if kind == "versions":
        return [*map(_version, value)]
    return _version(value) if kind == "version" else value


@lru_cache(maxsize=1024)
def _quantity(text: str) -> bytes:
    return f"quantity {parse_quantity(text)}".encode()


def _version(text: str) -> bytes:
    release = _RELEASE.fullmatch(text)  # a pre-release has no order here, so comparing it is an error
    return f"version {' '.join(release.groups()[:3]) if release else text}".encode()


def _compare(first: bytes, second: bytes) -> int:
    kind, *mine = first.decode().split()
    other, *theirs = second.decode().split()
    if kind != other:
        raise ValueError(f"expected a {kind}, got a {other}")
    left = [*map(Fraction, mine)]
    right = [*map(Fraction, theirs)]
    return (left > right) - (left < right)


@cache
def _environment() -> Any:  # noqa: ANN401  # the library is not typed
    try:
        from cel_expr_python import cel  # noqa: PLC0415  # few clusters need it
        from cel_expr_python.ext import ext_bindings, ext_optional, ext_strings  # noqa: PLC0415
    except ImportError as error:
        raise UncountableError(f"selectors need cel-expr-python; if your platform has it, {_INSTALL}") from error
    kinds = cel.Type
    text = [kinds.STRING]
    single = [kinds.BYTES]
    pair = [kinds.BYTES, kinds.BYTES]
    functions: dict[str, tuple[Any, list[Any], Callable[..., object]]] = {
        "quantity": (kinds.BYTES, text, _quantity),
        "semver": (kinds.BYTES, text, _version),
        "major": (kinds.INT, single, lambda version: int(version.split()[-3])),
        "minor": (kinds.INT, single, lambda version: int(version.split()[-2])),
        "patch": (kinds.INT, single, lambda version: int(version.split()[-1])),
        "compareTo": (kinds.INT, pair, _compare),
        "isGreaterThan": (kinds.BOOL, pair, lambda first, second: _compare(first, second) > 0),
        "isLessThan": (kinds.BOOL, pair, lambda first, second: _compare(first, second) < 0),
    }
    return cel.NewEnv(
        variables={"device": kinds.Map(kinds.STRING, kinds.DYN)},
        extensions=[ext_bindings.ExtBindings(), ext_optional.ExtOptional(), ext_strings.ExtStrings()],
        functions=[
            cel.FunctionDecl(name, [cel.Overload(name, result, parameters, is_member=parameters is not text, impl=run)])
            for name, (result, parameters, run) in functions.items()
        ],
    )
