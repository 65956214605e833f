"""The generated pages of docs/reference are current."""

import pytest

from manual.pages import FOLDER, PAGES, write
from releasing import pages as release_pages
from releasing import published


@pytest.mark.parametrize("name", PAGES)
def test_page_is_current(name):
    # After a release, `make docs` also puts the published chart into each Helm command.
    release = published.read(FOLDER.parents[1])
    wanted = release_pages.render(PAGES[name](), page=f"docs/reference/{name}", release=release)

    assert (FOLDER / name).read_text(encoding="utf-8") == wanted, "stale: run `make docs`"


def test_pages_are_written_into_a_new_folder(tmp_path):
    write(tmp_path / "new")

    assert {path.name for path in (tmp_path / "new").iterdir()} == set(PAGES)
