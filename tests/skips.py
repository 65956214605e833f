"""A pytest plugin under which a skipped unit test fails. CI installs all that they need, so a skip hides a fault.

Tests on a real control plane or real nodes may need what a machine cannot give; `tests.retrying` lists their skips.
"""

import pytest


def _fail_if_skipped(report):
    if report.skipped and not hasattr(report, "wasxfail"):
        report.outcome, report.longrepr = "failed", f"unit tests may not skip under CI=true. {report.longrepr[-1]}"
    return report


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(item):
    report = yield
    return report if item.get_closest_marker("e2e") or item.get_closest_marker("nodes") else _fail_if_skipped(report)


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_make_collect_report():
    return _fail_if_skipped((yield))
