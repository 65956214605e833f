"""Gather Kubernetes objects from files, folders and tar archives, such as support bundles and must-gathers.

A file that the user named must be readable. In a folder or an archive, other tools' files are passed over, but a
damaged file of objects is an error, because the cluster would look smaller without it. A file whose content cannot be
told is named.
"""

import io
import os
import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path, PurePath
from typing import Final

from policies.values.formatting import format_count, name_some
from sources.input_files import LARGEST_DATA, InputError, read_rest, reading_errors, unpacked
from sources.snapshots import members
from sources.snapshots.archives import Archive, ArchiveError
from sources.snapshots.kubectl import SUFFIXES, ObjectsByKind, is_archive, kind_by_path, objects_in
from sources.snapshots.printed import separate

LARGEST_YAML: Final = 2**28  # bytes of all files together
_HEAD: Final = 2**16
_BLANK: Final = re.compile(rb"[\s\0-]*")  # a crash can leave a file of zeros
_MOST_NAMED: Final = 3


@dataclass(slots=True)
class Gathered:
    """The objects of all files. `file_of` has the file of each by its `id`, and `problems` a file and a message.

    `unread` names each file whose content is not known, with the cause. `lost` has those that should hold objects.
    """

    objects: ObjectsByKind = field(default_factory=dict)
    file_of: dict[int, str] = field(default_factory=dict)
    problems: list[tuple[str, str]] = field(default_factory=list)
    passed_over: list[str] = field(default_factory=list)
    saved_at: float = 0.0
    yaml_size: int = 0
    unread: dict[PurePath, str] = field(default_factory=dict)
    lost: list[str] = field(default_factory=list)
    parsed_size: int = 0

    def describe_passed_over(self) -> str:
        """Count the files that were passed over, and name the first."""
        names = sorted(_short(PurePath(path)) for path in self.passed_over)
        listed = f"{', such as' if names[_MOST_NAMED:] else ':'} {', '.join(names[:_MOST_NAMED])}"
        return f"{format_count(len(names), 'file')} without objects of the cluster{listed}"

    def notes(self) -> Iterator[tuple[str, str]]:
        """Yield what to say about the files that gave no objects."""
        if self.passed_over:
            yield "passed over", self.describe_passed_over()
        if self.unread:
            lost_first = dict.fromkeys(sorted(self.lost) + sorted(self.unread.values()))
            yield "not read", name_some([*lost_first], most=_MOST_NAMED)

    def leave_unread(self, root: PurePath, name: PurePath, why: str) -> None:
        """Note a file whose content is not known."""
        self.unread[root / name] = f"{_short(name)} ({why})"
        if members.is_named_for_objects(root.name / name):
            self.lost.append(self.unread[root / name])


def _short(file: PurePath) -> str:
    return "/".join(file.parts[-2:])  # a must-gather's paths are long


def gather(paths: Sequence[Path], read: Callable[[Path], bytes | Archive]) -> Gathered:
    """Read every file, so that all problems are found at once. `read` is for the paths that are no folders."""
    found = Gathered()
    for path in paths:
        with _reporting(found, path):
            if path.is_dir():
                _add_folder(found, path)
            else:
                _add_file(found, read(path), path)
    if found.unread:
        named = members.named_for_namespaces(found.unread, found.file_of.values(), found.objects)
        found.lost = sorted({*found.lost, *(found.unread[named_path] for named_path in named)})
    return found


@contextmanager
def _reporting(found: Gathered, file: PurePath) -> Iterator[None]:
    try:
        yield
    except InputError as error:
        found.problems.append((str(file), str(error)))


def _add_file(found: Gathered, content: bytes | Archive, path: Path) -> None:
    found.saved_at = max(found.saved_at, path.stat().st_mtime)
    if isinstance(content, Archive) or is_archive(content):
        _add_archive(found, content if isinstance(content, Archive) else Archive(io.BytesIO(content)), path)
    elif _BLANK.fullmatch(content):
        found.leave_unread(path.parent, PurePath(path.name), "empty")
    else:
        _add(found, _parse(found, content, kind=kind_by_path(path)), path)


def _add_folder(found: Gathered, root: Path) -> None:
    def note(error: OSError) -> None:
        _Member(found, root, PurePath(error.filename).relative_to(root)).leave_unread("cannot be listed")

    for file in sorted(Path(folder, name) for folder, _, names in os.walk(root, onerror=note) for name in names):
        is_file = os.path.isfile(file)  # noqa: PTH113  # Path's method raises where a right is missing
        if is_file and file.name.lower().endswith(SUFFIXES):
            found.saved_at = max(found.saved_at, file.stat().st_mtime)
        _Member(found, root, file.relative_to(root)).add(file if is_file else None)


def _add_archive(found: Gathered, archive: Archive, root: Path) -> None:
    limit = found.parsed_size + LARGEST_DATA
    for name, file in archive.members():
        _Member(found, root, name).add(file)
        if found.parsed_size > limit:
            raise InputError(f"its JSON and YAML exceed the limit of {LARGEST_DATA / 2**20:g} MiB; unpack it first")


@dataclass(frozen=True, slots=True)
class _Member:
    """A file in the folder or archive `root`."""

    found: Gathered
    root: Path
    name: PurePath

    @property
    def _path(self) -> PurePath:
        return self.root.name / self.name

    def leave_unread(self, why: str) -> None:
        self.found.leave_unread(self.root, self.name, why)

    def add(self, file: Path | io.BufferedReader | None) -> None:
        if self.name.name.startswith("._"):  # macOS keeps a file's attributes there
            return
        if not self.name.name.lower().endswith(SUFFIXES):
            if members.is_packed(self.name):
                self.leave_unread("unpack it first")
        elif file is None:
            self.leave_unread("not a plain file")
        elif (content := self._read(file)) is not None and not members.is_bulk(content):
            with _reporting(self.found, self.root / self.name):
                self._add_content(content)

    def _read(self, file: Path | io.BufferedReader) -> bytes | None:
        head = b""
        try:
            with reading_errors(), file.open("rb") if isinstance(file, Path) else file as opened:
                stream = unpacked(opened)
                head = stream.read1(_HEAD)  # unlike `read`, it returns what comes before a cut
                if not members.is_log(head):
                    return read_rest(stream, head=head, limit=LARGEST_DATA)
                self.found.passed_over.append(str(self.name))
        except ArchiveError:
            raise
        except InputError as error:
            if members.has_saved_objects(head, self._path):
                self.found.problems.append((str(self.root / self.name), str(error)))
            else:
                self.leave_unread(str(error).partition(": ")[0])
        return None

    def _add_content(self, content: bytes) -> None:
        if _BLANK.fullmatch(content):
            self.leave_unread("empty")
            return
        try:
            objects = _parse(self.found, content, kind=kind_by_path(self._path))
        except InputError as error:
            if self.found.yaml_size > LARGEST_YAML or members.has_saved_objects(content, self._path):
                raise
            if members.is_stump(content):
                self.leave_unread(str(error))
                return
            objects = None
        if objects is None or members.is_manifest(objects):
            self.found.passed_over.append(str(self.name))
        else:
            self.found.parsed_size += len(content)
            _add(self.found, objects, self.root / self.name)


def _parse(found: Gathered, content: bytes, *, kind: str) -> ObjectsByKind:
    if found.yaml_size > LARGEST_YAML:
        return {}
    printed = separate(content)
    found.yaml_size += len(printed.content) * printed.is_yaml
    if found.yaml_size > LARGEST_YAML:
        raise InputError(f"the YAML exceeds the limit of {LARGEST_YAML / 2**20:g} MiB; save the cluster with `-o json`")
    return objects_in(printed, default_kind=kind)


def _add(found: Gathered, objects: ObjectsByKind, file: PurePath) -> None:
    for kind, listed in objects.items():
        found.objects.setdefault(kind, []).extend(listed)
        found.file_of.update(dict.fromkeys(map(id, listed), str(file)))
