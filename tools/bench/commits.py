"""Says which commit a figure belongs to, and whether the code has changed since."""

import subprocess
from pathlib import Path
from typing import Final

ROOT: Final = Path(__file__).parents[2]
SHIPPED: Final = ("bayplan", "descheduler", "extender", "policies", "simulator", "sources", "webhook")
# What can change a figure: the shipped code, its dependencies and the benchmarks, but not their pages.
_MEASURED: Final = (*SHIPPED, "uv.lock", "tools/bench", ":!*.md", ":!*.csv")


def measured_commit() -> str | None:
    """Return the commit that is checked out, or None if code differs from it or this is no Git checkout."""
    return _git("rev-parse", "--short=8", "HEAD") if _git("status", "--porcelain", "--", *_MEASURED) == "" else None


def describe_commit() -> str:
    """Return the measured commit as a suite's page names it."""
    return measured_commit() or "uncommitted code"


def resolve(name: str) -> str | None:
    """Return the short hash of a branch, tag or hash, or None if this checkout has no such commit."""
    return _git("rev-parse", "--verify", "--short=8", "--end-of-options", f"{name}^{{commit}}")


def is_current(commit: str) -> bool:
    """Return whether a commit has the same code as the one that is checked out."""
    return _git("diff", "--name-only", commit, "HEAD", "--", *_MEASURED) == ""


def _git(*arguments: str) -> str | None:
    try:
        done = subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, text=True, check=True)  # noqa: S607
    except OSError, subprocess.CalledProcessError:
        return None
    return done.stdout.strip()
