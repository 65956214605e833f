"""Reads a page's commands and its edits of values.yaml, and compares its samples with what a command printed.

A sample is the whole output, except where it says `...`. Generated names, hashes, ages, the widths of columns
and figures that depend on the moment of looking may differ. A command without a sample may print anything.
"""

import re
from typing import NamedTuple

_GENERATED = "[bcdfghjklmnpqrstvwxz2456789]"
_VARYING = {
    "UID": r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b",
    "-POD": rf"-{_GENERATED}{{6,10}}-{_GENERATED}{{5}}\b",
    "PLAN": r"\bplan-\d{8}-\d{6}-\w+",
    "HASH": r"\b[0-9a-f]{12,16}\b",
    "IP": r"\b10(\.\d+){3}\b",
    "AGE": r"\b(\d+m)?\d+[sm]\b|[\d.]+ (s|min)(?= ago)",
    "DURATION": r"((?<=in the past )|(?<=again in )|(?<=next in )|(?<=next try in )|(?<=full for ))[\d.]+ (s|min)",
    "SAMPLES": r"\d+ samples?",
    "TOLERATED": r"(?<=does well on nodes below )\d+%",
    "BUSIEST": r"(?<=the busiest is ).*",
}
_CLIENT_LOG = re.compile(r"[IWE]\d{4} [\d:.]+ ")  # Helm sometimes logs that a watch has ended
_BLOCK = re.compile(r"(?s)```console\n.*?```|```yaml\n# values\.yaml(?P<remark>[^\n]*)\n(?P<values>.*?)```")


class Sample(NamedTuple):
    """A command, and the lines that the page shows below it."""

    command: str
    shown: list[str]

    def matches(self, printed):
        """Return whether the page shows this output."""
        lines = map(_pattern, _masked(self.shown or ["..."]))
        return bool(re.fullmatch("".join(lines), "".join(f"{line}\n" for line in _masked(printed.splitlines()))))


class ValuesEdit(NamedTuple):
    """A block of YAML whose first line is the comment `# values.yaml`."""

    text: str
    needs_extender: bool


def sections_in(page):
    """Return the text below each heading of the second and third level, by heading."""
    parts = re.split(r"(?m)^###? (.*)\n", page)[1:]
    return dict(zip(parts[::2], parts[1::2], strict=True))


def steps_in(text):
    """Return the commands and the edits of values.yaml of a page or section, in order."""
    steps = []
    for block in _BLOCK.finditer(text):
        if block["values"] is None:
            steps += samples_in(block[0])
        else:
            steps.append(ValuesEdit(block["values"], needs_extender="needs the extender" in block["remark"]))
    return steps


def samples_in(text):
    """Return the commands of a page or section, in order."""
    blocks = re.sub(r"\\\n *", "", "".join(re.findall(r"(?s)```console\n(.*?)```", text)))
    return [Sample(command, shown) for command, *shown in map(str.splitlines, re.split(r"(?m)^\$ ", blocks)[1:])]


def _pattern(line):
    return r"(?:.*\n)*" if line == "..." else ".*".join(map(re.escape, line.split("..."))) + "\n"


def _masked(lines):
    text = "\n".join(lines)
    for name, pattern in _VARYING.items():
        text = re.sub(pattern, name, text)
    return [" ".join(line.split()) for line in text.splitlines() if line.strip() and not _CLIENT_LOG.match(line)]
