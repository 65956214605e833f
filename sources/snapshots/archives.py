"""Read a tar archive as a stream, so that its logs take no memory. Nothing is written to disk, and no link followed."""

import io
import tarfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path, PurePath
from typing import IO, Final, cast

from sources.input_files import LARGEST_DATA, InputError, read_rest, reading_errors, refuse_large_file, unpacked
from sources.snapshots.kubectl import is_archive

_CHUNK: Final = 2**20
_LARGEST_HEADER: Final = 2**24


class ArchiveError(InputError):
    """The archive itself is unusable, and not only one of its members."""


class Archive:
    """An open archive that can be read once. `head` has already been read from `stream`, which `stack` closes."""

    def __init__(self, stream: io.BufferedIOBase, *, head: bytes = b"", stack: ExitStack | None = None) -> None:
        self._file = _ForwardFile(stream, head)
        self._stack = stack or ExitStack()

    def members(self) -> Iterator[tuple[PurePath, io.BufferedReader | None]]:
        """Yield each file with its content, which can be read until the next. A link or a sparse file has none.

        Raises:
            ArchiveError: the archive is damaged or cut off.
        """
        try:
            with self._stack, tarfile.TarFile(fileobj=cast("IO[bytes]", self._file)) as archive:
                while member := archive.next():
                    archive.members.clear()  # type: ignore[attr-defined]  # or it keeps every header
                    if not member.isdir() and not member.islnk():  # a hard link repeats an earlier member
                        file = archive.extractfile(member) if member.isfile() and not member.issparse() else None
                        yield PurePath(member.name.lstrip("/")), cast("io.BufferedReader | None", file)
                self._file.check_end()
        except tarfile.TarError as error:
            raise _damaged(str(error)) from error


def read_or_open(path: Path, *, limit: int = LARGEST_DATA) -> bytes | Archive:
    """Do what `read_input` does, but only open an archive, which may have any size.

    Raises:
        InputError: as from `read_input`.
    """
    with reading_errors(), ExitStack() as stack:
        stream = unpacked(stack.enter_context(path.open("rb")))
        head = stream.read(tarfile.BLOCKSIZE)
        if is_archive(head):
            return Archive(stream, head=head, stack=stack.pop_all())
        refuse_large_file(path, limit=limit)
        return read_rest(stream, head=head, limit=limit)


class _ForwardFile:
    """A stream as a file for `tarfile`, which by itself takes a cut or damaged header for the archive's end."""

    def __init__(self, stream: io.BufferedIOBase, head: bytes) -> None:
        self._stream = stream
        self._head = io.BytesIO(head)
        self._at = 0
        self._last = b""

    def tell(self) -> int:
        return self._at

    def seek(self, to: int) -> None:
        if to < self._at:
            raise _damaged("a member has a negative size")
        while self._at < to:
            self.read(min(_CHUNK, to - self._at))

    def read(self, size: int) -> bytes:
        if not 0 <= size <= _LARGEST_HEADER:  # members are read in smaller pieces
            raise _damaged(f"a header claims {size:,} bytes")
        self._last = self._take(size)
        if len(self._last) < size:
            raise _damaged(f"it breaks off after {self._at:,} bytes")
        return self._last

    def check_end(self) -> None:
        """Require zeros from the last header on. Reading to the end also checks gzip's checksum."""
        rest = self._last
        at = self._at - len(self._last)
        while rest:
            if rest.strip(b"\0"):
                raise _damaged(f"expected a member or the end at byte {at:,}")
            rest = self._take(_CHUNK)

    def _take(self, size: int) -> bytes:
        taken = self._head.read(size)
        with reading_errors(ArchiveError):
            taken += self._stream.read(size - len(taken))
        self._at += len(taken)
        return taken


def _damaged(why: str) -> ArchiveError:
    return ArchiveError(f"the archive is damaged or incomplete: {why}")
