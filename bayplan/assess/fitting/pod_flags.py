"""Reads the flags of a program from the manifest of its pod. It runs nothing, and guesses no value."""

import re
import shlex
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import PurePosixPath
from typing import Final

from sources.snapshots.kubectl import Raw, field_at, mappings_at, text_at
from sources.snapshots.scrubbed import REDACTED

_SHELL_OPTION: Final = re.compile(r"-[a-z]*c[a-z]*")  # as in `sh -c` and `bash -ec`
_VARIABLE: Final = re.compile(r"\$\((\w+)\)|\$\{(\w+)\}|\$(\w+)")
_SEPARATORS: Final = frozenset(";&|\n")


@dataclass(frozen=True, slots=True, kw_only=True)
class Flags:
    """A program's flags, by their names without dashes.

    `is_complete` is False if there may be more: for example, a dump has masked some, or a script adds its own.
    """

    values: Mapping[str, str] = field(default_factory=dict)
    is_complete: bool = False


def is_hidden(text: str) -> bool:
    """Return whether a text was masked in a dump, or depends on a variable whose value is not known."""
    return bool(REDACTED.search(text)) or "$" in text


def read_flags(pod: Raw, program: str, *, switches: Collection[str]) -> Flags:
    """Return the flags of a program in a pod. `switches` are the flags that take no separate value."""
    containers = mappings_at(pod, "spec", "containers")
    named = [container for container in containers if text_at(container, "name") == program]
    if not containers:
        return Flags()
    container = (named or containers)[0]
    variables = {text_at(entry, "name"): entry.get("value") for entry in mappings_at(container, "env")}
    words = [_expand(word, variables) for word in _command_line(container)]
    try:
        words = _without_shell(words, program)
    except ValueError:  # a quote is not closed
        return Flags()
    return _parse(words, switches)


def _command_line(container: Raw) -> list[str]:
    parts = (field_at(container, "command"), field_at(container, "args"))
    return [str(word) for part in parts if isinstance(part, list) for word in part]


def _expand(word: str, variables: Mapping[str, object]) -> str:
    def value_of(reference: re.Match[str]) -> str:
        value = variables.get(reference[reference.lastindex or 0])
        return value if isinstance(value, str) else reference[0]

    return _VARIABLE.sub(value_of, word)


def _without_shell(words: Sequence[str], program: str) -> list[str]:
    """If a shell starts the program, return the words of the command in its script that does so."""
    script_at = next((at + 1 for at, word in enumerate(words[:-1]) if _SHELL_OPTION.fullmatch(word)), None)
    if script_at is None or not any(word.endswith("sh") for word in words[:script_at]):
        return [*words]
    for command in reversed(_commands_in(words[script_at])):
        names_program = any(PurePosixPath(word).name == program for word in command)
        has_flags = any(word.startswith(("--", "$")) for word in command)
        if names_program and has_flags:
            passed_on = words[script_at + 2 :]  # the word after the script is the shell's $0
            return [part for word in command for part in (passed_on if word == "$@" else [word])]
    return []


def _commands_in(script: str) -> list[list[str]]:
    lines = script.replace("\\\n", " ").splitlines()
    commands: list[list[str]] = []
    for line in lines:
        lexer = shlex.shlex(line, posix=True, punctuation_chars=True)
        lexer.whitespace_split = True
        commands.append([])
        for word in lexer:
            if word and _SEPARATORS.issuperset(word):
                commands.append([])
            else:
                commands[-1].append(word)
    return commands


def _parse(words: Sequence[str], switches: Collection[str]) -> Flags:
    """Follow the rules of Kubernetes' programs: the last of repeated flags wins, and `_` stands for `-`."""
    values: dict[str, str] = {}
    has_hidden_words = False
    remaining = [*words]
    while remaining:
        word = remaining.pop(0)
        name, equals, value = word.lstrip("-").partition("=")
        has_hidden_words |= is_hidden(name)
        if not word.startswith("-") or not name:
            continue
        name = name.replace("_", "-")
        if not equals:
            value_follows = name not in switches and remaining and not remaining[0].startswith("--")
            value = remaining.pop(0) if value_follows else "true"
        values[name] = value
    return Flags(values=values, is_complete=bool(values) and not has_hidden_words)
