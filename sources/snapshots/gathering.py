"""Gather Kubernetes objects from files, folders and tar archives, such as support bundles and must-gathers.

A file that the user named must be readable. In a folder or an archive, other tools' files are passed over, but a
damaged file of objects is an error, because the cluster would look smaller without it.
"""

import io
import re
import tarfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path, PurePath
from typing import Final

from policies.values.formatting import format_count
from sources.input_files import InputError
from sources.snapshots.kubectl import (
    CONTROLLERS,
    ObjectsByKind,
    field_at,
    files_in,
    is_archive,
    kind_by_path,
    objects_in,
)
from sources.snapshots.printed import separate
from sources.text_files import as_utf8

LARGEST_YAML: Final = 2**28  # bytes of all files together
# Indented further, a kind is that of a reference.
_NEEDED: Final = re.compile(
    rb'(?m)(?:^[ -]{0,2}kind: |(?:^ {0,4}|[{,] ?)"kind": ?")'
    rb"(?:Node|Pod|Deployment|(?:Replica|Stateful|Daemon)Set|PodDisruptionBudget|PersistentVolume(?:Claim)?)(?:List)?\b"
    rb'|"kind": "(?:Node|Pod|PodDisruptionBudget)",\s*"metadata"'
)
_FROM_SERVER: Final = re.compile(rb'(?:resourceVersion|creationTimestamp)"?: ?["\']?\d|(?:\n|")[iI]tems"?:')
_TOP_KIND: Final = re.compile(rb"\nkind: (\w+?)(?:List)?\r?\n")
# Most of a must-gather's YAML is of these kinds, which nothing here reads.
_BULK: Final = frozenset({b"Event", b"Secret", b"CustomResourceDefinition", b"APIRequestCount", b"MachineConfig"})
_MOST_NAMED: Final = 3


@dataclass(slots=True)
class Gathered:
    """The objects of all files. `file_of` has the file of each by its `id`, and `problems` a file and a message."""

    objects: ObjectsByKind = field(default_factory=dict)
    file_of: dict[int, str] = field(default_factory=dict)
    problems: list[tuple[str, str]] = field(default_factory=list)
    passed_over: list[str] = field(default_factory=list)
    saved_at: float = 0.0
    yaml_size: int = 0

    def describe_passed_over(self) -> str:
        """Count the files that were passed over, and name the first."""
        names = sorted("/".join(one.split("/")[-2:]) for one in self.passed_over)  # a must-gather's paths are long
        listed = f"{', such as' if names[_MOST_NAMED:] else ':'} {', '.join(names[:_MOST_NAMED])}"
        return f"{format_count(len(names), 'file')} without objects of the cluster{listed}"


def gather(paths: Sequence[Path], read: Callable[[Path], bytes]) -> Gathered:
    """Read every file, so that all problems are found at once. Only the limit for YAML ends the reading."""
    found = Gathered()
    for path, file in ((root, one) for root in paths for one in files_in(root)):
        with _reporting(found, file):
            content = read(file)
            found.saved_at = max(found.saved_at, file.stat().st_mtime)
            if is_archive(content):
                for member, text in _members(content):
                    with _reporting(found, file / member):
                        _add_member(found, text, file, member)
            elif file == path:
                _add(found, _parse(found, content, kind=kind_by_path(file)), file)
            else:
                _add_member(found, content, path, file.relative_to(path))
    return found


@contextmanager
def _reporting(found: Gathered, file: PurePath) -> Iterator[None]:
    try:
        yield
    except InputError as error:
        found.problems.append((str(file), str(error)))


def _members(content: bytes) -> Iterator[tuple[PurePath, bytes]]:
    """Yield the JSON and YAML files of an archive. Nothing is written to disk, and no link is followed."""
    try:
        with tarfile.open(fileobj=io.BytesIO(content), mode="r:") as archive:
            for member in archive:
                is_data = member.name.lower().endswith((".json", ".yaml", ".yml"))
                if is_data and member.isfile() and not member.issparse() and (file := archive.extractfile(member)):
                    yield PurePath(member.name.lstrip("/")), as_utf8(file.read())
    except tarfile.TarError as error:
        raise InputError(f"the archive is damaged or incomplete: {error}") from error


def _add_member(found: Gathered, content: bytes, root: Path, member: PurePath) -> None:
    if (kinds := set(_TOP_KIND.findall(content))) and kinds <= _BULK:
        return
    kind = kind_by_path(root.name / member)
    try:
        objects = _parse(found, content, kind=kind)
    except InputError:
        is_needed = kind not in {"", "Unknown"} or _NEEDED.search(content)
        if found.yaml_size > LARGEST_YAML or (is_needed and _FROM_SERVER.search(content)):
            raise
        objects = None
    if objects is None or _is_manifest(objects):
        found.passed_over.append(str(member))
    else:
        _add(found, objects, root / member)


def _is_manifest(objects: ObjectsByKind) -> bool:
    """Return whether a file has workloads, volumes or namespaces, and none that an API server has ever seen."""
    kinds = ("Pod", "Namespace", "PersistentVolume", "PersistentVolumeClaim", *CONTROLLERS.values())
    listed = [raw for kind in kinds for raw in objects.get(kind, ())]
    return bool(listed) and not any(raw.get("status") or field_at(raw, "metadata", "uid") for raw in listed)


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
