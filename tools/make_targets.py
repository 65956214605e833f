"""Lists the Makefile's targets, and finds the one that `SUITE=` or `STEP=` names. It runs before anything is installed.

In the Makefile, a line `##@ TITLE` begins a group, and `## TEXT` after a target describes it. A title such as
`make e2e SUITE=NAME` says which command runs the group's targets.
"""

import re
import sys
from pathlib import Path
from typing import Final, NamedTuple

_MAKEFILE: Final = Path(__file__).parents[1] / "Makefile"
_TITLE: Final = re.compile(r"##@ (.*)")
_TARGET: Final = re.compile(r"([a-z0-9-]+):.*## (.*)")
_COMMAND: Final = re.compile(r"make (\S+) [A-Z]+=NAME")
_PREFIXES: Final = {"test-long": "test-", "e2e": "e2e-"}  # a suite's name leaves this out


class _Target(NamedTuple):
    name: str  # as it is typed after `make`
    short_name: str  # as it is typed after `SUITE=`
    description: str


class _Group(NamedTuple):
    title: str
    command: str  # the target that takes this group's names, or empty
    targets: list[_Target]


def _read_groups() -> list[_Group]:
    groups: list[_Group] = []
    for line in _MAKEFILE.read_text(encoding="utf-8").splitlines():
        if title := _TITLE.fullmatch(line):
            command = _COMMAND.match(title[1])
            groups.append(_Group(title[1], command[1] if command else "", []))
        elif target := _TARGET.fullmatch(line):
            group = groups[-1]
            short_name = target[1].removeprefix(_PREFIXES.get(group.command, ""))
            group.targets.append(_Target(target[1], short_name, target[2]))
    return groups


def _describe(groups: list[_Group]) -> str:
    blocks = []
    for group in groups:
        lines = [f"  {target.short_name:<21} {target.description}" for target in group.targets]
        blocks.append("\n".join([group.title, *lines]))
    return "\n\n".join(blocks)


def _find(command: str, name: str) -> str:
    """Return the target that a command runs for a name. For an unknown name, exit with the choices."""
    groups = [group for group in _read_groups() if group.command == command]
    for group in groups:
        for target in group.targets:
            if name in {target.name, target.short_name}:
                return target.name
    problem = f"there is no '{name}'" if name else "a name is missing"
    sys.exit(f"make {command}: {problem}. Choose one of these:\n\n{_describe(groups)}")


def main(arguments: list[str]) -> None:
    """Print the everyday targets (`help`), all targets (`help-all`), or the target for `COMMAND NAME`."""
    match arguments:
        case ["help"]:
            print(_describe(_read_groups()[:1]))
        case ["help-all"]:
            print(_describe(_read_groups()))
        case [command, *words]:
            print(_find(command, " ".join(words)))


if __name__ == "__main__":
    main(sys.argv[1:])
