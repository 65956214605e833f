"""`python -m releasing.tag prepare|check REGISTRY [TAG]`: makes a commit ready for its tag, or says why it is not."""

import argparse
import re
import sys
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from releasing import pages, published
from releasing.published import Release

# Where the version is repeated: the files, and a pattern that finds each mention.
_MENTIONS: Final = (
    ("uv.lock", r'name = "bayplan"\nversion = "(.*)"'),
    ("deploy/chart/Chart.yaml", r"(?m)^(?:version|appVersion): (\S+)"),
    ("CHANGELOG.md", r"(?s)\A.*?\n## ([^\s,]+)"),
)


def release_of(root: Path, registry: str) -> Release:
    """Return the checkout's version in a registry. An owner's name may have capitals, which no registry takes.

    Raises:
        ValueError: the registry is no HOST/PATH.
    """
    address = registry.lower().rstrip("/")
    if not re.fullmatch(published.REGISTRY, address):
        message = f"expected REGISTRY as ghcr.io/OWNER, got {registry!r}"
        raise ValueError(message)
    project = tomllib.loads((root / "pyproject.toml").read_text("utf-8"))["project"]
    return Release(registry=address, version=project["version"])


def prepare(root: Path, release: Release) -> None:
    """Make the pages, and the command that a release builds, name this release."""
    published.write(root, release)
    pages.write(root)


def problems(root: Path, release: Release, *, tag: str | None) -> Iterator[str]:
    """Yield what would make the release fail late, or publish something that contradicts itself."""
    if tag is not None and tag != f"v{release.version}":
        yield f"expected the tag v{release.version}, as in pyproject.toml, got {tag}"
    for files, pattern in _MENTIONS:
        for file in sorted(root.glob(files)):
            for version in sorted(set(re.findall(pattern, file.read_text("utf-8"))) - {release.version}):
                yield f"{file.relative_to(root)}: expected the version {release.version}, got {version}"
    if published.read(root) != release or pages.outdated(root, release):
        yield f"the pages do not name this release: run `make prepare REGISTRY={release.registry}`, and commit"


def main() -> None:
    """Run a step in the current folder, and exit with its problems."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("step", choices=["prepare", "check"])
    parser.add_argument("registry")
    parser.add_argument("tag", nargs="?")
    arguments = parser.parse_args()
    root = Path.cwd()
    try:
        release = release_of(root, arguments.registry)
        if arguments.step == "prepare":
            prepare(root, release)
        found = list(problems(root, release, tag=arguments.tag or None))
    except ValueError as problem:
        found = [str(problem)]
    if found:
        sys.exit("\n".join(found))


if __name__ == "__main__":
    main()
