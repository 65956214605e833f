"""The passages of the manual that differ once a release is published. To reword one, change it here and on its page."""

from collections.abc import Mapping
from typing import Final, NamedTuple


class Passage(NamedTuple):
    """A page's text while nothing is published, and afterwards. `{registry}` stands for the release's."""

    unpublished: str
    published: str


_ASSESS: Final = Passage(" --write-values values.yaml --registry REGISTRY\n", " --write-values values.yaml\n")
_PIPX: Final = Passage("python3.14 '.[optimiser]'", "python3.14 'bayplan[optimiser]'")

PASSAGES: Final[Mapping[str, tuple[Passage, ...]]] = {
    "README.md": (
        Passage(
            "administrator permissions and Helm. No images are published yet, so work in a checkout, "
            "and replace `REGISTRY` by your own, such as `registry.example/team`.",
            "administrator permissions, Helm and the command `bayplan`:",
        ),
        Passage(
            f"{_PIPX.unpublished}   # the command bayplan\n"
            "$ make push REGISTRY=REGISTRY   # builds and pushes two images\n",
            f"{_PIPX.published}\n",
        ),
        _ASSESS,
    ),
    "docs/install.md": (
        Passage("Helm, and a checkout, in which you run all commands.", "Helm, and pipx for the command."),
        Passage(
            "No images are published. Log in to your registry",
            "**Skip this step to use the published images**, which are in `{registry}`. "
            "For your own, work in a checkout. Log in to your registry",
        ),
        Passage(
            "That address is `REGISTRY` in step 3.",
            "Then add `--registry HOST/PATH` in step 3.",
        ),
        _PIPX,
        _ASSESS,
    ),
    "docs/is-it-for-you.md": (
        Passage("larger clusters are simulated. No images are published.\n", "larger clusters are simulated.\n"),
    ),
    "docs/tasks/migrate-from-descheduler.md": (
        Passage(
            "You need [the images and the command `bayplan`](../install.md#1-build-the-images).",
            "You need [the command `bayplan`](../install.md#2-install-the-command).",
        ),
        _ASSESS,
    ),
    "docs/setup/metrics-sources.md": (
        Passage("--force '.[optimiser,cloud]'", "--force 'bayplan[optimiser,cloud]'"),
        _ASSESS,
    ),
    "docs/testing.md": (
        Passage(
            "**Nothing is published yet, and the workflows have never run on GitHub.** "
            "Until then, [push the images yourself](install.md#1-build-the-images).",
            "A tag publishes the images and the chart to `{registry}`, and the command to PyPI.",
        ),
    ),
}
