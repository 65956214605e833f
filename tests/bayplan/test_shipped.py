"""Every message can be followed by someone who has only the wheel."""

import re
import shlex
from functools import cache
from pathlib import Path

import pytest
from click.testing import CliRunner

from bayplan import shipped
from bayplan.cli import main
from bayplan.tables import console
from bayplan.terminal import echo
from tests.bayplan.shipped_strings import IN_WHEEL, ROOT, strings_in

TARGETS = "|".join(re.findall(r"(?m)^([a-z0-9-]+):.*## ", (ROOT / "Makefile").read_text()))
# `deploy/bayplan-...` is kubectl's name for a Deployment.
FILE = re.compile(r"(?<![\w/.-])((?:docs|deploy(?!/bayplan))/(?:[\w/.-]*[\w/])?)(?:#([\w-]+))?")
NEEDS_SOURCE = re.compile(rf"\b(?:a|the|its|your|Bayplan's) checkout\b|(?:`|^\s*)make (?:{TARGETS})(?:`|$| [A-Z]+=|  )")
LEADS_TO_SOURCE = re.compile(r"git clone|docs/install\.md#")
FINDS_THE_SOURCE = "bayplan/assess/images.py"  # adds the folder or the URL that the command was installed from
MESSAGE = "see docs/install.md#choose-a-layout."


@pytest.fixture
def wheel(monkeypatch, tmp_path):
    """Pretend that the command is a wheel's, in the folder that is returned, and runs elsewhere."""
    package = tmp_path / "site-packages/bayplan"
    for name in ("docs/README.md", "docs/install.md", "deploy/chart/values.yaml", "deploy/recipes/service/make-it"):
        (package / name).parent.mkdir(parents=True, exist_ok=True)
        (package / name).touch()
    monkeypatch.setattr(shipped, "ROOT", package)
    monkeypatch.setattr("sys.argv", ["bayplan"])
    monkeypatch.chdir(tmp_path)
    return package


def test_in_the_repository_a_page_keeps_its_short_name(monkeypatch):
    monkeypatch.chdir(ROOT)

    assert shipped.locate_files(MESSAGE) == MESSAGE


@pytest.mark.parametrize("write", [echo, lambda line: console().print(line, soft_wrap=True)], ids=["echo", "rich"])
@pytest.mark.parametrize(
    "line",
    [
        "see {}docs/install.md#choose-a-layout.",
        "({}docs/install.md)",
        "run `{}deploy/recipes/service/make-it`, or see {}deploy/recipes/service.",
        "compare it with {}deploy/chart/values.yaml.",
    ],
)
def test_elsewhere_a_message_names_the_wheels_copy(wheel, capsys, write, line):
    write(line.replace("{}", ""))

    assert capsys.readouterr().out == line.replace("{}", f"{wheel}/") + "\n"


def test_a_page_of_the_users_own_project_is_not_taken_for_ours(wheel):
    Path("docs").mkdir()
    Path("docs/install.md").touch()

    assert shipped.locate_files("docs/install.md") == f"{wheel}/docs/install.md"


def test_a_located_file_is_one_word_for_the_shell(wheel, monkeypatch):
    monkeypatch.setattr(shipped, "ROOT", folder := wheel.rename(wheel.with_name("my env")))

    assert shlex.split(shipped.locate_files("cat docs/install.md")) == ["cat", f"{folder}/docs/install.md"]


def test_help_says_where_the_manual_is(wheel):
    assert CliRunner().invoke(main, ["--help"]).output.endswith(f" {wheel}/docs/README.md\n")


@pytest.mark.usefixtures("wheel")
@pytest.mark.parametrize(
    "text",
    [
        "pod docs/site.mdbook-7d9",
        "cannot read docs/notes.md",
        "pod docs/install.md-7d9",
        "docs/install.md.bak",
        "team/docs/install.md",
        "kubectl get deploy/chart deploy/recipes",
        pytest.param(f"docs/{'x' * 300}.md", id="too long for a file"),
    ],
)
def test_text_that_only_looks_like_a_shipped_file_stays_as_it_is(text, capsys):
    echo(text)

    assert capsys.readouterr().out == f"{text}\n"


@pytest.mark.usefixtures("wheel")
def test_a_path_that_the_user_passed_stays_as_it_is(monkeypatch):
    monkeypatch.setattr("sys.argv", ["bayplan", "assess", "--policy=docs/install.md"])

    assert shipped.locate_files("cannot read docs/install.md") == "cannot read docs/install.md"


@cache
def messages():
    """Return the strings of the shipped modules and the lines of the chart's templates, each with its file."""
    found = []
    for path in (
        path for folder in IN_WHEEL["only-include"] if folder != "docs" for path in ROOT.glob(f"{folder}/**/*.py")
    ):
        name, source = str(path.relative_to(ROOT)), path.read_text()
        if re.search("docs/|deploy/|checkout|make |pipx", source):
            found += [(name, text) for text in strings_in(source.partition('\nif __name__ == "__main__":')[0])]
    for path in ROOT.glob("deploy/chart/templates/*"):
        without_comments = re.sub(r"(?s)\{\{-? */\*.*?\*/ *-?\}\}", "", path.read_text())
        found += [(str(path.relative_to(ROOT)), line) for line in without_comments.splitlines()]
    return found


def anchors(page):
    headings = re.findall(r"(?m)^#+ (.+)$", page.read_text().lower())
    return {re.sub(r"[^\w -]", "", heading).strip().replace(" ", "-") for heading in headings}


def is_in_wheel(name, anchor):
    path = ROOT / name
    is_included = any(path.is_relative_to(ROOT / folder) for folder in IN_WHEEL["only-include"])
    is_picture_or_data = name.startswith("docs/") and path.suffix not in {".md", ""}
    return is_included and not is_picture_or_data and path.exists() and (not anchor or anchor in anchors(path))


def test_every_file_and_anchor_that_a_message_names_is_in_the_wheel():
    named = {(source, *file) for source, text in messages() for file in FILE.findall(text)}
    named = {one for one in named if one[1] != "deploy/"}  # followed by a value

    assert {"bayplan/demo.py", "deploy/chart/templates/NOTES.txt"} <= {source for source, *_ in named}
    assert sorted(one for one in named if not is_in_wheel(*one[1:])) == []


@pytest.mark.parametrize("pattern", ["policies/presets/*", "deploy/chart/values.yaml", "deploy/recipes/**/*"])
def test_every_file_that_a_shipped_example_names_is_in_the_wheel(pattern):
    texts = [path.read_text() for path in ROOT.glob(pattern) if path.is_file()]

    assert texts
    assert [file for text in texts for file in FILE.findall(text) if not is_in_wheel(*file)] == []


def test_a_message_that_needs_the_source_says_how_to_get_it():
    needing = [(source, text) for source, text in messages() if any(map(NEEDS_SOURCE.search, text.splitlines()))]

    assert [one for one in needing if one[0] != FINDS_THE_SOURCE and not LEADS_TO_SOURCE.search(one[1])] == []


def test_no_message_installs_bayplan_again():
    """Its folder may be gone, and the name may be somebody else's on PyPI."""
    assert [one for one in messages() if "pipx install" in one[1]] == []
