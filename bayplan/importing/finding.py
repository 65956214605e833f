"""Finds a DeschedulerPolicy in a file: plain, in a ConfigMap, or in Helm values, however those are wrapped."""

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import Any, Final

from bayplan.importing.settings import CannotImportError, Raw
from sources.input_files import InputError, parse_foreign_yaml
from sources.snapshots.kubectl import field_at

_KIND: Final = "DeschedulerPolicy"
_VALUES_KEY: Final = "deschedulerPolicy"
_CHART_KEYS: Final = frozenset(
    {"cmdOptions", "cronJobApiVersion", "deschedulerPolicyAPIVersion", "deschedulingInterval", "schedule"}
)
_WORKLOADS: Final = ("CronJob", "Deployment", "Job")
_OTHER_VALUES: Final = (("valuesFrom",), ("source", "helm", "valueFiles"), ("source", "helm", "parameters"), ("set",))
_FIRST_WITHOUT_V1ALPHA1: Final = (0, 31)
_MESSAGES: Final = re.compile(r"(?m)^(?:(?:USER-SUPPLIED|COMPUTED) VALUES:|Warning: |WARNING: |[IWE]\d{4} \d\d:).*")
# A ConfigMap's value in the output of `kubectl describe`.
_DESCRIBED: Final = re.compile(r"(?ms)^----\r?$(.*?)(?=^BinaryData\r?$|^Events:|^[\w.-]+:\r?\n----\r?$|\Z)")
_UTILIZATION: Final = {
    "thresholds": {"cpu": 20, "memory": 20, "pods": 20},
    "targetThresholds": {"cpu": 50, "memory": 50, "pods": 50},
}
_AFFINITY: Final = {"nodeAffinityType": ["requiredDuringSchedulingIgnoredDuringExecution"]}
_RESTARTS: Final = {"podRestartThreshold": 100, "includingInitContainers": True}
_DESCHEDULE: Final[Raw] = {
    "RemovePodsHavingTooManyRestarts": _RESTARTS,
    "RemovePodsViolatingNodeTaints": {},
    "RemovePodsViolatingNodeAffinity": _AFFINITY,
    "RemovePodsViolatingInterPodAntiAffinity": {},
}
_BALANCE: Final[Raw] = {
    "RemoveDuplicates": {},
    "RemovePodsViolatingTopologySpreadConstraint": {},
    "LowNodeUtilization": _UTILIZATION,
}
_EVICTOR: Final = {"podProtections": {"defaultDisabled": ["PodsWithLocalStorage"], "extraEnabled": ["PodsWithPVC"]}}
# What the chart 0.36 runs unless the values have `profiles`.
_DEFAULT_PROFILE: Final = {
    "name": "default",
    "pluginConfig": [
        {"name": name, "args": args} for name, args in ({"DefaultEvictor": _EVICTOR} | _DESCHEDULE | _BALANCE).items()
    ],
    "plugins": {"deschedule": {"enabled": [*_DESCHEDULE]}, "balance": {"enabled": [*_BALANCE]}},
}
# The parameters that the charts for v1alpha1 filled in.
_DEFAULT_PARAMS: Final[Raw] = {
    "LowNodeUtilization": {"nodeResourceUtilizationThresholds": _UTILIZATION},
    "RemovePodsViolatingNodeAffinity": _AFFINITY,
    "RemovePodsHavingTooManyRestarts": {"podsHavingTooManyRestarts": _RESTARTS},
}


@dataclass(frozen=True, slots=True, kw_only=True)
class FoundPolicy:
    """A DeschedulerPolicy with how it is run.

    Attributes:
        policy: its settings; those of Helm values are merged over the chart's defaults.
        origin: where it was found, in words.
        running: `kind`, `schedule`, `timeZone`, `suspend`, `deschedulingInterval` and `cmdOptions`, as in the chart.
        caveats: what may be missing from it.
    """

    policy: Raw
    origin: str
    running: Raw = field(default_factory=dict)
    caveats: tuple[str, ...] = ()


def find_policies(text: str) -> list[FoundPolicy]:
    """Return the different policies in a text of YAML or JSON documents.

    Raises:
        CannotImportError: the text cannot be parsed, or has no policy.
    """
    text = _MESSAGES.sub("", text)
    if text.strip() == "null":  # what Helm prints for a release without values
        return [_from_values(_Place({}, (), {}))]
    repeated: list[str] = []
    try:
        documents = [document for part in _undescribed(text) for document in _parse(part, repeated)]
        places = [*_mappings(documents, (), {}, repeated)]
    except RecursionError:
        raise CannotImportError("the file is nested too deeply") from None
    found = [explicit for place in places if (explicit := _explicit(place, places)) is not None]
    found = found or [_from_values(place) for place in places if _uses_chart_defaults(place)][:1]
    if not found:
        raise CannotImportError(_why_none(places))
    twice = tuple(f"the key {key} is given twice, and only its last value counts" for key in dict.fromkeys(repeated))
    found = [replace(candidate, caveats=candidate.caveats + twice) for candidate in found]
    return [
        candidate
        for index, candidate in enumerate(found)
        if all(candidate.policy != other.policy for other in found[:index])
    ]


def _undescribed(text: str) -> list[str]:
    """Return the policies in the output of `kubectl describe`, each on its own lines; or else the text itself."""
    if not re.match(r"\s*Name: +\S+\s+Namespace:", text):
        return [text]
    values = (match for match in _DESCRIBED.finditer(text) if _names_policy(match[1]))
    return ["\n" * text.count("\n", 0, match.start()) + match[1] for match in values]


def _parse(text: str, repeated: list[str]) -> list[Any]:
    """Parse as Kubernetes and Helm do: YAML 1.1, with aliases. `repeated` gets the keys that are given twice."""
    try:
        return [json.loads(text)]  # may be indented with tabs, which YAML forbids
    except ValueError:
        pass
    try:
        return parse_foreign_yaml(text, repeated=repeated)
    except InputError as error:
        hint = "; render templates first" if "{{" in text else ""
        raise CannotImportError(f"{error}{hint}") from None


@dataclass(frozen=True, slots=True)
class _Place:
    """A mapping, the keys that lead to it, and the Kubernetes object that holds it (empty if none does)."""

    raw: Raw
    path: tuple[str, ...]
    holder: Raw

    def __str__(self) -> str:
        name = f"{self.holder.get('kind', '')} {field_at(self.holder, 'metadata', 'name') or ''}".strip()
        return ", ".join(filter(None, (name, ".".join(self.path))))


def _mappings(value: object, path: tuple[str, ...], holder: Raw, repeated: list[str]) -> Iterator[_Place]:
    """Yield every mapping, also those in strings that hold YAML."""
    if isinstance(value, dict):
        if "apiVersion" in value and "metadata" in value:
            holder = value
            path = ()
        yield _Place(value, path, holder)
        for key, inner in value.items():
            if key not in {"metadata", "status", _VALUES_KEY}:  # the first two may hold earlier versions
                yield from _mappings(inner, (*path, str(key)), holder, repeated)
    elif isinstance(value, list):
        for inner in value:
            yield from _mappings(inner, path, holder, repeated)
    elif isinstance(value, str) and path:
        yield from _mappings(_embedded(value, path, holder, repeated), path, holder, repeated)


def _embedded(text: str, path: tuple[str, ...], holder: Raw, repeated: list[str]) -> list[Raw]:
    """Parse a string that holds a policy or Helm values. Another program's values need not be valid."""
    if not (_names_policy(text) or (path[-1] in {"values", "valuesContent"} and "\n" in text)):
        return []
    is_ours = _names_policy(text) or _chart_version(holder) is not None
    try:
        return [document for document in _parse(text, repeated if is_ours else []) if isinstance(document, dict)]
    except CannotImportError as error:
        if is_ours:
            raise CannotImportError(f"in {'.'.join(path)}: {error}") from None
        return []


def _names_policy(text: str) -> bool:
    return re.search(rf"""kind["']?:\s*["']?{_KIND}\b|(^|[\s"{{]){_VALUES_KEY}"?:""", text) is not None


def _explicit(place: _Place, places: list[_Place]) -> FoundPolicy | None:
    raw = place.raw
    if _VALUES_KEY in raw:
        return _from_values(place)
    is_bare = not place.path and "kind" not in raw and ("profiles" in raw or "strategies" in raw)
    if raw.get("kind") != _KIND and not is_bare:
        return None
    origin = f"a policy in {place}" if place.path else "a policy"
    return FoundPolicy(policy=raw, origin=origin, running=next(filter(None, map(_workload, places)), {}))


def _workload(place: _Place) -> Raw | None:
    """Describe a CronJob, Job or Deployment that runs the descheduler in the chart's words."""
    raw = place.raw
    if raw is not place.holder or raw.get("kind") not in _WORKLOADS:
        return None
    containers = field_at(field_at(raw, "spec", "jobTemplate") or raw, "spec", "template", "spec", "containers")
    if not isinstance(containers, list):
        return None
    for container in containers:
        lists = (field_at(container, key) for key in ("command", "args"))
        line = " ".join(str(word) for words in lists if isinstance(words, list) for word in words)
        flags = {name: value or True for name, value in re.findall(r"--([\w-]+)(?:[= ]+(?!-)(\S+))?", line)}
        if "policy-config-file" in flags:
            spec = {key: raw["spec"].get(key) for key in ("schedule", "timeZone", "suspend")}
            return spec | {"kind": raw["kind"], "cmdOptions": flags}
    return None


def _uses_chart_defaults(place: _Place) -> bool:
    """Return whether a mapping is the chart's values, or a release of the chart that has none."""
    if place.raw is place.holder:
        return _chart_version(place.raw) is not None and not _has_values(place.raw)
    if place.holder:
        return _chart_version(place.holder) is not None and place.path[-1] in {
            "values",
            "valuesObject",
            "valuesContent",
        }
    is_known = not _CHART_KEYS.isdisjoint(place.raw) or place.raw.get("kind") in _WORKLOADS
    return place.path[-1:] == ("descheduler",) or (not place.path and is_known and "apiVersion" not in place.raw)


def _has_values(release: Raw) -> bool:
    return any(_uses_chart_defaults(place) for place in _mappings(release["spec"], ("spec",), release, []))


def _chart_version(release: Raw) -> str | None:
    """Return the version if a Flux, Argo CD or k3s object installs the chart; it is empty if it is not stated."""
    for name, version in (
        (("chart", "spec", "chart"), ("chart", "spec", "version")),
        (("chartRef", "name"), ("chartRef", "version")),
        (("source", "chart"), ("source", "targetRevision")),
        (("chart",), ("version",)),
    ):
        chart = field_at(release, "spec", *name)
        if isinstance(chart, str) and "descheduler" in chart:
            return str(field_at(release, "spec", *version) or "")
    return None


def _from_values(place: _Place) -> FoundPolicy:
    values = {} if place.raw is place.holder and _VALUES_KEY not in place.raw else place.raw
    own = values.get(_VALUES_KEY, {})
    if not isinstance(own, dict):
        raise CannotImportError(f"{_VALUES_KEY} is empty, so the chart renders no policy; import the ConfigMap instead")
    caveats = []
    if any(field_at(place.holder, "spec", *path) for path in _OTHER_VALUES):
        caveats.append("the release has further values, which were not read; import the output of `helm get values`")
    if _is_v1alpha1(values, place.holder):
        policy = own | {"apiVersion": "descheduler/v1alpha1", "strategies": _with_default_params(own.get("strategies"))}
        caveats.append("old charts enabled further strategies by default; import the ConfigMap to include them")
    else:
        policy = {"profiles": [_DEFAULT_PROFILE]} | own | {"apiVersion": "descheduler/v1alpha2"}
    is_cron = values.get("kind") in (None, "CronJob")
    running = {"kind": "CronJob", "schedule": "*/2 * * * *"} if is_cron else {"deschedulingInterval": "5m"}
    running |= {key: value for key, value in values.items() if value is not None}
    uses_default = "profiles" in policy and "profiles" not in own
    origin = f"Helm values in {place}" if str(place) else "Helm values"
    if uses_default:
        origin += ", with the chart's default profile"
    return FoundPolicy(policy=policy, origin=origin, running=running, caveats=tuple(caveats))


def _is_v1alpha1(values: Raw, release: Raw) -> bool:
    if stated := values.get("deschedulerPolicyAPIVersion"):
        return str(stated).endswith("v1alpha1")
    version = re.search(r"(\d+)\.(\d+)", _chart_version(release) or str(field_at(values, "image", "tag")))
    if version and (int(version[1]), int(version[2])) >= _FIRST_WITHOUT_V1ALPHA1:
        return False
    return bool(field_at(values, _VALUES_KEY, "strategies")) and not field_at(values, _VALUES_KEY, "profiles")


def _with_default_params(strategies: object) -> object:
    if not isinstance(strategies, dict):
        return strategies
    defaults = {name: {"params": params} for name, params in _DEFAULT_PARAMS.items() if name in strategies}
    return _merged(defaults, strategies)


def _merged(defaults: object, values: object) -> object:
    """Merge as Helm does: mappings merge, other values replace, and null drops."""
    if not isinstance(defaults, dict) or not isinstance(values, dict):
        return values
    merged = defaults | {key: _merged(defaults.get(key), value) for key, value in values.items()}
    return {key: value for key, value in merged.items() if value is not None}


def _why_none(places: list[_Place]) -> str:
    kinds = [*dict.fromkeys(str(place.raw["kind"]) for place in places if not place.path and "kind" in place.raw)]
    if "KubeDescheduler" in kinds:
        return "a KubeDescheduler only names profiles; import the ConfigMap that OpenShift's operator makes of it"
    got = f"only {', '.join(kinds)}" if kinds else "none of them"
    return f"expected a {_KIND}, a ConfigMap that holds one, or the descheduler chart's values, got {got}"
