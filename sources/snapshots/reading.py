"""Read and validate a snapshot file, reporting all errors at once.

Each error names the file and path, the expected and the actual value. Truncated and wrongly encoded files are reported
as such, rather than with the JSON parser's message.
"""

import json
import math
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, fields, is_dataclass, replace
from itertools import zip_longest
from pathlib import Path
from types import NoneType
from typing import Any, Final, get_args, get_type_hints

from pydantic import ValidationError
from pydantic_core import ErrorDetails

from policies.model.document import path_text
from policies.model.fields import Location
from policies.values.formatting import format_count, name_some, printable
from sources.input_files import InputError
from sources.runtime import COLLECTOR
from sources.snapshots.archives import Archive, read_or_open
from sources.snapshots.coverage import SAVE_CLUSTER, describe_lost
from sources.snapshots.from_objects import MalformedObjectsError, snapshot_from_objects
from sources.snapshots.gathering import Gathered, gather
from sources.snapshots.kubectl import ERRORS, POD_LISTS, ObjectsByKind, field_at, is_kubectl_output, mappings_at
from sources.snapshots.mixtures import describe_time_gap, drop_use_of_other_times, find_mixture
from sources.snapshots.snapshot import ADAPTER, VERSION, Snapshot, SnapshotDocument, snapshot_of
from sources.text_files import decode_text, describe_bad_byte

_SHOWN: Final = 60  # characters of a value that a message repeats
_ALLOWED: Final[Mapping[str, str]] = {
    "bool_type": "true or false",
    "dataclass_type": "an object",
    "dict_type": "an object",
    "finite_number": "a finite number",
    "float_type": "a number",
    "frozen_set_type": "a list",
    "int_from_float": "a whole number",
    "int_type": "a whole number",
    "missing": "this field",
    "string_type": "a string",
    "tuple_type": "a list",
}

LARGEST_AMOUNT: Final = 2**62  # two of them still add up in 64 bits
MAX_TIME: Final = 1e10  # Unix seconds, in the year 2286
_TIMES: Final = frozenset(
    {"now", "at", "created_at", "bound_at", "started_at", "ready_since", "unschedulable_since", "grace_ends_at"}
)
_WHOLE: Final = "expected a complete file from `bayplan snapshot save`"
# Maps the `json` module's error messages to what was expected at that position.
_JSON_EXPECTED: Final[Mapping[str, str]] = {
    "Expecting value": "a JSON value",
    "Expecting property name enclosed in double quotes": "a name in double quotes",
    "Expecting ',' delimiter": "a comma, or the end of the list or object",
    "Expecting ':' delimiter": "a colon",
    "Extra data": "the end of the file",
    "Invalid control character at": "a string with its control characters escaped",
    "Invalid \\escape": "a JSON escape sequence",
    "Invalid \\uXXXX escape": "four hexadecimal digits after \\u",
}
_NEAR: Final = 20  # characters of the text that a message repeats

DEEPEST: Final = 100  # no member of a snapshot is half as deep
_TOO_DEEP: Final = "nested too deeply to be a snapshot"
_SURROGATE: Final = re.compile("[\ud800-\udfff]")  # an escape can make one; no encoding can carry it
_IDENTITY_FIELDS: Final[Mapping[str, tuple[str, ...]]] = {
    "nodes": ("name",),
    "pods": ("uid",),
    "workloads": ("ref",),
    "claims": ("namespace", "name"),
    "volumes": ("name",),
    "storage_classes": ("name",),
    "csi_nodes": ("name",),
    "csi_drivers": ("name",),
    "volume_attachments": ("name",),
    "groups": ("kind", "namespace", "name"),
    "records": ("name",),
    "standings": ("node",),
}


@dataclass(frozen=True, slots=True)
class SnapshotProblem:
    """One error. `path` is its location (`pods[3].requests.amounts.cpu`), or empty for the whole document."""

    file: str
    path: str
    message: str

    def __str__(self) -> str:
        return printable(": ".join(filter(None, (self.file, self.path, self.message))))


class SnapshotErrors(Exception):  # noqa: N818  # it is all errors of a file at once
    """Raised when a file is not a valid snapshot. It holds all the errors, in document order."""

    def __init__(self, flaws: Sequence[SnapshotProblem]) -> None:
        self.flaws = tuple(flaws)
        super().__init__("\n".join(str(flaw) for flaw in self.flaws))


def explain(error: ErrorDetails, *, file: str) -> SnapshotProblem:
    """Convert a pydantic error to a readable `SnapshotProblem`."""
    at = _place(error)
    if error["type"] == "unexpected_keyword_argument":
        known = ", ".join(members_at(at[:-1]))
        return SnapshotProblem(file, path_text(at), f"unknown field; expected one of: {known}")
    seen = "nothing" if error["type"] == "missing" else shown(error["input"])
    return SnapshotProblem(file, path_text(at), f"expected {_allowed(error)}, got {seen}")


def _place(error: ErrorDetails) -> Location:
    at = tuple(error["loc"])
    return at[:-1] if at and at[-1] == "[key]" else at


def _allowed(error: ErrorDetails) -> str:
    if error["type"] in {"literal_error", "enum"}:
        return str(error["ctx"]["expected"])
    return _ALLOWED.get(error["type"], f"something else: {error['msg']}")


def members_at(at: Location) -> tuple[str, ...]:
    """Return the field names allowed in the object at a location."""
    kind: Any = SnapshotDocument
    for part in at:
        kind = _inner(kind, part)
    return tuple(field.name for field in fields(kind)) if is_dataclass(kind) else ()


def _inner(kind: Any, part: str | int) -> Any:  # noqa: ANN401  # types as typing gives them
    if is_dataclass(kind):
        return _sole(get_type_hints(kind).get(str(part)))
    arguments = get_args(kind)
    return _sole(arguments[0 if isinstance(part, int) else -1]) if arguments else None


def _sole(kind: Any) -> Any:  # noqa: ANN401  # types as typing gives them
    """Return `T` for the optional type `T | None`, and any other type unchanged."""
    members = [member for member in get_args(kind) if member is not NoneType]
    return members[0] if NoneType in get_args(kind) else kind


def shown(value: object) -> str:
    """Format a value for an error message, truncated if it is long."""
    if isinstance(value, dict | list):
        kind, part = ("an object", "field") if isinstance(value, dict) else ("a list", "item")
        return f"{kind} with {format_count(len(value), part)}"
    text = repr(value)
    return text if len(text) <= _SHOWN else f"{text[:_SHOWN]}…"


class DictWithDuplicates(dict[str, Any]):
    """A JSON object that had duplicate keys.

    `names` lists those keys. The last value of each is kept.
    """

    def __init__(self, pairs: list[tuple[str, Any]]) -> None:
        super().__init__(pairs)
        counts = Counter(name for name, _ in pairs)
        self.names = tuple(name for name, count in counts.items() if count > 1)


def parse_snapshot_json(content: bytes, file: str) -> Any:  # noqa: ANN401  # whatever JSON it is
    """Parse JSON, returning objects with duplicate keys as `DictWithDuplicates`. `file` is used in errors.

    Raises:
        SnapshotErrors: the content is not JSON.
    """
    text = _text(content, file)
    try:
        return json.loads(text, object_pairs_hook=_object)
    except json.JSONDecodeError as cause:
        raise _refused(file, _syntax(cause)) from cause
    except ValueError as cause:  # Python's limit on the digits of an integer
        message = f"expected {-LARGEST_AMOUNT} to {LARGEST_AMOUNT}, got a number with over 4300 digits"
        raise _refused(file, message) from cause
    except RecursionError as cause:
        raise _refused(file, _TOO_DEEP) from cause


def _text(content: bytes, file: str) -> str:
    try:
        text = decode_text(content)
    except UnicodeDecodeError as cause:
        raise _refused(file, f"{describe_bad_byte(cause)}; expected JSON") from cause
    if not text.strip():
        seen = "only white space" if text else "an empty file"
        raise _refused(file, f"found {seen}; {_WHOLE}")
    return text


def _object(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    found = dict(pairs)
    return found if len(found) == len(pairs) else DictWithDuplicates(pairs)


def _syntax(error: json.JSONDecodeError) -> str:
    where = f"line {error.lineno}, column {error.colno}"
    rest = error.doc[error.pos :].strip()
    if not rest or error.msg.startswith("Unterminated"):
        return f"ends unexpectedly at {where}; {_WHOLE}"
    allowed = next((words for begin, words in _JSON_EXPECTED.items() if error.msg.startswith(begin)), error.msg)
    return f"{where}: expected {allowed}, got {shown(rest[:_NEAR])}"


def _refused(file: str, message: str, *, path: str = "") -> SnapshotErrors:
    return SnapshotErrors([SnapshotProblem(file, path, message)])


def read_snapshot(path: Path, *, whole: bool = False) -> Snapshot:
    """Read a saved snapshot, a file of kubectl's output, or a folder of such files.

    Raises:
        SnapshotErrors: the file cannot be read or is not a valid snapshot; lists all errors.
    """
    return read_snapshot_with_objects(path, whole=whole)[0]


def read_snapshot_with_objects(path: Path, *, whole: bool = False) -> tuple[Snapshot, ObjectsByKind]:
    """Read as `read_snapshot` does, and also return kubectl's objects. A saved snapshot has none."""
    if path.is_dir():
        return read_kubectl_files([path], whole=whole)
    try:
        content = read_or_open(path)
    except InputError as cause:
        raise _refused(str(path), str(cause)) from cause
    return snapshot_in(content, path, whole=whole)


def snapshot_in(content: bytes | Archive, path: Path, *, whole: bool) -> tuple[Snapshot, ObjectsByKind]:
    """Do what `read_snapshot_with_objects` does, for a file that has been read or opened."""
    if isinstance(content, Archive) or is_kubectl_output(content):
        return read_kubectl_files([path], read=lambda _: content, whole=whole)  # a pipe cannot be read twice
    return parse_snapshot(content, file=str(path)), {}


@COLLECTOR.paused()
def read_kubectl_files(
    paths: Sequence[Path], *, read: Callable[[Path], bytes | Archive] = read_or_open, whole: bool = False
) -> tuple[Snapshot, ObjectsByKind]:
    """Read kubectl's output from files, folders and archives. Return its snapshot, and all of its objects.

    An object that is in several files counts once. With `whole`, the user says that they are all of one cluster at
    one time, which overrules every guess to the contrary.

    Raises:
        SnapshotErrors: a file cannot be read, or together they are not one cluster; lists all errors.
    """
    names = ", ".join(map(str, paths))
    with suppress(MemoryError):  # the error is raised outside, once all that was read has been freed
        return _snapshot_of_files(gather(paths, read), names, whole=whole)
    raise _refused(names, "there is not enough memory to read it; expected up to ten times its size")


def _snapshot_of_files(files: Gathered, names: str, *, whole: bool) -> tuple[Snapshot, ObjectsByKind]:
    objects = files.objects
    notes = dict(files.notes())
    if files.problems:
        raise SnapshotErrors([SnapshotProblem(file, "", message) for file, message in files.problems])
    if not objects.get("Pod") and not objects.get("Node"):
        found = ", ".join(kind for kind in sorted(objects.keys() - {POD_LISTS, ERRORS}) if objects[kind])
        found = found or (files.describe_passed_over() if files.passed_over else "no objects")
        unread = f"; not read: {notes['not read']}" if files.unread else ""
        raise _refused(names, f"expected pods or nodes, got {found}{unread}; save them with `{SAVE_CLUSTER}`")
    notes.update(_check_one_cluster(files, whole=whole))
    gap = describe_time_gap(objects)
    try:
        snapshot = snapshot_from_objects(objects, saved_at=files.saved_at)
    except MalformedObjectsError as cause:
        problems = zip_longest(cause.objects, cause.problems)
        flaws = [SnapshotProblem(files.file_of.get(id(raw), names), "", message) for raw, message in problems]
        raise SnapshotErrors(flaws) from cause
    if files.lost:
        snapshot = replace(snapshot, partial=describe_lost(files.lost), doubt="some files could not be read")
    elif gap:
        advice = f"Pass --whole if the nodes are the same, or save the cluster again with `{SAVE_CLUSTER}`"
        snapshot = replace(snapshot, partial=f"The files have two dates: {gap}. {advice}.", doubt=gap)
    snapshot = replace(snapshot, lacks={**snapshot.lacks, **notes})
    return snapshot.as_whole() if whole else snapshot, objects


def _check_one_cluster(files: Gathered, *, whole: bool) -> Iterator[tuple[str, str]]:
    """Refuse a mixture, drop the use of other times, and yield what to note."""
    if mixture := find_mixture(files.objects):
        if mixture.is_certain or not whole:
            mixed = [*dict.fromkeys(files.file_of[id(witness)] for witness in mixture.witnesses)]
            advice = "pass only the files of one" if mixed[1:] else "save each to a file of its own"
            advice += "" if mixture.is_certain else ", or pass --whole if they are pieces of one"
            raise _refused(name_some(mixed), f"expected one cluster at one time, got {mixture.found}; {advice}")
        yield "--whole", f"the files are added up, although they look like {mixture.found}"
    if not whole and (dropped := drop_use_of_other_times(files.objects)):
        readings = f"{format_count(dropped, 'reading')} of use taken over an hour from the nodes' heartbeats"
        yield "two dates", f"left out {readings}; --whole keeps all"


@COLLECTOR.paused()
def parse_snapshot(content: bytes, *, file: str) -> Snapshot:
    """Parse a snapshot from JSON bytes. `file` is the name to show in errors.

    Raises:
        SnapshotErrors: the content is not a valid snapshot; lists all errors.
    """
    flaws = _flaws_beyond_types(content, file)
    try:
        found = ADAPTER.validate_json(decode_text(content), strict=True)
    except ValidationError as invalid:
        errors = [error for error in invalid.errors(include_url=False) if error["type"] != "json_invalid" or not flaws]
        raise SnapshotErrors([*(explain(error, file=file) for error in errors), *flaws]) from invalid
    if flaws:
        raise SnapshotErrors(flaws)
    return snapshot_of(found)


def _flaws_beyond_types(content: bytes, file: str) -> list[SnapshotProblem]:
    """Return the errors that validation by type misses. The parsed JSON is freed before that builds its own."""
    given = parse_snapshot_json(content, file)
    _check_head(given, file)
    checks = (_invalid_values, _negative, _duplicate_objects, _invalid_times)
    return [flaw for check in checks for flaw in check(given, file)]


def _check_head(given: object, file: str) -> None:
    """Reject a document of the wrong kind or version with one error instead of hundreds."""
    if not isinstance(given, dict):
        raise _refused(file, f"expected a snapshot (a JSON object), got {shown(given)}")
    for key, allowed in (("kind", "Snapshot"), ("version", VERSION)):
        if given.get(key) != allowed or isinstance(given[key], bool):
            seen = shown(given[key]) if key in given else "nothing"
            raise _refused(file, f"expected {allowed!r}, got {seen}", path=key)


def _invalid_values(given: object, file: str) -> Iterator[SnapshotProblem]:
    """Yield errors that type validation misses: duplicate keys, huge integers and unpaired surrogates."""
    left: list[tuple[Location, object]] = [] if _has_only_valid_values([given], DEEPEST) else [((), given)]
    while left:
        at, value = left.pop()
        if len(at) > DEEPEST:
            raise _refused(file, _TOO_DEEP)
        if isinstance(value, DictWithDuplicates):
            yield from (SnapshotProblem(file, path_text((*at, name)), "duplicate key") for name in value.names)
        if isinstance(value, dict):
            left.extend(((*at, name), member) for name, member in reversed(value.items()))
            yield from (SnapshotProblem(file, path_text(at), _half(name)) for name in value if _SURROGATE.search(name))
        elif isinstance(value, list):
            left.extend(((*at, index), member) for index, member in reversed(tuple(enumerate(value))))
        elif isinstance(value, int) and abs(value) > LARGEST_AMOUNT:
            yield SnapshotProblem(file, path_text(at), f"expected {-LARGEST_AMOUNT} to {LARGEST_AMOUNT}, got {value}")
        elif isinstance(value, str) and _SURROGATE.search(value):
            yield SnapshotProblem(file, path_text(at), _half(value))


def _has_only_valid_values(values: Iterable[Any], depth: int) -> bool:
    """Return whether `_invalid_values` would find nothing. Keeping no paths makes this several times faster."""
    for value in values:
        kind = type(value)
        if kind is str:
            valid = value.isascii() or not _SURROGATE.search(value)
        elif kind is int:
            valid = abs(value) <= LARGEST_AMOUNT
        elif kind is dict or kind is list:
            members = ("".join(value), *value.values()) if kind is dict else value
            valid = not value or (depth > 0 and _has_only_valid_values(members, depth - 1))
        else:
            valid = kind is not DictWithDuplicates
        if not valid:
            return False
    return True


def _half(text: str) -> str:
    return f"expected valid Unicode, got an unpaired surrogate in {shown(text)}"


def _negative(given: Mapping[str, object], file: str) -> Iterator[SnapshotProblem]:
    """Yield an error for each negative pod request, which the API server would reject.

    Allocatable is not checked, because reservations can make it negative.
    """
    pods = given.get("pods")
    if not isinstance(pods, list):
        return
    for at, pod in enumerate(pods):
        amounts = field_at(pod, "requests", "amounts")
        if not isinstance(amounts, dict):
            continue
        for name, amount in amounts.items():
            if isinstance(amount, int) and amount < 0:
                place = path_text(("pods", at, "requests", "amounts", name))
                yield SnapshotProblem(file, place, f"expected 0 or more, got {amount}")


def _invalid_times(given: Mapping[str, object], file: str) -> Iterator[SnapshotProblem]:
    """Yield an error for each timestamp that is out of range, as milliseconds in place of seconds are."""
    objects: list[tuple[Location, object]] = [((), given)]
    for member in ("nodes", "pods", "records"):
        listed = given.get(member)
        if isinstance(listed, list):
            objects += [((member, at), raw) for at, raw in enumerate(listed)]
    for at, raw in objects:
        if not isinstance(raw, dict):
            continue
        for name, value in raw.items():
            # A huge integer is reported as such.
            is_number = isinstance(value, float) or (isinstance(value, int) and abs(value) <= LARGEST_AMOUNT)
            if name in _TIMES and is_number and MAX_TIME < abs(value) < math.inf:
                yield SnapshotProblem(file, path_text((*at, name)), f"expected Unix seconds, got {value:g}")


def _duplicate_objects(given: Mapping[str, object], file: str) -> Iterator[SnapshotProblem]:
    """Yield an error for each object that is listed more than once."""
    for member, keys in _IDENTITY_FIELDS.items():
        names = Counter("/".join(_name(raw.get(key)) for key in keys) for raw in mappings_at(given, member))
        for name, count in names.items():
            if count > 1:
                yield SnapshotProblem(file, member, f"{name} is listed {count} times")


def _name(value: object) -> str:
    return " ".join(map(str, value.values())) if isinstance(value, dict) else str(value)
