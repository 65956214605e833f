"""A copy of the files that a release checks."""

import shutil

import pytest

from releasing import pages
from tests.manifests import DEPLOY

ROOT = DEPLOY.parent


@pytest.fixture
def checkout(tmp_path):
    """Return a copy of the pages and of the files that name the version, with nothing published."""
    root = tmp_path / "checkout"
    versioned = ["pyproject.toml", "uv.lock", "CHANGELOG.md", "deploy/chart/Chart.yaml"]
    for name in (*pages.read_all(ROOT), *versioned):
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, root / name)
    pages.write(root)
    return root
