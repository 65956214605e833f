"""Stores the daily totals in an annotation of the DeschedulerReport, as compressed JSON.

An older CRD does not prune it, an older release leaves it alone, and it costs no request or right of its own.
"""

import base64
import json
import zlib
from collections.abc import Mapping
from functools import lru_cache
from typing import Any, Final

from policies.values.totals import Account, Figure, Mark, Row, Totals, day_of
from sources.kube.report.followed_moves import decode_followed, encode_followed

DAILY_TOTALS: Final = "bayplan.dev/daily-totals"
"""On the DeschedulerReport: the daily totals behind `bayplan report`."""
_LARGEST: Final = 4 * 2**20  # unpacked
_LAST_DAY: Final = 100_000  # in the year 2243
_FIGURES: Final = {figure.value: figure for figure in Figure}


def decode_daily_totals(report: Mapping[str, Any]) -> Totals | None:
    """Return the totals of a DeschedulerReport, or None if it has none, or damaged ones."""
    account = decode_account(((report.get("metadata") or {}).get("annotations") or {}).get(DAILY_TOTALS) or "")
    return None if account is None else account.totals


def encode_account(account: Account) -> str:
    marks = sorted(account.marks.items(), key=lambda item: (item[1].minute, item[0]))
    stored = {
        "since": int(account.totals.since),
        "rows": [[*row, figures] for row, figures in sorted(account.totals.rows.items())],
        "keys": [key for key, _ in marks],  # apart, so that the rest compresses well
        "marks": [mark for _, mark in marks],
        "closed": account.closed,
        "followed": encode_followed(account.followed),
    }
    return base64.b64encode(zlib.compress(json.dumps(stored, separators=(",", ":"), sort_keys=True).encode())).decode()


@lru_cache(maxsize=1)  # a report changes more often than this annotation
def decode_account(text: str) -> Account | None:
    """Read the annotation. Return None if it is empty or damaged."""
    try:
        unpacker = zlib.decompressobj()
        stored = json.loads(unpacker.decompress(base64.b64decode(text), _LARGEST))
        rows = {Row(int(day), bool(seen), str(name)): _figures(figures) for day, seen, name, figures in stored["rows"]}
        marks = (Mark(int(minute), bool(seen), _figures(figures)) for minute, seen, figures in stored["marks"])
        done, observed = map(int, stored["closed"])
        account = Account(
            totals=Totals(since=int(stored["since"]), rows=rows),
            marks=dict(zip(map(str, stored["keys"]), marks, strict=True)),
            closed=(done, observed),
            followed=decode_followed(stored.get("followed")),
        )
    except ValueError, TypeError, KeyError, AttributeError, OverflowError, RecursionError, zlib.error:
        return None
    days = (day_of(account.totals.since), *(row.day for row in rows))
    return account if unpacker.eof and all(abs(day) < _LAST_DAY for day in days) else None


def _figures(stored: Mapping[str, Any]) -> dict[Figure, int]:
    return {_FIGURES[name]: int(amount) for name, amount in stored.items() if name in _FIGURES}
