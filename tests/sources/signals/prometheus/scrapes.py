"""The queries that measure scrape intervals, and answers to them."""

from tests.sources.signals.source_fake import AT

TOP = "topk by (job) (1, use)"
SLOW = {"__name__": "use", "job": "slow", "path": 'a"b'}
QUICK = {"__name__": "use", "job": "quick"}
MOMENTS = r'timestamp({__name__="use",job="slow",path="a\"b"}) or timestamp({__name__="use",job="quick"})'


def told(every: int) -> dict[float, float]:
    """Return when the newest sample was taken, every 5 s."""
    return {AT - back: AT - back - (AT - back) % every for back in range(0, 600, 5)}
