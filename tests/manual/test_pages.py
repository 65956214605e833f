"""The generated pages of docs/reference are current."""

import pytest

from manual.pages import FOLDER, PAGES, write


@pytest.mark.parametrize("name", PAGES)
def test_page_is_current(name):
    assert (FOLDER / name).read_text(encoding="utf-8") == PAGES[name](), "stale: run `make docs`"


def test_pages_are_written_into_a_new_folder(tmp_path):
    write(tmp_path / "new")

    assert {path.name for path in (tmp_path / "new").iterdir()} == set(PAGES)
