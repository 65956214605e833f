"""Find the JSON or YAML documents in what kubectl printed, among its warnings and the containers' logs.

Whatever is taken out leaves its line breaks behind, so that an error names the line of the file.
"""

import json
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import zip_longest
from typing import Final

import orjson

from sources.input_files import InputError, line_at, parse_foreign_yaml
from sources.text_files import decode_text

EXPECTED: Final = "expected Kubernetes objects, as from `kubectl get -o json` or `-o yaml`"
_LOG_MARK: Final = re.compile(
    rb"==== (?:(?<=\n==== )START logs for ([^\r\n]*)|END logs for ([^\n]{1,1000}====)(?=\r*\n|\r*\Z))"
)
# How a dump begins a list, in JSON, YAML and KYAML; and how it ends the list of pods, which their logs follow.
_LIST_START: Final = re.compile(
    rb'\{\r?\n +"(?:kind": "\w*List"|apiVersion": "[\w./]+",\s+"items")'
    rb'|(?:---\r?\n)?(?:apiVersion: \S+\r?\nitems:|\{\r?\n  (?:apiVersion|kind): ")'
)
_PODS_END: Final = re.compile(
    rb'(?s)"PodList".*?\n\}|\nkind: PodList\r?\nmetadata:[^\n]*(?:\n  resourceVersion[^\n]*)?'
)
# An unindented message, comment, shell's prompt or Markdown fence. Objects' own keys begin in lower case.
_MESSAGE: Final = re.compile(
    rb"\n((?:[A-Z$+`#\x1b]|//|error: |warning: |\[\w+@|[a-z][\w.-]*(?:@| +[^:\s])|kubectl(?:\.exe)? : )[^\n]*)"
)
_ERROR: Final = re.compile(rb"Error from server|error: |Unable to connect")
_JSON: Final = re.compile(rb"\s*[{\[](?![\s{]*\w+: )")  # KYAML has braces too, but bare keys
_BARE_STARS: Final = re.compile(rb"(?m)(?<=[:-] )\*\*+[\w*./:-]*(?=\r?$)")  # a redaction, which YAML takes for an alias
_SPACE: Final = re.compile(r"[\s\ufeff]*")
_BOM: Final = "\ufeff".encode()


@dataclass(frozen=True, slots=True)
class Printed:
    """A file's documents as text, and the errors that kubectl printed among them.

    `cut_log_line` is where the log begins in which the file ends, if it does.
    """

    content: bytes
    errors: tuple[str, ...] = ()
    cut_log_line: int | None = None

    @property
    def is_yaml(self) -> bool:
        """Whether the documents are anything but JSON."""
        return _JSON.match(self.content) is None

    def documents(self) -> Iterable[object]:
        """Parse the documents.

        Raises:
            InputError: they are malformed or cut off.
        """
        if self.is_yaml:
            return _yaml_documents(self.content)
        try:
            return [orjson.loads(self.content)]
        except orjson.JSONDecodeError:
            return _json_values(self.content.decode())


def separate(content: bytes) -> Printed:
    """Take logs and messages out of kubectl's output.

    Raises:
        InputError: the file holds only words, as a table does.
    """
    content, cut_log_line = _without_logs(content)
    if not content.isascii():
        # Names are ASCII. Other text, which PowerShell may have saved in a code page, decides nothing.
        content = b"".join(_without_bad_bytes(content)).replace(b"\n" + _BOM, b"\n")
    messages = _MESSAGE.findall(content)
    errors = tuple(message.decode().strip() for message in messages if _ERROR.match(message))
    if messages:
        content = _MESSAGE.sub(b"\n", content)
        if content.isspace() and not errors and not messages[-1].startswith((b"No resources found", b"#")):
            raise InputError(EXPECTED)
    return Printed(content[1:], errors, cut_log_line)


def _without_bad_bytes(content: bytes) -> Iterator[bytes]:
    at = 0
    while at < len(content):  # in pieces, because one emoji makes a whole string take four bytes a character
        end = content.find(b"\n", at + 2**20) + 1 or len(content)
        yield decode_text(content[at:end], errors="replace").encode()
        at = end


def _without_logs(content: bytes) -> tuple[bytes, int | None]:
    """Return a line break and all that is no log, and the line of a log that is cut off."""
    pieces = [b"\n"]
    at = 0
    cut_line = None
    for start, end in _find_logs(content):
        pieces += content[at:start], b"\n" * content.count(b"\n", start, end)
        at, cut_line = (len(content), line_at(content, start)) if end is None else (end, None)
    return b"".join((*pieces, content[at:])), cut_line


def _find_logs(content: bytes) -> Iterator[tuple[int, int | None]]:
    """Yield where each log begins and ends. One that lost a mark reaches to the nearest list or log."""
    marks = [*_LOG_MARK.finditer(content)]
    last_ends = {mark[2]: mark.start() for mark in marks}
    at = 0
    for mark, following in zip_longest(marks, marks[1:]):
        start = mark.start()
        title = mark[1]
        if start < at:  # a log may quote marks
            continue
        if title is None:
            pods = _PODS_END.search(content, at, start)
            if not pods and (not at or _LIST_START.search(content, at, start)):
                continue
            start = pods.end() if pods else at
            at = mark.end()
        elif last_ends.get(title, 0) > start:
            closing = b"==== END logs for " + title
            at = content.index(closing, start) + len(closing)
        elif listed := _LIST_START.search(content, start, following.start() if following else len(content)):
            at = listed.start()
        elif following:
            at = following.start()
        else:
            yield start, None
            return
        yield start, at


def _yaml_documents(content: bytes) -> list[object]:
    quoted = _BARE_STARS.sub(rb"redacted", content) if b" **" in content else content
    documents = parse_foreign_yaml(quoted, appended=True)  # `>>` puts no `---` between two lists
    for document in documents:
        # Most beginnings of a YAML file are valid YAML, but kubectl prints a list's kind after its items.
        if (
            isinstance(document, dict)
            and [*document] == ["apiVersion", "items"]
            and isinstance(document["items"] or [], list)
        ):
            last = f"line {line_at(content, len(content.rstrip()))}: the file ends in the middle of a list"
            where = last if document is documents[-1] else "a list is cut off"
            raise InputError(f"{where}; expected `kind: List` after its items")
    return documents


def _json_values(text: str) -> Iterator[object]:
    """Yield JSON values that follow one another, as they do in a dump."""
    decoder = json.JSONDecoder()
    at = 0
    try:
        while (at := _SPACE.match(text, at).end()) < len(text):  # type: ignore[union-attr]  # it always matches
            value, at = decoder.raw_decode(text, at)
            yield value
    except json.JSONDecodeError as error:
        cut_off = not text[error.pos :].strip() or error.msg.startswith("Unterminated")
        why = "the file ends in the middle of an object" if cut_off else f"invalid JSON: {error.msg.lower()}"
        raise InputError(f"line {error.lineno}: {why.removesuffix(' at')}") from error
    except (RecursionError, ValueError) as error:
        raise InputError("invalid JSON: it is nested too deeply, or a number is too long") from error
