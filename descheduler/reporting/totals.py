"""Updates the daily totals in a report that is about to be written. It never keeps the report from being written.

Each cycle offers all records, holds and plans that the process knows. A *mark* beside the sums says what has been
counted of each, and only the difference is added. Sums and marks are stored by one write, which fails if the report has
changed. So a kill, a lost answer or a second leader counts nothing twice, and the next cycle makes up for a failed
write.

The totals are an annotation of the report. A second report would not do, because older extenders would take it for the
first. If the totals grow too large, the least busy namespaces are summed together, so the sums stay exact. If the
report is deleted or the annotation damaged, the totals begin anew, and say since when.

An older release keeps the annotation, and the next upgrade counts the moves that are still on record. If an older
release notes over 7,000 misplaced pods beside full totals, its report may be too large to write until somebody removes
the annotation.
"""

import logging
from collections.abc import Callable
from dataclasses import replace
from typing import Any, Final

from policies.totals.adding import open_account, with_fewer_marks, with_fewer_names
from policies.values.gains import Followed
from policies.values.totals import DAY, Account
from sources.kube.report.totals import DAILY_TOTALS, decode_account, encode_account

_LOG: Final = logging.getLogger("descheduler.reporting")
_MOST_BYTES: Final = 96 * 1024  # an object's annotations may have 256 KiB
_MOST_FOLLOWED_BYTES: Final = 40 * 1024  # of those
_MOST_MARKS: Final = 1500
_MOST_NAMED_ROWS: Final = 3000

# After a conflict it is called again, with the newer account.
type Count = Callable[[Account], Account]


def with_totals(report: dict[str, Any], *, count: Count, now: float) -> dict[str, Any]:
    """Return the report with its account updated. A missing or damaged one begins anew at `now`."""
    annotations = report["metadata"].get("annotations") or {}
    stored = decode_account(text := annotations.get(DAILY_TOTALS, ""))
    if stored is None and text:
        _LOG.warning("the annotation %s is damaged, so the totals begin anew", DAILY_TOTALS)
    is_ahead = stored is not None and not stored.totals.rows and stored.totals.since > now + DAY  # of a wrong date
    try:
        if (account := count(open_account(now) if stored is None or is_ahead else stored)) != stored:
            text = _encode_bounded(account)
    except Exception:  # noqa: BLE001  # a failed cycle would undo its moves
        _LOG.exception("failed to update the daily totals")
        return report
    return report | {"metadata": report["metadata"] | {"annotations": annotations | {DAILY_TOTALS: text}}}


def _encode_bounded(account: Account) -> str:
    account = with_fewer_marks(account, _MOST_MARKS)
    rows = _MOST_NAMED_ROWS
    account = replace(account, followed=_newest_that_fit(account.followed))
    while True:
        text = encode_account(replace(account, totals=with_fewer_names(account.totals, rows)))
        if len(text) <= _MOST_BYTES or not rows:
            return text
        rows = rows * 3 // 4


def _newest_that_fit(followed: Followed) -> Followed:
    """Drop the oldest moves if need be. Their size depends on the names of nodes and services."""
    while followed.moves and len(encode_account(replace(open_account(0), followed=followed))) > _MOST_FOLLOWED_BYTES:
        moves = sorted(followed.moves.items(), key=lambda item: (item[1].at, item[0]))
        followed = replace(followed, moves=dict(moves[1 + len(moves) // 4 :]))
    return followed
