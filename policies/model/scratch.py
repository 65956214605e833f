"""Entries of `eviction.discardEmptyDirs.matching`, which identify scratch volumes by mount path, name or owner."""

import re
from collections.abc import Iterator
from functools import cache
from typing import Annotated, Final

from pydantic import AfterValidator, Field

from policies.model.fields import KindName, Name, Remark, Section, shown

_PATTERN: Final = re.compile(r"(/(\*|(?!\.\.?(/|$))[^/*\s]+))+")


def _path_pattern(value: str) -> str:
    if not _PATTERN.fullmatch(value):
        raise ValueError(
            f"invalid mount path {shown(value)}: expected an absolute path without a trailing slash, in which * "
            "stands for a whole segment, such as /tmp or /var/cache/*"
        )
    return value


@cache
def _compiled(patterns: tuple[str, ...]) -> re.Pattern[str]:
    return re.compile("|".join(re.escape(pattern).replace(r"\*", "[^/]+") for pattern in patterns))


class MountMatch(Section):
    """Matches the mounts of emptyDir volumes that meet all the conditions given."""

    paths: tuple[Annotated[str, AfterValidator(_path_pattern)], ...] = Field(
        default=(), description="Mount paths. `*` stands for one segment, and `/tmp` does not match `/tmp/kafka-logs`."
    )
    names: tuple[Name, ...] = Field(default=(), description="Volume names.")
    owner_kinds: tuple[KindName, ...] = Field(default=(), description="Kinds of workload, such as `Deployment`.")

    def conflicts(self) -> Iterator[Remark]:
        """Reject an entry without a condition, which would match every volume."""
        if not (self.paths or self.names or self.owner_kinds):
            about = (("paths",), ("names",), ("ownerKinds",))
            yield Remark(at=(), message="expected at least one of paths, names or ownerKinds", about=about)

    def matches(self, name: str, path: str | None, *, owner_kind: str) -> bool:
        """Return whether a mount matches; `path` is None where it is not known."""
        return (
            (not self.names or name in self.names)
            and (not self.owner_kinds or owner_kind in self.owner_kinds)
            and (not self.paths or (path is not None and _compiled(self.paths).fullmatch(path) is not None))
        )
