"""Decode kube-scheduler's requests and encode the replies.

JSON keys are capitalised exactly as in kube-scheduler's Go types. Unreadable parts of a request are skipped where that
is safe. If the list of nodes is unreadable, `RequestError` is raised.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from operator import attrgetter, itemgetter
from typing import Annotated, Any, Final, NamedTuple

import msgspec
import numpy as np
import orjson

from extender.caches import PodDecoder
from extender.http.packed_names import IndexedNames, PackedNames, Scores
from policies.placement.filter import FilterDecision
from policies.placement.filter_reasons import TEXTS
from policies.values.pods import Pod
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.decode.pods import decode_lean_pod

_NO_PRIORITIES: Final[Mapping[str, int]] = {}
_FEW: Final = 2  # `itemgetter` with a single key does not return a tuple
_NEXT_HOST: Final = ',{"Host":"'
_NAMES_BEGIN = b',"NodeNames":["'
_NAMES_END = b'"]}'
_PACKED_FROM: Final = 20_000  # bytes, about 700 names: fewer are quicker as strings
VETO: Final = b'{"NodeNameToMetaVictims":{}}'


class RequestError(ValueError):
    """A request whose nodes cannot be read; the message says what was expected and what was received."""


@dataclass(frozen=True, slots=True)
class NodesRequest:
    """A filter or prioritize request: the pod (None if unreadable) and the distinct node names.

    `items` holds the full node objects by name if the request had them (`nodeCacheCapable: false`), else None.
    """

    pod: Pod | None
    names: Collection[str]
    items: Mapping[str, object] | None = None


class Victims(NamedTuple):
    """The pods that kube-scheduler would preempt on one node.

    `uids` keeps the order of the request, and `violations` is the number of PDB violations. `priorities` maps UID to
    priority for each victim that was sent as a full pod.
    """

    uids: tuple[str, ...]
    violations: int
    priorities: Mapping[str, int]


@dataclass(frozen=True, slots=True)
class PreemptRequest:
    """A preempt request: the pod (None if unreadable) and the readable candidate nodes.

    `whole` is True if the victims were sent as full pods (`nodeCacheCapable: false`).
    """

    pod: Pod | None
    nodes: Mapping[str, Victims]
    whole: bool = False


def read_nodes_request(body: bytes, decode: PodDecoder = decode_lean_pod) -> NodesRequest:
    if (packed := _read_packed(body, decode)) is not None:
        return packed
    args = _object(body)
    names = args.get("NodeNames")
    whole = args.get("Nodes")
    pod = _pod(args.get("Pod"), decode)
    if names is not None:
        return NodesRequest(pod, _names(names))
    if whole is None:
        return NodesRequest(pod, [])
    items = _items(whole)
    return NodesRequest(pod, [*items], items)


def _read_packed(body: bytes, decode: PodDecoder) -> NodesRequest | None:
    """Read a large request without decoding its node names, or return None if that is not possible.

    The body must end with a long list of unescaped names, as kube-scheduler writes it.
    """
    at = body.find(_NAMES_BEGIN)
    if at < 0 or len(body) - at < _PACKED_FROM or not body.endswith(_NAMES_END):
        return None
    try:
        args = orjson.loads(body[:at] + b"}")
    except orjson.JSONDecodeError:
        return None
    names = IndexedNames.read(body[at + len(_NAMES_BEGIN) : -len(_NAMES_END)]) if args else None
    return None if names is None else NodesRequest(_pod(args.get("Pod"), decode), names)


def read_preempt_request(body: bytes) -> PreemptRequest:
    """Read a preempt request whose victims are given as UIDs or as full pods.

    A node whose victims cannot be read is left out, which prevents preemption there.
    """
    if (usual := _read_usual_preemption(body)) is not None:
        return usual
    args = _object(body)
    pod = _pod(args.get("Pod"))
    meta = args.get("NodeNameToMetaVictims")
    whole = args.get("NodeNameToVictims")
    named = meta if isinstance(meta, dict) and (meta or not whole) else whole
    if not isinstance(named, dict):
        return PreemptRequest(pod, {})
    read = {name: _read_victims(victims) for name, victims in named.items()}
    nodes = {name: victims for name, victims in read.items() if victims is not None}
    return PreemptRequest(pod, nodes, whole=named is not meta)


class _MetaPod(msgspec.Struct, gc=False):
    uid: str = msgspec.field(name="UID")


class _MetaVictims(msgspec.Struct, gc=False):
    pods: tuple[_MetaPod, ...] = msgspec.field(name="Pods")
    violations: Annotated[int, msgspec.Meta(ge=0, lt=2**31)] = msgspec.field(name="NumPDBViolations")


class _MetaPreemption(msgspec.Struct, gc=False):
    pod: Any = msgspec.field(name="Pod")
    nodes: Annotated[dict[str, _MetaVictims], msgspec.Meta(min_length=1)] = msgspec.field(name="NodeNameToMetaVictims")


_META_PREEMPTION: Final = msgspec.json.Decoder(_MetaPreemption)
_UID: Final = attrgetter("uid")


def _read_usual_preemption(body: bytes) -> PreemptRequest | None:
    """Read a well-formed request that names its victims by UID, in a third of the time. Return None for any other."""
    try:
        args = _META_PREEMPTION.decode(body)
    except msgspec.DecodeError, UnicodeDecodeError, RecursionError:
        return None
    make = tuple.__new__  # a NamedTuple's own constructor takes three times as long
    nodes = {
        name: make(Victims, (tuple(map(_UID, victims.pods)), victims.violations, _NO_PRIORITIES))
        for name, victims in args.nodes.items()
    }
    return PreemptRequest(_pod(args.pod), nodes)


def filter_answer(request: NodesRequest, decision: FilterDecision) -> bytes:
    """Encode the reply to a filter request; it uses `Nodes` if the request had full node objects."""
    members = (_members(names, TEXTS[reason]) for reason, names in decision.refused.items() if names)
    failed = orjson.Fragment(b"".join((b"{", b",".join(members), b"}")))
    if request.items is None:
        return filter_reply(decision.passed, failed=failed)
    kept = {"metadata": {}, "items": [request.items[name] for name in decision.passed]}
    return filter_reply(None, nodes=kept, failed=failed)


def _members(names: Sequence[str], text: str) -> bytes:
    """Encode the members of a JSON object that maps every name to the same text."""
    if not isinstance(names, PackedNames):
        return orjson.dumps(dict.fromkeys(names, text))[1:-1]
    value = b":" + orjson.dumps(text)
    return b"".join((b'"', names.text.replace(b",", value + b","), b'"', value))


def pass_all(request: NodesRequest) -> bytes:
    """Encode a filter reply that passes every node of the request."""
    return filter_answer(request, FilterDecision(passed=[*request.names]))


def filter_reply(
    names: Sequence[str] | None,
    *,
    nodes: object = None,
    failed: Mapping[str, str] | orjson.Fragment | None = None,
    error: str = "",
) -> bytes:
    """Encode an ExtenderFilterResult.

    Refused nodes always go into `FailedAndUnresolvableNodes`, so that kube-scheduler does not preempt on them.
    """
    return orjson.dumps(
        {
            "Nodes": nodes,
            "NodeNames": _array(names) if isinstance(names, PackedNames) else names,
            "FailedNodes": {},
            "FailedAndUnresolvableNodes": failed or {},
            "Error": error,
        }
    )


def _array(names: PackedNames) -> orjson.Fragment:
    return orjson.Fragment(b"".join((b'["', names.text, b'"]')))


def prioritize_reply(names: Collection[str], scores: Sequence[int]) -> bytes:
    """Write a HostPriorityList.

    Building an object for each of 5,000 names would double the cost of a reply, so the text is joined from the names
    and their separators. Names that need escaping, which valid node names never do, take the slow path.
    """
    text = "".join(names)
    if len(names) < _FEW or orjson.dumps(text)[1:-1] != text.encode():
        return orjson.dumps([{"Host": name, "Score": score} for name, score in zip(names, scores, strict=True)])
    between = {score: f'","Score":{score}}},{{"Host":"' for score in {*scores}}
    parts = [""] * (2 * len(names))
    parts[::2] = names
    parts[1::2] = itemgetter(*scores)(between)  # half of what a comprehension costs
    return f'[{{"Host":"{"".join(parts).removesuffix(_NEXT_HOST)}]'.encode()


def packed_reply(names: IndexedNames, scores: Scores) -> bytes:
    """Encode a HostPriorityList from packed node names.

    The list is written with scores of 0, which are then overwritten in place. Each score must be a single digit.
    """
    ends = b',"Score":0}'
    starts = b',{"Host":'
    reply = bytearray().join((b'[{"Host":"', names.text.replace(b",", ends + starts), b'"', ends, b"]"))
    first = len(b'[{"Host":""') + ends.index(b"0")
    grown = len(ends + starts) - 1
    digits = names.starts + names.lengths + np.arange(first, first + grown * len(names), grown)
    np.frombuffer(reply, np.uint8)[digits] = scores + ord("0")
    return bytes(reply)


def score_line(name: str, score: int) -> str:
    return orjson.dumps({"Host": name, "Score": score}).decode()


def lines_reply(lines: Iterable[str]) -> bytes:
    """Write a HostPriorityList from entries that are already encoded."""
    return f"[{','.join(lines)}]".encode()


def error_reply(cause: str) -> bytes:
    return orjson.dumps({"Error": cause})


def preempt_reply(kept: Sequence[str], nodes: Mapping[str, Victims]) -> bytes:
    """Encode an ExtenderPreemptionResult that lists the `kept` nodes with their victims unchanged.

    The reply never contains `null`.
    """
    return orjson.dumps({"NodeNameToMetaVictims": {name: _victims(nodes[name]) for name in kept}})


def _victims(victims: Victims) -> dict[str, Any]:
    return {"Pods": [{"UID": uid} for uid in victims.uids], "NumPDBViolations": victims.violations}


def _object(body: bytes) -> dict[str, Any]:
    try:
        args = orjson.loads(body)
    except orjson.JSONDecodeError as problem:
        raise RequestError(f"expected a JSON object as the body, got invalid JSON ({problem})") from problem
    if not isinstance(args, dict):
        raise RequestError(f"expected a JSON object as the body, got {type(args).__name__}")
    return args


def _pod(raw: object, decode: PodDecoder = decode_lean_pod) -> Pod | None:
    try:
        return decode_checked(decode, raw)
    except MalformedObject:
        return None


def _part(raw: object, key: str) -> Mapping[str, Any]:
    """Return the JSON object stored under a key, or an empty object if there is none."""
    inner = raw.get(key) if isinstance(raw, dict) else None
    return inner if isinstance(inner, dict) else {}


def _names(names: object) -> dict[str, None]:
    if not isinstance(names, list):
        raise RequestError(f"NodeNames: expected a list of names or null, got {type(names).__name__}")
    try:
        "".join(names)  # the cheapest way to check that all are strings
    except TypeError:
        names = [name for name in names if isinstance(name, str)]
    return dict.fromkeys(names)


def _items(whole: object) -> dict[str, object]:
    items = whole.get("items") if isinstance(whole, dict) else whole
    if items is None:
        return {}
    if not isinstance(items, list):
        raise RequestError(f"Nodes.items: expected a list of nodes or null, got {type(items).__name__}")
    named = ((_part(item, "metadata").get("name"), item) for item in items)
    return {name: item for name, item in named if isinstance(name, str)}


def _read_victims(victims: object) -> Victims | None:
    """Read one node's victims; return None if they cannot be echoed back unchanged."""
    if not isinstance(victims, dict):
        return None
    pods = victims.get("Pods") or []
    violations = victims.get("NumPDBViolations") or 0
    if not isinstance(pods, list) or type(violations) is not int:
        return None
    read = [_uid_and_priority(pod) for pod in pods]
    if any(uid is None for uid, _ in read):
        return None
    uids = tuple(uid for uid, _ in read if uid is not None)
    return Victims(uids, violations, {uid: priority for uid, priority in read if uid and priority is not None})


def _uid_and_priority(pod: object) -> tuple[str | None, int | None]:
    if not isinstance(pod, dict):
        return None, None
    uid = pod.get("UID") or _part(pod, "metadata").get("uid")
    priority = _part(pod, "spec").get("priority")
    return (uid if isinstance(uid, str) else None), (priority if type(priority) is int else None)
