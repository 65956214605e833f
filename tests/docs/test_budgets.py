"""Each page has a budget of words. A page that is over it loses a fact, never the words of a sentence.

CONTRIBUTING.md says where such a fact goes.
"""

from pathlib import Path

import pytest

DOCS = Path(__file__).parents[2] / "docs"
LEEWAY = 1.1
BUDGETS = {
    "../README.md": 1000,
    "README.md": 300,
    "how-it-works.md": 1100,
    "is-it-for-you.md": 800,
    "assess.md": 800,
    "install.md": 950,
    "tasks/rebalance-nodes.md": 750,
    "tasks/protect-a-service.md": 1000,
    "tasks/make-room.md": 1050,
    "tasks/drain-without-downtime.md": 900,
    "tasks/run-fewer-nodes.md": 1300,
    "tasks/fix-placement.md": 900,
    "tasks/migrate-from-descheduler.md": 700,
    "setup/configure.md": 1500,
    "setup/which-pods-move.md": 1600,
    "setup/application-teams.md": 600,
    "setup/metrics-sources.md": 1300,
    "setup/layouts.md": 1200,
    "setup/platforms.md": 1750,
    "setup/large-clusters.md": 600,
    "operate/watch-and-stop.md": 1250,
    "operate/troubleshoot.md": 1400,
    "operate/upgrade.md": 1100,
    "operate/security.md": 1550,
    "reference/drains.md": 1200,
    "reference/formats.md": 3250,
    "reference/policy.md": 7750,
    "reference/reasons.md": 7350,
    "reference/commands.md": 4350,
    "reference/chart-values.md": 1800,
    "reference/metrics.md": 3500,
    "reference/permissions.md": 2600,
    "measurements/results.md": 1500,
    "measurements/methods.md": 2500,
    "measurements/speed.md": 1200,
    "measurements/papers.md": 1350,
    "architecture.md": 1200,
    "design/load.md": 2250,
    "design/moves.md": 2150,
    "design/plans.md": 1800,
    "testing.md": 1400,
}


def test_every_page_has_a_budget():
    assert {page.relative_to(DOCS).as_posix() for page in DOCS.rglob("*.md")} == {*BUDGETS} - {"../README.md"}


@pytest.mark.parametrize("page", BUDGETS)
def test_page_keeps_to_its_budget(page):
    assert len((DOCS / page).read_text().split()) <= LEEWAY * BUDGETS[page]
