"""`bayplan.reference` writes the reference texts that an installed Bayplan carries."""

import subprocess
import sys
from pathlib import Path

import pytest

from bayplan.reference import PAGES, write


def test_pages_are_written_into_a_new_folder(tmp_path: Path) -> None:
    write(tmp_path / "new")

    assert {path.name for path in (tmp_path / "new").iterdir()} == set(PAGES)


@pytest.mark.slow
def test_command_writes_every_page(tmp_path: Path) -> None:
    subprocess.run([sys.executable, "-m", "bayplan.reference", str(tmp_path)], check=True, timeout=20)

    assert all((tmp_path / name).read_text() == render() for name, render in PAGES.items())
