"""`python -m tests.stored.record`: adds to the recordings what is new, and takes nothing out of them."""

import yaml

from tests.stored import code
from tests.stored.comparing import HERE, released
from tests.stored.surface import SUBJECTS

LONG = {"importable", "presets"}  # one line an item


def added(old, new):
    """Return what was released, and beside it what is there now and was not then."""
    if isinstance(old, dict) and isinstance(new, dict):
        whole = {key: added(old[key], new.get(key)) for key in old} | {key: new[key] for key in new if key not in old}
        return old if whole == old else whole  # the same object in several places is written once
    if isinstance(old, list) and isinstance(new, list) and not any(isinstance(one, dict) for one in old):
        return old + [one for one in new if one not in old]
    return old


def widened(old, new):
    """Return the recorded signatures, each with the parameters that it has gained.

    A signature is replaced only by one that keeps all its callers, so nothing is forgotten.
    """

    def wider(before, now):
        return now if "**data" not in {before, now} and code.accepts(before, now) else before

    return {
        module: {name: wider(one, new.get(module, {}).get(name, one)) for name, one in names.items()}
        for module, names in old.items()
    }


def write(subject, whole):
    """Write the recording of a subject."""
    style = False if subject in LONG else None
    text = yaml.dump(
        whole, Dumper=yaml.CSafeDumper, sort_keys=False, default_flow_style=style, width=160, allow_unicode=True
    )
    (HERE / "data" / f"{subject}.yaml").write_text(text)


def main():
    """Write every recording."""
    for subject, observe in (SUBJECTS | {"importable": code.defined, "exported": code.public_names}).items():
        now = observe()
        whole = added(released(subject), now)
        write(subject, widened(whole, now) if subject == "importable" else whole)


if __name__ == "__main__":
    main()
