"""Read Kubernetes objects as kubectl prints them: `get -o json`, `get -o yaml` and `cluster-info dump`."""

import re
from collections import defaultdict
from pathlib import PurePath
from typing import Any, Final

from policies.values.workload_kinds import WATCHED
from sources.input_files import InputError
from sources.snapshots.printed import EXPECTED, Printed

type Raw = dict[str, Any]
type ObjectsByKind = dict[str, list[Raw]]
"""Objects by `Kind.group`, such as `Pod` or `Deployment.apps`. A kind whose list was empty has an entry too."""
POD_LISTS: Final = "PodList"
"""The entry of `ObjectsByKind` that has, for each list of pods that was read, the `namespaces` of its pods."""
LISTINGS: Final = "List"
"""The entry of `ObjectsByKind` that has the `nodes` and `pods` of each list, or of each file of single objects."""
ERRORS: Final = "Status"
"""The entry of `ObjectsByKind` that has the `message` of each error that kubectl printed."""
CONTROLLERS: Final = {kind.name: f"{kind.name}.{kind.api_version.partition('/')[0]}" for kind in WATCHED}
SUFFIXES: Final = tuple(name + packed for name in (".json", ".yaml", ".yml", ".kyaml") for packed in ("", ".gz"))

_HEAD: Final = 2**16
_API_VERSION: Final = re.compile(rb'(?m)"(apiVersion|items|selfLink)"\s*:|(^(- )?|\{\s*|^  )apiVersion:')
_OUR_KIND: Final = re.compile(rb'\s*\{\s*"kind"\s*:\s*"(Snapshot|Recording)"')
# Older support bundles and dumps, and OpenShift's Insights archives, name no kinds.
_BY_PATH: Final = {
    **dict.fromkeys(("node", "nodes"), "Node"),
    **dict.fromkeys(("pod", "pods"), "Pod"),
    **dict.fromkeys(("events", "replicationcontrollers", "replication-controllers"), "Unknown"),
    **{kind.resource: CONTROLLERS[kind.name] for kind in WATCHED},
    **dict.fromkeys(("pvcs", "persistentvolumeclaims"), "PersistentVolumeClaim"),
    **dict.fromkeys(("pvs", "persistentvolumes"), "PersistentVolume"),
    **dict.fromkeys(("pdb", "pdbs", "poddisruptionbudgets", "pod-disruption-budgets"), "PodDisruptionBudget.policy"),
    "services": "Service",
    "storage-classes": "StorageClass.storage.k8s.io",
}


def is_kubectl_output(content: bytes) -> bool:
    """Return whether a file looks like Kubernetes objects rather than one of Bayplan's own formats."""
    return is_archive(content) or bool(_API_VERSION.search(content, 0, _HEAD) and not _OUR_KIND.match(content))


def is_archive(content: bytes) -> bool:
    """Return whether a file is a tar archive."""
    return content.startswith((b"ustar\x00", b"ustar  \x00"), 257)


def field_at(raw: object, *path: str) -> object:
    """Return a field of an object that may have any shape, or None if it is not there."""
    for name in path:
        raw = raw.get(name) if isinstance(raw, dict) else None
    return raw


def text_at(raw: object, *path: str) -> str:
    return value if isinstance(value := field_at(raw, *path), str) else ""


def mappings_at(raw: object, *path: str) -> list[Raw]:
    """Return the mappings in a field that should be a list of them."""
    value = field_at(raw, *path)
    return [member for member in value if isinstance(member, dict)] if isinstance(value, list) else []


def kind_by_path(path: PurePath) -> str:
    """Return the kind that a path such as `pods/shop.json` or `/api/v1/nodes` implies, or ""."""
    names = [part.partition(".")[0] for part in path.parts[-3:]]
    if names[-2:] == ["cluster-resources", "namespaces"]:
        return "Namespace"
    # The name of a namespace, which may be `jobs`, comes last in a support bundle, and first in a dump.
    ordered = names if "cluster-resources" in names else names[::-1]
    return next((_BY_PATH[name] for name in ordered if name in _BY_PATH), "")


def objects_in(printed: Printed, *, default_kind: str = "") -> ObjectsByKind:
    """Return the objects in one file, which may hold several lists or documents.

    Objects that do not name their kind are of `default_kind`.

    Raises:
        InputError: the file is neither JSON nor YAML, or holds something other than Kubernetes objects.
    """
    found: ObjectsByKind = defaultdict(list)
    for document in printed.documents():
        if isinstance(document, list) and not any(field_at(element, "items") is not None for element in document):
            _add_items(document, found, kind=default_kind)
        else:
            for member in document if isinstance(document, list) else [document]:
                _add_document(member, found, default_kind=default_kind)
    if LISTINGS not in found and len(found.get("Node", ())) + len(found.get("Pod", ())) > 1:
        found[LISTINGS].append({"nodes": found.get("Node", []), "pods": found.get("Pod", []), "isPage": False})
    if printed.cut_log_line is not None:
        if POD_LISTS not in found:
            raise InputError(f"line {printed.cut_log_line}: the file ends in the log that begins here")
        found[POD_LISTS][-1]["cutLogLine"] = printed.cut_log_line
    if printed.errors and not any(found.values()):
        raise InputError(f"expected objects, got an error of kubectl: {printed.errors[0]}")
    for message in printed.errors:
        found[ERRORS].append({"message": message})
    return dict(found)


def _add_document(raw: object, found: ObjectsByKind, *, default_kind: str) -> None:
    """Add an object, or the items of a list. The items of a `PodList` or the like do not name their kind."""
    if not isinstance(raw, dict) or "items" not in raw:
        _add_object(raw, found, default_kind=default_kind)
        return
    name = text_at(raw, "kind")
    items = raw["items"] or []
    if not isinstance(items, list):
        raise InputError(f"expected a list in the items of a {name or 'List'}")
    link = PurePath(text_at(raw, "metadata", "selfLink"))
    kind = _qualified(name.removesuffix("List"), raw) or kind_by_path(link) or default_kind
    _add_items(items, found, kind=kind or "Unknown", is_page=bool(text_at(raw, "metadata", "continue")))


def _add_items(items: list[object], found: ObjectsByKind, *, kind: str, is_page: bool = False) -> None:
    before = len(found.get("Pod", ()))
    nodes_before = len(found.get("Node", ()))
    for item in items:
        _add_object(item, found, default_kind=kind)
    if kind and not items:
        found.setdefault(kind, [])
    if (pods := found.get("Pod", [])[before:]) or (kind == "Pod" and not items):
        namespaces = sorted({text_at(pod, "metadata", "namespace") for pod in pods})
        found[POD_LISTS].append({"namespaces": namespaces, "isPage": is_page})
    if (nodes := found.get("Node", [])[nodes_before:]) or pods:
        found[LISTINGS].append({"nodes": nodes, "pods": pods, "isPage": is_page})


def _add_object(raw: object, found: ObjectsByKind, *, default_kind: str) -> None:
    if not isinstance(raw, dict):
        raise InputError(EXPECTED)
    kind = _qualified(text_at(raw, "kind"), raw) or (default_kind if "metadata" in raw else "")
    if kind == ERRORS:
        raise InputError(f"expected objects, got an error of the API server: {raw.get('message')}")
    if not kind and "Items" in raw:
        raise InputError("expected the API's objects, got an old kubectl's internal ones; use `kubectl get -o json`")
    if not kind:
        raise InputError("expected Kubernetes objects, got a document without `kind`")
    if "metadata" not in raw and raw.keys() <= {"apiVersion", "kind"} and kind.partition(".")[0].endswith("List"):
        raise InputError("the list is cut off; expected its items")
    if kind not in {POD_LISTS, LISTINGS}:
        found[kind].append(raw)


def _qualified(kind: str, raw: Raw) -> str:
    group = text_at(raw, "apiVersion").rpartition("/")[0]
    if kind in CONTROLLERS and group in {"", "extensions"}:
        return CONTROLLERS[kind]
    return f"{kind}.{group}" if kind and group else kind
