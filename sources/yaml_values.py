"""Build plain values from a YAML parser's events.

`yaml.load_all` first builds a graph of the whole document, which takes forty times the text's size. It would also keep
only the last of several lists that were appended to one file with `>>`.
Here each value is built as it is parsed, and equal scalars are one object.
"""

from collections.abc import Hashable, Iterable, Iterator
from dataclasses import dataclass
from typing import Any, Final

import yaml

_TAG: Final = "tag:yaml.org,2002:"
_AS_TEXT: Final = frozenset(_TAG + name for name in ("str", "timestamp", "value"))  # `value` is a bare `=`
_COLLECTIONS: Final = frozenset({None, "!", f"{_TAG}map", f"{_TAG}seq"})
_MOST_SHARED: Final = 100_000
_NO_KEY: Final = object()
_MERGE: Final = object()


@dataclass(slots=True)
class _Open:
    """A list or mapping that is being filled. `key` awaits its value."""

    value: Any
    key: object = _NO_KEY
    has_merged: bool = False

    def repeats_key(self) -> bool:
        return self.key is not _NO_KEY and not self.has_merged and self.key in self.value


def build_documents(events: Iterable[yaml.Event], *, appended: bool, repeated: list[str] | None) -> Iterator[Any]:
    """Yield each document. With `appended`, a new one also begins where a document's first key comes again.

    Of a key that is given twice, the last value counts, and `repeated` gets the key.

    Raises:
        yaml.MarkedYAMLError: a value, a key or an alias is invalid.
    """
    values = _Values()
    parents: list[_Open] = []
    for event in events:
        if isinstance(event, yaml.CollectionStartEvent):
            parents.append(_Open(values.of(event)))
            continue
        if isinstance(event, yaml.NodeEvent):
            value = values.of(event)
        elif isinstance(event, yaml.CollectionEndEvent):
            value = parents.pop().value
        else:
            continue
        if not parents:
            yield value
            continue
        if appended and len(parents) == 1 and _begins_again(parents[0], value):
            yield parents[0].value
            parents[0].value = {}
        if repeated is not None and parents[-1].repeats_key():
            repeated.append(str(parents[-1].key))
        _put(value, parents[-1], event)


def _begins_again(root: _Open, key: object) -> bool:
    return isinstance(root.value, dict) and root.key is _NO_KEY and key == next(iter(root.value), _NO_KEY)


def _put(value: object, parent: _Open, event: yaml.Event) -> None:
    if isinstance(parent.value, list):
        parent.value.append(value)
    elif parent.key is _NO_KEY:
        if isinstance(value, (dict, list)):
            raise _invalid("expected a name as key, got a mapping or a list", event)
        parent.key = _MERGE if isinstance(event, yaml.ScalarEvent) and value == "<<" and not event.style else value
    elif parent.key is _MERGE:
        for merged in value if isinstance(value, list) else [value]:
            if not isinstance(merged, dict):
                raise _invalid("expected mappings after <<", event)
            parent.value.update(merged | parent.value)
        parent.key = _NO_KEY
        parent.has_merged = True
    else:
        parent.value[parent.key] = value
        parent.key = _NO_KEY


class _Values:
    """Makes the value of an event as Kubernetes' programs do: dates stay strings."""

    def __init__(self) -> None:
        self._loader: Any = yaml.SafeLoader("")
        self._anchors: dict[str, object] = {}
        self._scalars: dict[Hashable, object] = {}

    def of(self, event: yaml.NodeEvent) -> object:
        if isinstance(event, yaml.ScalarEvent):
            key = event.value, event.implicit, event.tag
            if (value := self._scalars.get(key)) is None:
                if len(self._scalars) >= _MOST_SHARED:
                    self._scalars.clear()
                value = self._scalars[key] = self._scalar(event)
        elif isinstance(event, yaml.CollectionStartEvent):
            if event.tag not in _COLLECTIONS:
                raise _invalid(f"unknown tag {event.tag}", event)
            value = {} if isinstance(event, yaml.MappingStartEvent) else []
        elif event.anchor in self._anchors:
            return self._anchors[event.anchor]
        else:
            raise _invalid(f"found undefined alias *{event.anchor}", event)
        if event.anchor is not None:
            self._anchors[event.anchor] = value
        return value

    def _scalar(self, event: yaml.ScalarEvent) -> object:
        tag = event.tag
        if tag is None or tag == "!":
            tag = self._loader.resolve(yaml.ScalarNode, event.value, event.implicit)
        if tag in _AS_TEXT or event.value == "<<":
            return event.value
        try:
            return self._loader.construct_document(yaml.ScalarNode(tag, event.value))
        except (yaml.YAMLError, ValueError, LookupError) as error:
            raise _invalid(f"a value cannot be read as {tag.removeprefix(_TAG)}", event) from error


def _invalid(problem: str, event: yaml.Event) -> yaml.MarkedYAMLError:
    mark: Any = event.start_mark  # LibYAML has a class of its own, with the same fields
    return yaml.MarkedYAMLError(problem=problem, problem_mark=mark)
