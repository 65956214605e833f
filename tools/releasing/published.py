"""The one place that says whether a release is published, and where: deploy/published-chart.txt.

The file is missing until the first release. The pages are generated from it, and the released command gets a copy.

The checkout's own command and chart still need a registry, because their code can be newer than the release. The
end-to-end tests therefore follow the pages as they read without this file.
"""

import re
from dataclasses import dataclass
from pathlib import Path
from typing import Final

FILE: Final = Path("deploy/published-chart.txt")
REGISTRY: Final = r"[a-z0-9-]+(?:\.[a-z0-9-]+)+(?::[0-9]+)?(?:/[a-z0-9._-]+)+"
CHART: Final = re.compile(rf"oci://({REGISTRY})/charts/bayplan --version ([0-9][-.\w]*)")


@dataclass(frozen=True, slots=True, kw_only=True)
class Release:
    """A version in a registry, such as 0.2.0 in ghcr.io/example."""

    registry: str
    version: str

    @property
    def chart(self) -> str:
        """The words that name its chart in a Helm command."""
        return f"oci://{self.registry}/charts/bayplan --version {self.version}"


def read(root: Path) -> Release | None:
    """Return the release that a checkout names, or None if nothing is published.

    Raises:
        ValueError: the file has something else.
    """
    if not (root / FILE).exists():
        return None
    text = (root / FILE).read_text("utf-8").strip()
    found = CHART.fullmatch(text)
    if found is None:
        message = f"{FILE}: expected oci://HOST/PATH/charts/bayplan --version VERSION, got {text!r}"
        raise ValueError(message)
    return Release(registry=found[1], version=found[2])


def write(root: Path, release: Release) -> None:
    """Make a checkout name a release."""
    (root / FILE).write_text(f"{release.chart}\n", "utf-8")
