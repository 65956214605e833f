"""Translates the arguments of DefaultEvictor, which say which pods a profile may evict."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from bayplan.importing import scopes
from bayplan.importing.settings import CannotImportError, Outcome, Raw, Settings
from policies.model.fields import duration_text, shown
from policies.values.pods import duration

_LOCAL_STORAGE = "PodsWithLocalStorage"
_CRITICAL = "SystemCriticalPods"
_CLAIMS = "PodsWithPVC"
_NO_PDB = "PodsWithoutPDB"


@dataclass(frozen=True, slots=True)
class _Protection:
    """An entry of `podProtections`: the list that takes it, its deprecated switch, and what becomes of it."""

    listed_in: str
    switch: str
    outcome: Outcome
    text: str


_PROTECTIONS: Final[Mapping[str, _Protection]] = {
    _LOCAL_STORAGE: _Protection(
        "defaultDisabled",
        "evictLocalStoragePods",
        Outcome.SAME,
        "eviction.discardEmptyDirs.all and eviction.evictPodsWithHostPaths",
    ),
    "DaemonSetPods": _Protection(
        "defaultDisabled", "evictDaemonSetPods", Outcome.NOT_HERE, "DaemonSet pods always stay"
    ),
    _CRITICAL: _Protection(
        "defaultDisabled", "evictSystemCriticalPods", Outcome.NOT_HERE, "system-critical pods always stay"
    ),
    "FailedBarePods": _Protection(
        "defaultDisabled", "evictFailedBarePods", Outcome.NOT_HERE, "pods without a controller always stay"
    ),
    _CLAIMS: _Protection("extraEnabled", "ignorePvcPods", Outcome.SAME, "pods with claims stay"),
    _NO_PDB: _Protection("extraEnabled", "ignorePodsWithoutPDB", Outcome.SAME, "scope.onlyWithPdb"),
    "PodsWithResourceClaims": _Protection("extraEnabled", "", Outcome.SAME, "pods with ResourceClaims always stay"),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Evictor:
    """What a profile may evict. `scope` narrows each of its rules; the rest can only be set for the whole policy."""

    scope: Raw
    evicts_local_storage: bool
    protects_claims: bool
    protected_classes: tuple[str, ...]
    is_preference_mandatory: bool


def read_evictor(args: Settings) -> Evictor:
    """Translate the arguments.

    Raises:
        CannotImportError: the descheduler would reject them, too.
    """
    protections = args.section("podProtections")
    chosen = _protections(args, protections)
    scope = scopes.selector(args, "labelSelector", to="podSelector")
    scope |= scopes.selector(args, "namespaceLabelSelector", to="namespaceSelector")
    scope |= _priority(args, is_void=_CRITICAL in chosen) | args.carry_over("minReplicas", int) | _min_age(args)
    if _NO_PDB in chosen:
        scope["onlyWithPdb"] = True
    config = protections.section("config")
    claims = config.section(_CLAIMS)
    entries = claims.sections("protectedStorageClasses")
    classes = [name for entry in entries if (name := entry.get("name", str))]
    if classes and _CLAIMS in chosen:
        claims.note(Outcome.SAME, "protectedStorageClasses", "eviction.protectedStorageClasses")
    elif classes:
        claims.note(Outcome.NEVER_RAN, "protectedStorageClasses", f"{_CLAIMS} is not in extraEnabled")
    _note_destinations(args)
    evictor = Evictor(
        scope=scope,
        evicts_local_storage=_LOCAL_STORAGE in chosen,
        protects_claims=_CLAIMS in chosen and not classes,
        protected_classes=tuple(classes) if _CLAIMS in chosen else (),
        is_preference_mandatory=_is_mandatory(args),
    )
    args.skip("apiVersion", "kind")
    for section in (args, protections, config, claims, *entries):
        section.refuse_unknown()
    return evictor


def _protections(args: Settings, lists: Settings) -> set[str]:
    """Return the protections that are lifted or added, in either spelling."""
    chosen = set()
    for key in ("defaultDisabled", "extraEnabled"):
        known = [name for name, protection in _PROTECTIONS.items() if protection.listed_in == key]
        for name in lists.words(key):
            if name not in known:
                raise CannotImportError(f"{lists.name(key)}: expected one of {', '.join(known)}, got {shown(name)}")
            lists.note(_PROTECTIONS[name].outcome, f"{key}.{name}", _PROTECTIONS[name].text)
            chosen.add(name)
    has_lists = bool(chosen)
    for name, protection in _PROTECTIONS.items():
        is_set = args.get(protection.switch, bool)
        if is_set:
            args.note(protection.outcome, protection.switch, protection.text)
            chosen.add(name)
            if has_lists:
                args.note(Outcome.NEVER_RAN, "", "it rejects the old switches beside podProtections; both are imported")
    return chosen


def _priority(args: Settings, *, is_void: bool) -> Raw:
    key = "priorityThreshold"
    threshold = args.section(key)
    value = threshold.get("value", int)
    name = threshold.get("name", str)
    threshold.refuse_unknown()
    if value is None and not name:
        return {}
    if value is not None and name:
        args.note(Outcome.NEVER_RAN, key, f"it rejects a name beside a value; only the value {value} is imported")
    if is_void:
        args.note(Outcome.NEVER_RAN, key, "it is void once system-critical pods may be evicted; here it applies")
    else:
        args.note(Outcome.SAME, key, "scope.priorityBelow")
    return {"priorityBelow": name if value is None else value}


def _min_age(args: Settings) -> Raw:
    text = args.get("minPodAge", str)
    if text in {None, "0"}:
        return {}
    seconds = duration(str(text))
    if seconds is None:
        raise CannotImportError(f"{args.name('minPodAge')}: expected a duration such as 10m, got {shown(text)}")
    args.note(Outcome.SAME, "minPodAge", "scope.minPodAge")
    return {"minPodAge": duration_text(seconds)}


def _note_destinations(args: Settings) -> None:
    if args.get("nodeFit", bool):
        args.note(Outcome.SAME, "nodeFit", "a destination is always checked, also for volumes, ports and spread")
    else:
        text = "it is off, but here a pod needs a destination; to make an autoscaler add one, set withoutDestination"
        args.note(Outcome.OTHERWISE, "nodeFit", text)
    if args.get("nodeSelector", str):
        args.note(Outcome.NOT_HERE, "nodeSelector", "every node that the scheduler may choose counts as a destination")


def _is_mandatory(args: Settings) -> bool:
    key = "noEvictionPolicy"
    value = args.get(key, str)
    if value not in {None, "", "Preferred", "Mandatory"}:
        raise CannotImportError(f"{args.name(key)}: expected Preferred or Mandatory, got {shown(value)}")
    if value:
        args.note(Outcome.SAME, key, f"eviction.deschedulerAnnotations.{key}")
    return value == "Mandatory"
