"""The Python files and folders that the pages name exist."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PAGES = sorted([ROOT / "README.md", *ROOT.glob("docs/**/*.md")])
FOLDERS = {
    ROOT / "tests",
    ROOT / "tools",
    ROOT / "docs",
    ROOT / "deploy",
    *(file.parent for file in ROOT.glob("*/__init__.py")),
}
PATHS = "\n".join(f"/{path.relative_to(ROOT)}" for folder in FOLDERS for path in folder.rglob("*.*"))


def missing(text):
    return [name for name in re.findall(r"`(\w[\w/]*(?:\.py|/))`", text) if f"/{name}" not in PATHS]


@pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(ROOT)))
def test_named_files_and_folders_exist(page):
    assert missing(page.read_text()) == []


def test_missing_files_and_folders_are_found():
    assert missing("`docs/test_names.py` `extender/` `no_such.py` `no_such/`") == ["no_such.py", "no_such/"]
