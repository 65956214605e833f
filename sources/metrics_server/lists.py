"""Lists of the Metrics API, decoded piece by piece as they arrive.

metrics-server has no pages. Decoding 150,000 pods at once would hold the GIL for a second, and their text in memory.
"""

import math
import re
from collections.abc import Iterable, Iterator
from functools import lru_cache
from typing import Final

import msgspec

from policies.values.resources import parse_quantity
from sources.kube.api import KubeApi, Undecodable
from sources.kube.client import KubeClient
from sources.kube.decode.fields import unix_seconds

# A node's name or a pod's `namespace/name`, the sample's time, cores, bytes, and the seconds that the rate covers.
type Usage = tuple[str, float, float, float, float]

_ROOT: Final = "/apis/metrics.k8s.io/v1beta1"
NODES_PATH: Final = f"{_ROOT}/nodes"
PODS_PATH: Final = f"{_ROOT}/pods"
_TIMEOUT: Final = 10.0
_TIMEOUT_FOR_ALL_PODS: Final = 30.0
_BETWEEN_ITEMS: Final = b'},{"metadata":{'  # cannot occur in a string, where quotes are escaped
_DURATION: Final = re.compile(r"(?:(\d+)m)?([\d.]+)s")
_time: Final = lru_cache(maxsize=1024)(unix_seconds)


class _Amounts(msgspec.Struct, gc=False):
    cpu: str
    memory: str


class _Container(msgspec.Struct, gc=False):
    usage: _Amounts


class _Name(msgspec.Struct, gc=False):
    name: str
    namespace: str = ""


class _Item(msgspec.Struct, gc=False):
    metadata: _Name
    timestamp: str
    window: str = ""
    usage: _Amounts | None = None
    containers: tuple[_Container, ...] = ()


class _List(msgspec.Struct, gc=False):
    items: list[msgspec.Raw] | None


_ITEM: Final = msgspec.json.Decoder(_Item)
_LIST: Final = msgspec.json.Decoder(_List)


def list_node_usage(api: KubeApi) -> Iterator[Usage]:
    """Yield the newest sample of each node.

    Raises:
        ApiError: the list cannot be read to its end.
    """
    return _list(api, NODES_PATH, {}, timeout=_TIMEOUT)


def list_pod_usage(api: KubeApi, within: str = "") -> Iterator[Usage]:
    """Yield the newest samples of all pods, of a `namespace`, or of one `namespace/name`. None can be had by node.

    Raises:
        ApiError: the list cannot be read to its end.
    """
    namespace, _, name = within.partition("/")
    path = f"{_ROOT}/namespaces/{namespace}/pods" if namespace else PODS_PATH
    query = {"fieldSelector": f"metadata.name={name}"} if name else {}  # the services may list, but not get
    return _list(api, path, query, timeout=_TIMEOUT if name else _TIMEOUT_FOR_ALL_PODS)


def _list(api: KubeApi, path: str, query: dict[str, str], *, timeout: float) -> Iterator[Usage]:
    if isinstance(api, KubeClient):
        chunks = api.get_chunks(path, query=query, timeout=timeout)
    else:
        chunks = iter([msgspec.json.encode(api.request("GET", path, query=query, timeout=timeout).body)])
    usable = False
    malformed = ""
    for piece in _pieces(chunks):
        try:
            items = _LIST.decode(piece).items
        except (msgspec.DecodeError, ValueError) as problem:
            raise Undecodable(f"GET {path}: expected a list of metrics: {problem}") from problem
        for raw in items or ():
            try:
                usage = _usage(_ITEM.decode(raw))
            except (msgspec.DecodeError, ValueError, OverflowError) as problem:
                malformed = str(problem)
                continue
            usable = True
            yield usage
    if malformed and not usable and not query:
        raise Undecodable(f"GET {path}: every item is malformed: {malformed}")


def _pieces(chunks: Iterable[bytes]) -> Iterator[bytes]:
    """Cut the text of a list into shorter lists. One that is laid out unlike metrics-server's stays whole."""
    rest = bytearray()
    for chunk in chunks:
        searched = max(0, len(rest) - len(_BETWEEN_ITEMS))
        rest += chunk
        if (cut := rest.rfind(_BETWEEN_ITEMS, searched)) >= 0:
            yield bytes(rest[:cut]) + b"}]}"
            rest[: cut + len(b"},")] = b'{"items":['
    yield bytes(rest)


def _usage(item: _Item) -> Usage:
    at = _time(item.timestamp)
    named = item.metadata
    if item.usage is not None:
        return named.name, at, _amount(item.usage.cpu), _amount(item.usage.memory), _seconds(item.window)
    cores = memory = 0.0 if item.containers else math.nan
    for container in item.containers:
        cores += _amount(container.usage.cpu)
        memory += _amount(container.usage.memory)
    return f"{named.namespace}/{named.name}", at, cores, memory, math.nan


def _amount(text: str) -> float:
    """Parse a quantity. Nearly all have one of two forms, and exact parsing takes ten times as long."""
    if text[-1:] == "n" and text[:-1].isdecimal():
        return int(text[:-1]) / 1e9
    if text[-2:] == "Ki" and text[:-2].isdecimal():
        return int(text[:-2]) * 1024.0
    return _exact_amount(text)


@lru_cache(maxsize=1024)
def _exact_amount(text: str) -> float:
    amount = float(parse_quantity(text))
    return amount if amount >= 0 else math.nan


def _seconds(duration: str) -> float:
    found = _DURATION.fullmatch(duration)
    return math.nan if found is None else 60 * float(found[1] or 0) + float(found[2])
