"""`python -m tests.stored.record`: adds to `data/` what is new, and takes nothing out."""

import yaml

from tests.stored.comparing import DATA, SUBJECTS, expected


def added(old, new):
    """Return what was released, and beside it what is there now and was not then."""
    if isinstance(old, dict) and isinstance(new, dict):
        whole = {key: added(old[key], new.get(key)) for key in old} | {key: new[key] for key in new if key not in old}
        return old if whole == old else whole  # the same object in several places is written once
    if isinstance(old, list) and isinstance(new, list) and not any(isinstance(one, dict) for one in old):
        return old + [one for one in new if one not in old]
    return old


def write(subject, whole):
    """Write the file of a subject."""
    style = {"sort_keys": False, "default_flow_style": None, "width": 160, "allow_unicode": True}
    (DATA / f"{subject}.yaml").write_text(yaml.dump(whole, Dumper=yaml.CSafeDumper, **style))


def main():
    """Write every file."""
    for subject, observe in SUBJECTS.items():
        write(subject, added(expected(subject), observe()))


if __name__ == "__main__":
    main()
