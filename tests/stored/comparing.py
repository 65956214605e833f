"""Compares what was released with what is there now: additions are welcome, everything else is a difference."""

import json
import os
import re
from functools import cache
from pathlib import Path
from typing import NamedTuple

import yaml

HERE = Path(__file__).parent
LIST = HERE / "differences.yaml"
NOTHING = "nothing"
LONGEST, AROUND = 100, 25  # characters of a text in a difference, and of what comes before the first that differs


class Difference(NamedTuple):
    """An item by its way into the recording, what was released, and what is there now."""

    item: str
    old: str
    new: str


@cache
def released(subject):
    """Return the recording of a subject, nothing where there is none yet."""
    path = HERE / "data" / f"{subject}.yaml"
    return yaml.load(path.read_text(), yaml.CSafeLoader) if path.exists() else {}


def listed(subject):
    """Return the wanted differences of a subject."""
    entries = yaml.load(LIST.read_text(), yaml.CSafeLoader) or []
    return [entry for entry in entries if entry["item"].split(" > ")[0] == subject]


def _outermost(added):
    """Drop the fields inside other new fields: only those who write the outer one have to give them."""
    inside = tuple(f"{key}{joint}" for key in added for joint in (".", "[]."))
    return [key for key in added if not key.startswith(inside)]


def differences(old, new, item, same=lambda old, new: old == new):
    """Yield what was removed or changed. A list of words may grow, a list of objects may not."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key, value in old.items():
            yield from differences(value, new.get(key, NOTHING), f"{item} > {key}", same)
        for key in _outermost(new.keys() - old.keys()):  # what was written for the old one does not give it
            if key == "required" or (isinstance(new[key], dict) and new[key].get("required")):
                yield _changed(f"{item} > {key}", NOTHING, new[key])
    elif isinstance(old, list) and isinstance(new, list) and any(isinstance(one, dict) for one in old):
        if len(old) != len(new):
            yield _changed(item, f"{len(old)} objects", f"{len(new)} objects")
        for at, (before, now) in enumerate(zip(old, new, strict=False)):
            yield from differences(before, now, f"{item} > {at}", same)
    elif isinstance(old, list) and isinstance(new, list):
        yield from (_changed(f"{item} > {told(one)}", one, NOTHING) for one in old if one not in new)
    elif not same(old, new):
        yield _changed(item, old, new)


def told(value):
    """Return a value as a text."""
    return value if isinstance(value, str) else json.dumps(value)


def _changed(item, old, new):
    """Return a difference with texts of one short line: how long ones begin alike is left out."""
    texts = told(old), told(new)
    alike = len(os.path.commonprefix(texts)) - AROUND  # noqa: RUF071  # by characters is what is meant
    if max(map(len, texts)) > LONGEST and alike > 0:
        texts = tuple(f"...{text[alike:]}" for text in texts)
    return Difference(item, *(text if len(text) <= LONGEST else f"{text[:LONGEST]}..." for text in texts))


def faults(found, entries):
    """Return an entry for each difference that is not listed, and a complaint of each that is true of none."""
    left = [one._asdict() | {"why": "..."} for one in found if not any(_means(entry, one) for entry in entries)]
    stale = [entry for entry in entries if not any(_means(entry, one) for one in found)]
    return [yaml.safe_dump([entry], sort_keys=False, width=1000) for entry in left] + [
        f"nothing differs like this (any more), take it out or correct it: {entry}\n" for entry in stale
    ]


def _means(entry, difference):
    """Tell whether an entry speaks of a difference; `*` in its item stands for any one step of the way."""
    pattern = re.escape(entry["item"]).replace(r"\*", "((?! > ).)*")
    return bool(
        re.fullmatch(pattern, difference.item)
        and (str(entry["old"]), str(entry["new"])) == (difference.old, difference.new)
        and str(entry["why"]).strip(". ")
    )
