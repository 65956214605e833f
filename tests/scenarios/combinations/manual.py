"""The times within which the manual promises a move."""

import re
from pathlib import Path

DOCS = Path(__file__).parents[3] / "docs"
OVERLOAD = "overloaded node"
OBJECTIVE = "missed objective"
MISPLACED = "misplaced pod"
IN_MEMORY = "metrics-server or the kubelets"
AFTER_A_START = r"(\d+) minutes after the restart"
CRON_JOB = r"add (\d+) minutes to the table"
CRON_JOB_MISPLACED = r"(\d+) minutes for a misplaced pod"


def prometheus_row(scrape_interval):
    """Return the title of the table's row for a Prometheus."""
    return f"Prometheus, scraped every {scrape_interval} s"


def _section():
    return (DOCS / "how-it-works.md").read_text().partition("## How long a move takes")[2].partition("\n## ")[0]


def _seconds_in_text(pattern):
    (minutes,) = re.findall(pattern, _section())
    return 60 * int(minutes)


def stated_seconds(row, trouble):
    """Return one cell of the table "How long a move takes"."""
    lines = [line.strip("|").split("|") for line in _section().splitlines() if line.startswith("| ")]
    header, *rows = [[cell.strip() for cell in line] for line in lines]
    (cells,) = [cells for cells in rows if cells[0] == row]
    return 60 * int(re.fullmatch(r"(\d+) min", cells[header.index(trouble)])[1])


def deadline(setup, trouble, *, began, last_start):
    """Return the time by which a pod must have moved. The leading descheduler has run since `last_start`."""
    reads_prometheus = not setup.has_history_in_memory or (trouble == OBJECTIVE and setup.needs_prometheus)
    row = prometheus_row(setup.scrape_interval) if reads_prometheus else IN_MEMORY
    due = began + stated_seconds(row, trouble)
    if setup.kind == "CronJob":
        return due + _seconds_in_text(CRON_JOB_MISPLACED if trouble == MISPLACED else CRON_JOB)
    if setup.has_history_in_memory and trouble != MISPLACED:
        return max(due, last_start + _seconds_in_text(AFTER_A_START))
    return due
