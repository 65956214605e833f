"""Messages name pages that the reader can open, and a way to install the solver that works."""

import ast
import json
import re
from importlib import metadata
from pathlib import Path

import pytest

from bayplan import checkout, extras
from bayplan.terminal import echo

ROOT = Path(__file__).parents[2]
MESSAGE = "see docs/install.md#choose-a-layout."


@pytest.fixture
def installed(monkeypatch, tmp_path):
    """Pretend that pipx installed the command from the folder that is returned."""
    source = tmp_path / "my checkout"
    record = tmp_path / "bayplan.dist-info"
    record.mkdir()
    (record / "direct_url.json").write_text(json.dumps({"url": source.as_uri(), "dir_info": {}}))
    monkeypatch.setattr(metadata, "distribution", lambda _: metadata.PathDistribution(record))
    monkeypatch.setattr(checkout, "__file__", str(tmp_path / "site-packages/bayplan/checkout.py"))
    monkeypatch.setattr(checkout, "find_checkout", checkout.find_checkout.__wrapped__)
    monkeypatch.setattr(extras, "find_checkout", checkout.find_checkout)
    monkeypatch.chdir(tmp_path)
    return source


def test_in_the_checkout_a_page_keeps_its_short_name(monkeypatch):
    monkeypatch.chdir(ROOT)

    assert checkout.locate_pages(MESSAGE) == MESSAGE


def test_elsewhere_messages_name_the_checkout_that_was_installed(installed, capsys):
    (installed / "docs").mkdir(parents=True)
    (installed / "docs/install.md").touch()

    echo(MESSAGE, "docs/mine.md and team/docs/install.md")

    located, foreign = capsys.readouterr().out.splitlines()
    assert located == f"see {installed}/docs/install.md#choose-a-layout."
    assert foreign == "docs/mine.md and team/docs/install.md"
    assert extras.how_to_install_solver() == f"run `pipx install --force '{installed}[optimiser]'`"


@pytest.mark.usefixtures("installed")
def test_without_the_checkout_messages_say_where_to_look():
    assert checkout.locate_pages(MESSAGE) == "see docs/install.md#choose-a-layout in Bayplan's source repository."
    assert extras.how_to_install_solver().endswith("'.[optimiser]'` in a checkout of Bayplan")


def test_only_a_published_command_installs_the_solver_by_name(monkeypatch):
    monkeypatch.setattr(extras, "is_published", lambda: True)

    assert extras.how_to_install_solver() == "run `pipx install --force 'bayplan[optimiser]'`"


@pytest.mark.usefixtures("installed")
@pytest.mark.parametrize(
    "text",
    ["pod docs/site.mdbook-7d9", "cannot read docs/notes.md", "pod docs/install.md-7d9", "docs/install.md.bak"],
)
def test_text_that_only_looks_like_a_page_stays_as_it_is(text, capsys):
    echo(text)

    assert capsys.readouterr().out == f"{text}\n"


@pytest.mark.usefixtures("installed")
def test_a_path_that_the_user_passed_stays_as_it_is(monkeypatch):
    monkeypatch.setattr("sys.argv", ["bayplan", "assess", "--policy=docs/install.md"])

    assert checkout.locate_pages("cannot read docs/install.md") == "cannot read docs/install.md"


def test_every_page_that_is_located_exists():
    assert [page for page in checkout._PAGES if not (ROOT / page).is_file()] == []


def test_exactly_the_pages_that_messages_name_are_located():
    named = set()
    for package in ("bayplan", "descheduler", "extender", "policies", "simulator", "sources", "webhook"):
        for path in (ROOT / package).rglob("*.py"):
            if path != ROOT / "bayplan/checkout.py":
                named |= pages_in_messages(path.read_text())

    assert named == set(checkout._PAGES)


def pages_in_messages(source):
    """Return the pages that a module's strings name, apart from its docstrings."""
    if "docs/" not in source:
        return set()
    nodes = list(ast.walk(ast.parse(source)))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    constants = [node.value for node in nodes if isinstance(node, ast.Constant) and node not in docstrings]
    return {page for text in constants if isinstance(text, str) for page in re.findall(r"docs/[\w/-]+\.md", text)}
