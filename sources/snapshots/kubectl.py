"""Read Kubernetes objects as kubectl prints them: `get -o json`, `get -o yaml` and `cluster-info dump`."""

import json
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any, Final, TypeAlias

import orjson

from sources.input_files import InputError, parse_foreign_yaml

Raw: TypeAlias = dict[str, Any]
ObjectsByKind: TypeAlias = dict[str, list[Raw]]
"""Objects by `Kind.group`, such as `Pod` or `Deployment.apps`. A kind whose list was empty has an entry too."""
POD_LISTS: Final = "PodList"
"""The entry of `ObjectsByKind` that has, for each list of pods that was read, the `namespaces` of its pods."""

_HEAD: Final = 4096
_API_VERSION: Final = re.compile(rb'(?m)"apiVersion"\s*:|^(- )?apiVersion:|^\s*\{\s*"items"\s*:')
_OUR_KIND: Final = re.compile(rb'\s*\{\s*"kind"\s*:\s*"(Snapshot|Recording)"')
_SUFFIXES: Final = (".json", ".yaml", ".yml", ".json.gz", ".yaml.gz", ".yml.gz")
_LOGS: Final = re.compile(r"(?ms)^==== START logs for container .*?==== END logs for container [^\n]*====\r?$")
# Output that was appended with `>>` has no `---` between its lists, and the second would replace the first.
_NEXT_LIST: Final = re.compile(r"(?m)^(?=apiVersion: \S+\r?\nitems:)")
_SPACE: Final = re.compile(r"[\s\ufeff]*")


def is_kubectl_output(content: bytes) -> bool:
    """Return whether a file looks like Kubernetes objects rather than one of Bayplan's own formats."""
    return _API_VERSION.search(content, 0, _HEAD) is not None and _OUR_KIND.match(content) is None


def field_at(raw: object, *path: str) -> object:
    """Return a field of an object that may have any shape, or None if it is not there."""
    for name in path:
        raw = raw.get(name) if isinstance(raw, dict) else None
    return raw


def text_at(raw: object, *path: str) -> str:
    """Return a field that should be a string, or "" if it is none."""
    return value if isinstance(value := field_at(raw, *path), str) else ""


def files_in(path: Path) -> list[Path]:
    """Return the JSON and YAML files below a folder, or else the path itself."""
    if not path.is_dir():
        return [path]
    return sorted(file for file in path.rglob("*") if file.name.lower().endswith(_SUFFIXES) and file.is_file())


def parse_objects(content: bytes) -> ObjectsByKind:
    """Return the objects in one file, which may hold several lists or documents.

    Raises:
        InputError: the file is neither JSON nor YAML, or holds something other than Kubernetes objects.
    """
    found: ObjectsByKind = defaultdict(list)
    # Names are ASCII. Other text, which PowerShell may have saved in a code page, decides nothing.
    for document in _documents(content.decode(errors="replace")):
        for one in document if isinstance(document, list) else [document]:
            _add(one, found, default_kind="")
    return dict(found)


def _documents(text: str) -> Iterable[object]:
    text = _LOGS.sub("", text) if "==== START logs" in text else text
    if not text.lstrip().startswith(("{", "[")):
        return parse_foreign_yaml(_NEXT_LIST.sub(lambda found: "---\n" if found.start() else "", text))
    try:
        return [orjson.loads(text)]
    except orjson.JSONDecodeError:
        return _json_values(text)


def _json_values(text: str) -> Iterator[object]:
    """Yield JSON values that follow one another, as they do in a dump."""
    decoder, at = json.JSONDecoder(), 0
    try:
        while (at := _SPACE.match(text, at).end()) < len(text):  # type: ignore[union-attr]  # it always matches
            value, at = decoder.raw_decode(text, at)
            yield value
    except json.JSONDecodeError as error:
        cut_off = not text[error.pos :].strip() or error.msg.startswith("Unterminated")
        why = "the file ends in the middle of an object" if cut_off else f"invalid JSON: {error.msg.lower()}"
        raise InputError(f"line {error.lineno}: {why}") from error
    except (RecursionError, ValueError) as error:
        raise InputError("invalid JSON: it is nested too deeply, or a number is too long") from error


def _add(raw: object, found: ObjectsByKind, *, default_kind: str) -> None:
    """Add an object, or the items of a list. The items of a `PodList` or the like do not name their kind."""
    if not isinstance(raw, dict):
        raise InputError("expected Kubernetes objects, as from `kubectl get -o json` or `-o yaml`")
    group = str(raw.get("apiVersion") or "").rpartition("/")[0]
    name = str(raw.get("kind") or "")
    if "items" in raw and not default_kind:
        if not isinstance(raw["items"] or [], list):
            raise InputError(f"expected a list in the items of a {name or 'List'}")
        inner = _qualified(name.removesuffix("List"), group)
        if inner:
            found.setdefault(inner, [])
        before = len(found.get("Pod", ()))
        for item in raw["items"] or ():
            _add(item, found, default_kind=inner or "Unknown")
        if (pods := found.get("Pod", [])[before:]) or inner == "Pod":
            found[POD_LISTS].append({"namespaces": sorted({text_at(one, "metadata", "namespace") for one in pods})})
    elif name == "Status":
        raise InputError(f"expected objects, got an error of the API server: {raw.get('message')}")
    elif name or default_kind:
        found[_qualified(name, group) or default_kind].append(raw)
    else:
        raise InputError("expected Kubernetes objects, got a document without `kind`")


def _qualified(kind: str, group: str) -> str:
    return f"{kind}.{group}" if kind and group else kind
