"""Runs Prometheus' promtool."""

import subprocess
from pathlib import Path


def run_promtool(*arguments: str, folder: Path) -> str:
    """Run promtool and return what it says, empty when it is content."""
    command = ["promtool", *arguments]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=20, check=False)
    return "" if done.returncode == 0 else done.stdout + done.stderr
