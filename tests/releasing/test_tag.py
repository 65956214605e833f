"""A tag is refused at once if its commit would publish something that contradicts itself."""

import pytest

from releasing import tag


@pytest.fixture
def release(checkout):
    return tag.release_of(checkout, "ghcr.io/Acme-Inc/")


def test_prepared_commit_is_ready_for_its_tag_only(checkout, release):
    tag.prepare(checkout, release)

    assert release.registry == "ghcr.io/acme-inc"
    assert list(tag.problems(checkout, release, tag=f"v{release.version}")) == []
    assert list(tag.problems(checkout, release, tag="v99")) == [
        f"expected the tag v{release.version}, as in pyproject.toml, got v99"
    ]


@pytest.mark.parametrize("prepared_for", [None, "ghcr.io/another-owner"])
def test_commit_that_names_no_release_or_another_gets_the_command(checkout, release, prepared_for):
    if prepared_for:
        tag.prepare(checkout, tag.release_of(checkout, prepared_for))

    (problem,) = tag.problems(checkout, release, tag=None)

    assert "run `make prepare REGISTRY=ghcr.io/acme-inc`" in problem


@pytest.mark.parametrize("file", ["uv.lock", "CHANGELOG.md", "deploy/chart/Chart.yaml"])
def test_version_that_was_missed_is_named(checkout, release, file):
    tag.prepare(checkout, release)
    (checkout / file).write_text((checkout / file).read_text().replace(release.version, "0.0.9"))

    problems = list(tag.problems(checkout, release, tag=None))

    assert problems == [f"{file}: expected the version {release.version}, got 0.0.9"]


@pytest.mark.parametrize("registry", ["", "acme", "https://ghcr.io/acme", "ghcr.io"])
def test_registry_needs_a_host_and_an_owner(checkout, registry):
    with pytest.raises(ValueError, match=r"expected REGISTRY as ghcr\.io/OWNER"):
        tag.release_of(checkout, registry)
