"""docs/architecture.md names files and folders that exist."""

import re
import tomllib
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs" / "architecture.md").read_text()
PATHS = sorted({path for path in re.findall(r"`([\w./*-]+(?:/|\.py))`", PAGE) if not path.startswith("/")})


def exists(path: str) -> bool:
    """Return whether a path can be found: from the root, or as a file's name in one of our packages."""
    folders = (folder for folder in ROOT.glob("[a-z]*") if folder.name != "build")  # image layers hold old copies
    below = (found for folder in sorted(folders) for found in folder.glob(f"**/{path}"))
    return any(ROOT.glob(path)) or any(below)


def test_page_names_many_paths() -> None:
    assert len(PATHS) > 30


@pytest.mark.parametrize("path", PATHS)
def test_path_exists(path: str) -> None:
    assert exists(path)


def test_missing_path_is_found() -> None:
    assert not exists("nowhere.py")


def test_directions_of_imports_are_those_that_are_checked() -> None:
    checked = re.findall(r"^layers = \[(.+)\]$", (ROOT / "pyproject.toml").read_text(), flags=re.MULTILINE)
    told = re.findall(r"^`(\w[\w |]* → .+?)`:", PAGE, flags=re.MULTILINE)

    assert len(told) == 4
    assert [chain.split(" → ") for chain in told] == [re.findall(r'"([^"]+)"', layers) for layers in checked]


def test_every_dependency_has_its_purpose():
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    groups = [project["dependencies"], *project["optional-dependencies"].values()]
    table = PAGE.partition("## Dependencies\n")[2].partition("\n## ")[0]

    names = [re.match(r"[\w-]+", requirement)[0] for group in groups for requirement in group]

    assert [name for name in names if f"`{name}`" not in table] == []
