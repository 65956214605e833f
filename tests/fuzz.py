"""Fuzz the parsers that are Bayplan's own, guided by coverage: `python -m tests.fuzz TARGET [libFuzzer options]`.

Each target takes any bytes. It fails if the parser raises what it does not document, or disagrees with a plainer one.
"""

import math
import random
import re
import sys
import tempfile
from collections.abc import Callable
from contextlib import suppress
from decimal import Decimal
from pathlib import Path

import numpy as np
import orjson

from extender.http.packed_names import IndexedNames
from policies.model.fields import duration_text, seconds
from policies.values.resources import QuantityError, milli, parse_quantity
from sources.recordings.reading import read_recording
from sources.snapshots.reading import SnapshotErrors

RECORDING = (Path(__file__).parent / "sources/recordings/version-1.jsonl").read_bytes()


def check_names(data):
    names = IndexedNames.read(data)
    if names is not None:
        plain = orjson.loads(b'["%b"]' % data)
        assert list(names) == names.at(np.arange(len(names))) == plain
        assert len(set(plain)) == len(names)
        long = names.lengths > 1
        assert list(names.where(long)) == [name for name in plain if len(name) > 1]


def check_quantity(data):
    text = data.decode(errors="replace")
    with suppress(QuantityError):
        value = parse_quantity(text)
        assert text.strip().isascii()
        assert milli(text) - 1 < value * 1000 <= milli(text)
        if text.strip()[-1].isdigit():
            assert value == Decimal(text)


def check_duration(data):
    text = data.decode(errors="replace")
    try:
        value = seconds(text)
    except ValueError:
        return
    assert 0 <= value < math.inf
    assert seconds(duration_text(value)) == value


def check_recording(data):
    with tempfile.NamedTemporaryFile() as file, suppress(SnapshotErrors):
        file.write(data)
        file.flush()
        recording = read_recording(Path(file.name))
        assert recording.start <= recording.end


TARGETS: dict[str, tuple[Callable[[bytes], None], list[bytes]]] = {
    "names": (check_names, [b'a","node-1","ip-10-0-0-1.eu-west-1.compute.internal', b'","', b"a" * 255]),
    "quantities": (check_quantity, [b"250m", b"1.5Gi", b"-12e6", b".5", b"1" * 5000, "١".encode()]),  # noqa: RUF001  # a digit, but not Go's
    "durations": (check_duration, [b"1h30m", b"0.25ms", b"36500d", b"1" * 5000]),
    "recordings": (check_recording, [RECORDING, *RECORDING.splitlines()[:2]]),
}


JSON_VALUE = re.compile(rb'"[^"]*"|-?[\d.]+|true|false|null|\[[^][{}]*\]|\{[^][{}]*\}')
ODD_NUMBERS = b"0 -1 0.5 1e308 -1e308 1e-320 1e10 99999999999 9223372036854775808".split()
ODD_VALUES = [*ODD_NUMBERS, *rb'null true "" [] {} [null] [[]] "\ud800"'.split()]


def replace_a_value(data, seed):
    """Return JSON with one value replaced. Changing single bytes would seldom get past its syntax."""
    chance, values = random.Random(seed), list(JSON_VALUE.finditer(data))
    if not values:
        return data
    old = chance.choice(values)
    return data[: old.start()] + chance.choice([*ODD_VALUES, chance.choice(values)[0]]) + data[old.end() :]


def main():
    import atheris  # noqa: PLC0415  # `make fuzz` installs it

    check, seeds = TARGETS[sys.argv[1]]
    ours = (
        "extender.http.packed_names",
        "policies.model.fields",
        "policies.values.resources",
        "sources.recordings",
        "sources.snapshots",
    )
    for module in [one for name, one in sys.modules.items() if name.startswith(ours)]:
        classes = [one for one in vars(module).values() if isinstance(one, type) and one.__module__ == module.__name__]
        for value in [one for owner in (module, *classes) for one in vars(owner).values()]:
            function = getattr(value, "__func__", value)
            if hasattr(function, "__code__") and function.__module__ == module.__name__:
                atheris.instrument_func(function)

    def mutate(data, longest, seed):
        by_value = check is check_recording and seed % 4
        return replace_a_value(data, seed)[:longest] if by_value else atheris.Mutate(data, longest)

    corpus = Path("build/fuzz", sys.argv[1])
    corpus.mkdir(parents=True, exist_ok=True)
    for number, seed in enumerate(seeds):
        (corpus / f"seed-{number}").write_bytes(seed)
    atheris.Setup(
        [sys.argv[0], str(corpus), f"-artifact_prefix={corpus}-", "-timeout=20", *sys.argv[2:]],
        check,
        custom_mutator=mutate,
    )
    atheris.Fuzz()


if __name__ == "__main__":
    main()
