"""Formats numbers for messages, rounded and in familiar units, and text that must stay on its line.

The results are for people. Nothing parses them, and they must not be stored or compared.
"""

import math
import re
import textwrap
from bisect import bisect_left
from collections.abc import Sequence

from policies.values.resources import CPU, MEMORY

_TWO_DIGITS = 10
# Control characters, line separators, marks that reverse the direction of text, and bytes that were not UTF-8.
_UNPRINTABLE = re.compile("[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069\ud800-\udfff]")
_BYTE_UNITS = (("Ti", 2**40), ("Gi", 2**30), ("Mi", 2**20), ("Ki", 2**10))


def how_to_install(requirement: str) -> str:
    """Return the step that adds an optional package, wherever the command came from."""
    return f"run `pipx inject bayplan '{requirement}'` (without pipx: `pip install '{requirement}'`)"


INSTALL_OPTIMISER = how_to_install("ortools>=9.15,<10")


def printable(text: str) -> str:
    """Return text with its control characters and line breaks written as escapes, so that a terminal only shows it."""
    return _UNPRINTABLE.sub(lambda found: found[0].encode("unicode_escape").decode(), text)


def format_number(value: float) -> str:
    """Round to three significant digits, but keep all whole digits and use no exponent: `0.0645`, `12.3`, `1,234`."""
    if not math.isfinite(value):
        return str(value)
    if value == 0:
        return "0"
    decimals = max(0, 2 - math.floor(math.log10(abs(value))))
    text = f"{value:,.{decimals}f}"
    return text.rstrip("0").rstrip(".") if decimals else text


def format_share(share: float) -> str:
    """Format a fraction as a percentage: `108%`. Below 10%, one decimal is kept: `0.4%`, `6.5%`."""
    percent = round(share * 100, 1 if abs(share * 100) < _TWO_DIGITS else 0)
    return f"{format_number(percent)}%"


def format_slack(slack: float) -> str:
    """Format the margin to an objective: `20% better than its objective`, `35% worse than its objective`."""
    if slack == 0:
        return "at its objective"
    return f"{format_share(abs(slack))} {'worse' if slack < 0 else 'better'} than its objective"


def format_duration(seconds: float) -> str:
    """Format a duration in the largest unit that reads well: `250 ms`, `90 s`, `3 min`, `2.5 h`, `7 d`."""
    size = abs(seconds)
    if 0 < size < 1:
        return f"{format_number(seconds * 1000)} ms"
    for unit, length in (("d", 86400), ("h", 3600), ("min", 60)):
        if size >= 2 * length or size == length:
            return f"{_format_amount(seconds / length)} {unit}"
    return f"{_format_amount(seconds)} s"


def format_quantity(resource: str, amount: int) -> str:
    """Format an amount from `Resources` (CPU in millicores) as Kubernetes writes it: `250m`, `2`, `1.5Gi`."""
    if resource == CPU:
        return f"{amount}m" if amount % 1000 else str(amount // 1000)
    if resource in {MEMORY, "ephemeral-storage"} or resource.startswith("hugepages-"):
        for suffix, size in _BYTE_UNITS:
            if abs(amount) >= size:
                return f"{format_number(amount / size).replace(',', '')}{suffix}"
    return str(amount)


def format_resource(resource: str) -> str:
    """Format a resource's name as a sentence has it: `CPU`, `IO`, `memory`."""
    return resource.upper() if resource in {CPU, "io"} else resource


def shorten(text: str, width: int) -> str:
    """Keep the start of a long text, on one line. It is cut between words, so that names stay whole."""
    return textwrap.shorten(text, width, placeholder=" ...", break_long_words=False, break_on_hyphens=False)


def format_count(count: int, noun: str) -> str:
    """Format a count with a noun whose plural ends in "s": `1 pod`, `3 pods`."""
    return f"{count} {noun}{'' if count == 1 else 's'}"


def name_some(names: Sequence[str], *, most: int = 3) -> str:
    """Join the first names for a sentence, and count the others: `a and b`, `a, b, c and 4 more`."""
    shown = [*names[:most], f"{len(names) - most:,} more"] if len(names) > most else names
    return " and ".join(filter(None, (", ".join(shown[:-1]), *shown[-1:])))


def first_and_count(names: Sequence[object], *, most: int = 1) -> str:
    """List the first names, and count the others: `a and 2 more`, or `a, b, c` with a larger `most`."""
    shown = ", ".join(map(str, names[:most]))
    return f"{shown} and {len(names) - most} more" if len(names) > most else shown


def _format_amount(value: float) -> str:
    """Round to one decimal below 10, and to a whole number otherwise."""
    return format_number(round(value, 1 if abs(value) < _TWO_DIGITS else 0))


def format_milliseconds(seconds: float) -> str:
    """Format a latency as a number of milliseconds, without the unit: `410`, `2.5`, `1,200`."""
    return f"{float(f'{seconds * 1000:.3g}') if seconds < 1 else round(seconds * 1000, 0):,.10g}"


def format_bucket(seconds: float, bounds: Sequence[float]) -> str:
    """Name the bucket of a histogram that holds a latency, in milliseconds: `between 250 and 500`, `over 10,000`."""
    above = bisect_left(bounds, round(seconds, 9))
    if above == len(bounds):
        return f"over {format_milliseconds(bounds[-1])}"
    if above == 0 or not bounds[above - 1]:
        return f"at most {format_milliseconds(bounds[above])}"
    return f"between {format_milliseconds(bounds[above - 1])} and {format_milliseconds(bounds[above])}"
