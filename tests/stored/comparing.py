"""Compares what the releases did with their files with what Bayplan does. An addition is no difference."""

from pathlib import Path

import yaml

from tests.stored import outputs, reports, stored

DATA = Path(__file__).parent / "data"
SUBJECTS = {"outputs": outputs.outputs, "reports": reports.reports, "stored": stored.stored}
NOTHING = "nothing"


def expected(subject):
    """Return what the releases did."""
    return yaml.load((DATA / f"{subject}.yaml").read_text(), yaml.CSafeLoader)


def differences(old, new, item):
    """Yield a line for all that was removed or changed. A list of words may grow, a list of objects may not."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key, value in old.items():
            yield from differences(value, new.get(key, NOTHING), f"{item} > {key}")
    elif isinstance(old, list) and isinstance(new, list) and any(isinstance(one, dict) for one in old):
        if len(old) != len(new):
            yield f"{item}: was {len(old)} objects, is {len(new)}"
        for at, (before, now) in enumerate(zip(old, new, strict=False)):
            yield from differences(before, now, f"{item} > {at}")
    elif isinstance(old, list) and isinstance(new, list):
        yield from (f"{item}: lacks {one}" for one in old if one not in new)
    elif old != new:
        yield f"{item}: was {old}, is {new}"
