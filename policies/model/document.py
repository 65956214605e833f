"""Parse YAML into plain data with the line of every value, and report problems by file, line and path.

Scalars follow YAML 1.2's core schema, not PyYAML's 1.1: `off` is a string, `80e9` a number, and `1:30` is not
sexagesimal. Aliases and tags are rejected so that every line can be read on its own. Duplicate keys are rejected as
ambiguous.

PyYAML's loaders keep no lines, so with them an error could not point to its place in the file.
"""

import re
import unicodedata
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any, Final, NoReturn

import yaml

from policies.model.fields import Location, OnlyWith, shown, without_login
from policies.values.formatting import printable

_SURROGATE: Final = re.compile("[\ud800-\udfff]")  # a YAML escape can produce one, but it cannot be encoded
_ODD_SPACE: Final = re.compile(r"[ -]*(?:[\w./-]+:)?([\xa0\u2000-\u200b\u202f\u3000])")  # as pasted from a web page
MAX_YAML_DEPTH: Final = 40  # far beyond any policy; keeps a hostile file from exhausting the stack
_LONGEST_CACHED: Final = 32_768  # characters; a tree takes many times the memory of its text
_CORE: Final = (
    ("bool", r"true|True|TRUE|false|False|FALSE", "tTfF"),
    ("null", r"~|null|Null|NULL|", ["~", "n", "N", ""]),
    ("int", r"[-+]?[0-9]{1,18}", "-+0123456789"),
    ("float", r"[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]{1,3})?", "-+0123456789."),
)


@dataclass(frozen=True, slots=True, kw_only=True)
class PolicyProblem:
    """One error or warning. `path` is the YAML path (`slos[0].window`), empty for the document as a whole.

    `chosen` and `only_with` are as in `Remark`. `policy check` warns of a chosen setting; for the services and `doctor`
    it is a note.
    """

    file: str
    line: int
    path: str
    message: str
    chosen: bool = False
    only_with: OnlyWith | None = None

    def __str__(self) -> str:
        place = f"{self.path}: " if self.path else ""
        return printable(f"{self.file}:{self.line}: {place}{self.message}")


class PolicyErrors(Exception):  # noqa: N818  # it holds all errors of a policy
    """A policy that does not validate, with every error in it, in the order of the lines."""

    def __init__(self, problems: Sequence[PolicyProblem]) -> None:
        self.problems = tuple(problems)
        super().__init__("\n".join(str(problem) for problem in self.problems))


def path_text(at: Location) -> str:
    """Write a location as a YAML path: `slos[0].selector.matchLabels["app.kubernetes.io/name"]`."""
    text = ""
    for part in at:
        if isinstance(part, int):
            text += f"[{part}]"
        elif part.replace("-", "").replace("_", "").isalnum():
            text += f".{part}" if text else part
        else:
            text += f'["{without_login(part)}"]'
    return text


def use_core_schema(kind: Any) -> None:  # noqa: ANN401  # PyYAML's loaders and dumpers share no typed base
    """Give a PyYAML loader or dumper class the implicit types of YAML 1.2's core schema, and no others."""
    kind.yaml_implicit_resolvers = {}
    for tag, pattern, first in _CORE:
        kind.add_implicit_resolver(f"tag:yaml.org,2002:{tag}", re.compile(f"^(?:{pattern})$"), list(first))


class _Loader(yaml.SafeLoader):
    """A YAML loader that keeps line numbers and rejects aliases, tags and deep nesting."""

    depth = 0

    def compose_node(self, parent: yaml.Node | None, index: Any) -> yaml.Node:  # noqa: ANN401  # PyYAML's signature
        event = self.peek_event()  # type: ignore[no-untyped-call]  # types-PyYAML leaves it out
        self.depth += 1
        if isinstance(event, yaml.AliasEvent):
            _refuse("aliases are not allowed; write the value out", event)
        if getattr(event, "tag", None) is not None:
            _refuse(f"tags are not allowed, got {event.tag!r}", event)
        if self.depth > MAX_YAML_DEPTH:
            _refuse(f"nested deeper than {MAX_YAML_DEPTH} levels", event)
        node = super().compose_node(parent, index)
        self.depth -= 1
        return node


def _refuse(problem: str, event: yaml.Event) -> NoReturn:
    raise yaml.MarkedYAMLError(problem=problem, problem_mark=event.start_mark)  # type: ignore[arg-type]  # never the C one here


use_core_schema(_Loader)


@dataclass(slots=True)
class YamlDocument:
    """A parsed YAML document, with the line number of each value and any syntax errors.

    `blank` has the keys that are followed by no value at all, not even `null`. `merged` says that the data also has
    values that are not in the text.
    """

    file: str
    data: Any = None
    lines: dict[Location, int] = field(default_factory=dict)
    problems: list[PolicyProblem] = field(default_factory=list)
    blank: set[Location] = field(default_factory=set)
    merged: bool = False

    def line(self, at: Location) -> int:
        """Return the line of a location, or of its nearest ancestor that appears in the text."""
        while at and at not in self.lines:
            at = at[:-1]
        return self.lines.get(at, 1)

    def problem(self, at: Location, message: str, *, about: Sequence[Location] = ()) -> PolicyProblem:
        """Build an error or warning with the file, line and YAML path of a location.

        If the value is a preset's, the line is that of the first location in `about` that the text has.
        """
        written = next((place for place in (at, *about) if self.merged and place in self.lines), at)
        return PolicyProblem(file=self.file, line=self.line(written), path=path_text(at), message=message)


def value_at(data: Any, at: Location) -> Any:  # noqa: ANN401  # any YAML value
    for part in at:
        if isinstance(data, list) and isinstance(part, int):
            data = data[part]
        else:
            data = data.get(part) if isinstance(data, dict) else None
    return data


def parse_yaml_document(text: str, *, file: str, kind: str = "Policy") -> YamlDocument:
    """Parse one YAML document whose root is a mapping; errors are collected in its `problems`."""
    try:
        return _document(_Loader(text).get_single_node(), file=file, kind=kind)
    except yaml.YAMLError as error:
        return YamlDocument(file=file, problems=[_syntax(error, file, text)])


def parse_yaml_documents(text: str, *, file: str) -> list[YamlDocument]:
    """Parse the documents of a policy file. There is at least one, and empty ones beside others are skipped."""
    try:
        roots = _compose_cached(text) if len(text) <= _LONGEST_CACHED else _compose(text)
    except yaml.YAMLError as error:
        return [YamlDocument(file=file, problems=[_syntax(error, file, text)])]
    return [_document(root, file=file, kind="Policy") for root in roots] or [parse_yaml_document("", file=file)]


def _compose(text: str) -> tuple[yaml.Node, ...]:
    """Return the trees of the documents that are not empty. Callers only read them, and build data of their own."""
    return tuple(root for root in yaml.compose_all(text, _Loader) if not _is_blank(root))


# Parsing is most of a policy's loading time, and commands load one preset again and again.
_compose_cached: Final = lru_cache(maxsize=8)(_compose)


def _is_blank(node: yaml.Node) -> bool:
    return node.value == "" and node.tag.endswith(":null")


def _document(root: yaml.Node | None, *, file: str, kind: str) -> YamlDocument:
    document = YamlDocument(file=file)
    if root is None:
        document.problems.append(document.problem((), f"expected one {kind}, got an empty file"))
    elif not isinstance(root, yaml.MappingNode):
        document.lines[()] = root.start_mark.line + 1
        got = "a list" if isinstance(root, yaml.SequenceNode) else f"the string {shown(root.value)}"
        document.problems.append(document.problem((), f"expected one {kind} (a mapping), got {got}"))
    else:
        document.data = _NodeConverter(document).value(root, ())
    return document


def _syntax(error: yaml.YAMLError, file: str, text: str) -> PolicyProblem:
    mark = getattr(error, "problem_mark", None)
    if mark is not None:
        said = (getattr(error, "context", None), getattr(error, "problem", error))
        line = mark.line + 1
        words = ", ".join(str(words) for words in said if words)
        if _is_bare_star(error, text):
            words = 'a bare * begins an alias; put it in quotes, as in ["*"]'
        for number, before in enumerate(text.split("\n")[:line], 1):  # the parser stumbles only on a later line
            if odd := _ODD_SPACE.match(before):
                line = number
                words = f"expected a plain space, got U+{ord(odd[1]):04X} ({unicodedata.name(odd[1]).lower()})"
                break
    else:  # a character that YAML does not allow, with its position
        position = getattr(error, "position", 0)
        line = text.count("\n", 0, position) + 1
        words = f"character {text[position]!r} is not allowed"
    return PolicyProblem(file=file, line=line, path="", message=f"invalid YAML: {words}")


def _is_bare_star(error: yaml.YAMLError, text: str) -> bool:
    """Return whether the scanner stopped at a value that begins with `*`, as in `enforce: [*]`."""
    start = getattr(error, "context_mark", None)
    return isinstance(error, yaml.scanner.ScannerError) and start is not None and text.startswith("*", start.index)


@dataclass(frozen=True, slots=True)
class _NodeConverter:
    document: YamlDocument

    def value(self, node: yaml.Node, at: Location) -> Any:  # noqa: ANN401  # any YAML value
        self.document.lines.setdefault(at, node.start_mark.line + 1)
        if isinstance(node, yaml.MappingNode):
            return dict(self._entries(node, at))
        if isinstance(node, yaml.SequenceNode):
            return [self.value(item, (*at, index)) for index, item in enumerate(node.value)]
        if _SURROGATE.search(node.value):
            self.document.problems.append(self.document.problem(at, "invalid Unicode: unpaired surrogate"))
        return _scalar(node)

    def _entries(self, node: yaml.MappingNode, at: Location) -> Iterator[tuple[str, Any]]:
        seen: dict[str, int] = {}
        for key_node, value_node in node.value:
            line = key_node.start_mark.line + 1
            if not isinstance(key_node, yaml.ScalarNode):
                self.document.problems.append(self.document.problem(at, f"line {line} has a key that is not a string"))
                continue
            key = str(key_node.value)
            if key in seen:
                self._again((*at, key), line=line, first=seen[key])
                continue
            seen[key] = line
            self.document.lines[(*at, key)] = line
            if _is_blank(value_node):
                self.document.blank.add((*at, key))
            yield key, self.value(value_node, (*at, key))

    def _again(self, at: Location, *, line: int, first: int) -> None:
        message = f"duplicate key (first defined on line {first})"
        self.document.problems.append(
            PolicyProblem(file=self.document.file, line=line, path=path_text(at), message=message)
        )


def _scalar(node: yaml.Node) -> str | int | float | bool | None:
    """Convert a plain scalar to the type that `_CORE` resolved for it; everything else stays a string."""
    match node.tag.rpartition(":")[2]:
        case "bool":
            return str(node.value).lower() == "true"
        case "null":
            return None
        case "int":
            return int(node.value)
        case "float":
            return float(node.value)
        case _:
            return str(node.value)
