"""Made-up daily totals, and the DeschedulerReport that has them."""

from policies.values.totals import DAY, NO_NAMESPACE, Account, Figure, Row, Totals, day_of
from sources.kube.report.totals import DAILY_TOTALS, encode_account


def totals_of(rows, *, now, days=60):
    """Return totals that began `days` ago. A row's key is its age in days, whether it was observed, and a namespace."""
    dated = {
        Row(day_of(now) - age, observed, name): {Figure(figure): amount for figure, amount in figures.items()}
        for (age, observed, name), figures in rows.items()
    }
    return Totals(since=now - days * DAY, rows=dated)


def month(now, others=()):
    rows = {
        (0, False, "shop"): {"moves": 3, "objectivesRestored": 2, "objectiveSeconds": 5400},
        (3, False, "shop"): {"moves": 4, "overloadsEnded": 3, "overloadSeconds": 18000, "outagesAvoided": 9},
        (3, False, NO_NAMESPACE): {"nodesFreed": 1, "drainSeconds": 300},
        (12, False, "data"): {"moves": 2, "overloadsEnded": 2, "overloadSeconds": 5400, "drainsUnblocked": 1},
        (20, False, "data"): {"moves": 3, "movesInVain": 1, "gaps": 1, "gapSeconds": 20, "podsSeated": 4},
        (25, True, "shop"): {"moves": 4, "overloadsEnded": 1},
        (45, False, "old"): {"moves": 100},
    }
    return totals_of(rows | {(1, False, name): {"moves": 1} for name in others}, now=now)


def report_with(totals, **status):
    return {"metadata": {"annotations": {DAILY_TOTALS: encode_account(Account(totals=totals))}}, "status": status}
