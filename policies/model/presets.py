"""The built-in presets: policies that ship with the package, and that a short policy names in `preset`."""

from importlib import resources
from itertools import takewhile
from typing import Final

DEFAULT_PRESET: Final = "recommended-v2"
_FOLDER = resources.files("policies") / "presets"


def preset_names() -> tuple[str, ...]:
    files = (entry.name for entry in _FOLDER.iterdir())
    return tuple(sorted(name.removesuffix(".yaml") for name in files if name.endswith(".yaml")))


def preset_text(name: str) -> str:
    """Return a preset as it was written, comments included.

    Raises:
        KeyError: there is no such preset; the message lists the available ones.
    """
    if name not in preset_names():
        raise KeyError(f"no preset {name!r}; expected one of {', '.join(preset_names())}")
    return (_FOLDER / f"{name}.yaml").read_text(encoding="utf-8")


def preset_purpose(name: str) -> str:
    """Return what a preset is for: the first paragraph of its opening comment."""
    lines = takewhile(lambda line: line.startswith("# "), preset_text(name).splitlines())
    return " ".join(line.removeprefix("# ") for line in lines)
