"""Reads the daily totals of a simulated cluster."""

from simulator.services import OWN
from sources.kube.report.totals import decode_daily_totals


def totals_in(server, *, observed=False):
    """Return the sums of all days, by figure."""
    return decode_daily_totals(server.find("deschedulerreports", "descheduler", OWN)).in_all(observed=observed)
