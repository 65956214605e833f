"""Reads the settings of a DeschedulerPolicy, and collects a note on what becomes of each."""

import difflib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any, Final

from policies.model.fields import shown

type Raw = dict[str, Any]
_TYPE_NAMES: Final[Mapping[type, str]] = {
    bool: "true or false",
    int: "a whole number",
    str: "a string",
    list: "a list",
    dict: "a mapping",
}


class CannotImportError(Exception):
    """A file, or a part of it, cannot be understood. The message says why."""


class Outcome(StrEnum):
    """What becomes of a setting."""

    SAME = "the same"
    OTHERWISE = "done otherwise"
    NOT_HERE = "not here"
    NEVER_RAN = "never ran there"


@dataclass(frozen=True, slots=True)
class Note:
    """One line of the report."""

    outcome: Outcome
    setting: str
    text: str


@dataclass(slots=True)
class Settings:
    """A mapping from the imported file, which remembers the keys that were read.

    `label` is its name in the report. `written_as` has the v1alpha1 spelling of keys that were converted.
    """

    values: Raw
    label: str
    notes: list[Note]
    written_as: Mapping[str, str] = field(default_factory=dict)
    _read: set[str] = field(default_factory=set)

    def name(self, key: str = "") -> str:
        """Return the name of a key in the report; without a key, that of the mapping."""
        return ".".join(filter(None, (self.label, self.written_as.get(key, key))))

    def get[Value: (bool, int, str, list[Any], Raw)](self, key: str, kind: type[Value]) -> Value | None:
        """Return a value, or None if it is missing or null.

        Raises:
            CannotImportError: it has another type.
        """
        self._read.add(key)
        value = self.values.get(key)
        if kind is int and isinstance(value, float) and value.is_integer():
            value = int(value)
        if value is not None and type(value) is not kind:
            raise CannotImportError(f"{self.name(key)}: expected {_TYPE_NAMES[kind]}, got {shown(value)}")
        return value

    def words(self, key: str) -> list[str]:
        """Return a list of strings, which is empty if the key is missing."""
        items = self.get(key, list) or []
        if not all(isinstance(element, str) for element in items):
            raise CannotImportError(f"{self.name(key)}: expected a list of strings, got {shown(items)}")
        return list(dict.fromkeys(items))

    def section(self, key: str) -> Settings:
        """Return a nested mapping, which is empty if the key is missing."""
        return Settings(self.get(key, dict) or {}, self.name(key), self.notes)

    def sections(self, key: str) -> list[Settings]:
        """Return a list of mappings."""
        items = self.get(key, list) or []
        if not all(isinstance(element, dict) for element in items):
            raise CannotImportError(f"{self.name(key)}: expected a list of mappings, got {shown(items)}")
        return [Settings(element, f"{self.name(key)}[{index}]", self.notes) for index, element in enumerate(items)]

    def skip(self, *keys: str) -> None:
        """Count keys as read."""
        self._read.update(keys)

    def note(self, outcome: Outcome, key: str, text: str) -> None:
        """Report what becomes of a key; with an empty key, of the mapping itself."""
        self.notes.append(Note(outcome, self.name(key), text))

    def carry_over[Value: (bool, int, str, list[Any], Raw)](self, key: str, kind: type[Value], to: str = "") -> Raw:
        """Return a setting that means the same here, under its name here. It is left out if it is false or empty."""
        value = self.get(key, kind)
        if not value:
            return {}
        self.note(Outcome.SAME, key, to or "unchanged")
        return {to or key: value}

    def unread(self) -> list[str]:
        return [key for key in self.values if key not in self._read]

    def _unknown(self) -> Iterable[tuple[str, str]]:
        for key in self.unread():
            near = difflib.get_close_matches(str(key), self._read, n=1)
            yield str(key), "unknown key" + "".join(f" (did you mean {suggestion}?)" for suggestion in near)

    def note_unknown(self) -> None:
        """Report the keys that were not read, which the descheduler ignores at this place."""
        for key, text in self._unknown():
            self.note(Outcome.NEVER_RAN, key, f"{text}, which is ignored")

    def refuse_unknown(self) -> None:
        """Raise `CannotImportError` for a key that was not read. It may have been meant to protect pods."""
        for key, text in self._unknown():
            raise CannotImportError(f"{self.name(key)}: {text}")
