"""The pages, the chart's notes and `assess` agree on how to install, before the first release and after it."""

import re
import shlex
import shutil

import pytest
from click.testing import CliRunner

from bayplan import helm
from bayplan.cli import main
from releasing import pages, published, tag
from releasing.passages import PASSAGES
from releasing.published import Release
from tests.manifests import DEPLOY

ROOT = DEPLOY.parent
RELEASE = Release(registry="ghcr.io/example", version="1.2.3")
NOTHING_PUBLISHED = re.compile(r"(?i)(no images|none|nothing) (are|is) published")


def test_pages_are_up_to_date():
    assert list(pages.outdated(ROOT, published.read(ROOT))) == [], "run `make docs`"


@pytest.mark.parametrize("release", [None, RELEASE])
def test_readmes_first_command_prints_the_install_command_of_every_page(checkout, monkeypatch, release):
    (checkout / "bayplan").mkdir()
    if release:
        tag.prepare(checkout, release)
        shutil.copy(checkout / published.FILE, checkout / "bayplan")  # as the job `dist` does
    monkeypatch.setattr(helm, "_PACKAGE", checkout / "bayplan")
    monkeypatch.chdir(checkout)
    manual = "".join(pages.read_all(checkout).values())
    assess = re.search(r"(?m)^\$ bayplan (assess .*)", manual)[1].replace("REGISTRY", "r.example/team")
    snapshot = ROOT / "tests/stored/inputs/snapshot-7c76374b.json"

    result = CliRunner().invoke(main, [*shlex.split(assess), str(snapshot)])

    (install,) = set(re.findall(r"helm install bayplan .*? -f values.yaml", manual))
    assert install in result.stdout
    assert (RELEASE.chart in install) == bool(release)
    assert ("image:" in (checkout / "values.yaml").read_text()) != bool(release)


def test_no_page_needs_a_checkout_or_a_registry_once_published(checkout):
    tag.prepare(checkout, RELEASE)

    for page, text in pages.read_all(checkout).items():
        assert not NOTHING_PUBLISHED.search(text), page
        assert not re.search(r"helm [^`\n]*deploy/chart|--registry REGISTRY", text), page


def test_no_message_says_that_nothing_is_published():
    """A checkout's command and chart need a registry after a release too, so their messages hold in both states."""
    files = [*DEPLOY.glob("chart/templates/*"), DEPLOY / "chart/values.yaml", *ROOT.glob("bayplan/**/*.py")]

    assert [file.name for file in files if NOTHING_PUBLISHED.search(file.read_text())] == []


def test_next_release_replaces_the_last_and_none_restores_the_pages(checkout):
    unpublished = pages.read_all(checkout)
    tag.prepare(checkout, RELEASE)

    tag.prepare(checkout, Release(registry="ghcr.io/renamed", version="1.3.0"))

    manual = "".join(pages.read_all(checkout).values())
    assert "ghcr.io/example" not in manual
    assert "oci://ghcr.io/renamed/charts/bayplan --version 1.3.0 -n" in manual
    (checkout / published.FILE).unlink()
    pages.write(checkout)
    assert pages.read_all(checkout) == unpublished


def test_every_passage_is_on_a_page_that_exists():
    assert set(PASSAGES) <= set(pages.read_all(ROOT))


def test_reworded_passage_is_named():
    with pytest.raises(ValueError, match=r"docs/is-it-for-you.md: expected 'larger clusters.*passages.py"):
        pages.render("Something else.", page="docs/is-it-for-you.md", release=RELEASE)
