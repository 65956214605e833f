"""The settings, chart values and presets that Bayplan no longer has, each with its remedy.

A removed key is dropped if it asks for what Bayplan always does. Any other value is an error, so that no upgrade
changes an installation silently. Nothing here selects a behaviour. `make docs` copies the tables into the chart.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Final

from policies.model.document import PolicyProblem, YamlDocument, value_at
from policies.model.presets import DEFAULT_PRESET

_Case = Mapping[str, tuple[object, ...]]
WRITTEN: Final = "written"  # in a case, any value but none
_EMPTY: Final[tuple[object, ...]] = (None, [])
_SWAPS: Final = "rules.expectedOverload.swaps"
_SWAPS_END: Final = "was removed: delete this line, and write `plan: {relief: true}`, or pods no longer trade places"


@dataclass(frozen=True, slots=True)
class RemovedKey:
    """A key that is dropped if one of its `harmless` cases applies.

    A case has the values that each path may have. None stands for a missing key, and a list's order does not count.
    """

    path: str
    harmless: tuple[_Case, ...]
    remedy: str


def _always(path: str, value: object, behaviour: str, *, or_if: _Case | None = None) -> RemovedKey:
    cases = ({path: (value,)}, or_if) if or_if else ({path: (value,)},)
    return RemovedKey(path, cases, f"{behaviour}; delete this line")


REMOVED_SETTINGS: Final = (
    RemovedKey(
        "eviction.mode",
        (
            # Beside a list that is not empty, `observe` held evictions back.
            {"eviction.mode": ("observe",), "enforce": _EMPTY, "drains.enforce": _EMPTY},
            {"eviction.mode": ("enforce",), "enforce": (WRITTEN,)},
        ),
        "delete this line, and list in `enforce` the namespaces whose pods may move; pods then move in every listed "
        "namespace, so write `enforce: []` for a dry run",
    ),
    _always("adaptToSingleRuns", True, "a CronJob always skips what needs a running process"),
    _always(
        "plan.alsoFor",
        ["daemon-sets", "devices", "other-schedulers", "resizes"],
        "unless plan.trigger is off, plans make room for every kind of Pending pod",
        or_if={"plan.trigger": (None, "off", False)},  # Helm reads `off` as false
    ),
    RemovedKey(
        _SWAPS,
        ({_SWAPS: (True,)}, {"plan.relief": (None, False)}),
        "plan.relief now lets pods trade places; delete this line, and write `plan: {relief: false}` to forbid that",
    ),
    _always("signals.countUnmeasurableNodes", False, "Fargate, virtual-kubelet and Windows nodes never need metrics"),
    _always(
        "signals.estimatePressure",
        True,
        "a node that reports no pressure is always judged by its usage",
        or_if={"signals.source": (None, "prometheus", "metrics-server", "none")},
    ),
    _always("steering.sampleNodes", True, "kube-scheduler may always offer the extender a sample of the nodes"),
)

_WITHOUT_PATCHING: Final = (
    "delete this line; to withhold the permission to patch pods, set policy.eviction.surge.enabled and drains.enabled "
    "to false"
)
_WITH_ADMISSION_POLICY: Final = (
    "delete this line, which grants the ClusterRole bayplan-surge-extended and may turn drains on; set drains.enabled "
    "to false to keep drains off, and policy.eviction.surge.enabled too to withhold the permission to patch pods"
)
REMOVED_CHART_VALUES: Final = (
    RemovedKey("surge.enabled", ({"surge.enabled": (None, True)},), _WITHOUT_PATCHING),
    RemovedKey("surge.fence", ({"surge.fence": (None, "", "extended")},), _WITH_ADMISSION_POLICY),
    RemovedKey("valuesVersion", ({},), "delete this line"),
)

REMOVED_PRESETS: Final = (
    "cadvisor-resctrl-perf",
    "cautious",
    "kubelet-psi",
    "metrics-server",
    "recommended",
    "standalone",
)


def describe_removed_preset(name: str) -> str:
    return (
        f"the preset {name} was removed: write `preset: {DEFAULT_PRESET}`, which moves more kinds of pods, so start "
        "with `enforce: []` and read `bayplan status`; or keep the old rules: in Bayplan 0.3.0, run `bayplan policy "
        "check FILE --effective` on the installed policy, and use its output as your policy (the chart's "
        "`policyText`); if `bayplan policy import` wrote the policy, import it again instead"
    )


def drop_removed_settings(document: YamlDocument) -> Iterator[PolicyProblem]:
    """Take the removed keys out of a policy. Yield a note for each harmless one, and give the others an error.

    `null` is harmless, because that is how Helm's users delete a key.
    """
    for key in (*REMOVED_SETTINGS, *_in_renamed_rules(document.data)):
        *above, name = at = tuple(key.path.split("."))
        section = value_at(document.data, tuple(above))
        if not isinstance(section, dict) or name not in section:
            continue
        if name == "swaps" and section[name] is True and not value_at(document.data, ("plan", "relief")):
            yield document.problem(at, _SWAPS_END)
        elif section[name] is None or any(_applies(case, document.data) for case in key.harmless):
            note = document.problem(at, "was removed, and changes nothing here: delete this line")
            yield replace(note, chosen=True)
        else:
            document.problems.append(document.problem(at, f"was removed: {key.remedy}"))
        del section[name]


def _in_renamed_rules(settings: object) -> Iterator[RemovedKey]:
    """Yield the key `swaps` for each rule that has the type expectedOverload under another name."""
    rules = value_at(settings, ("rules",))
    key = next(key for key in REMOVED_SETTINGS if key.path == _SWAPS)
    for name in rules if isinstance(rules, dict) else ():
        if value_at(rules, (name, "type")) == "expectedOverload":
            path = f"rules.{name}.swaps"
            yield replace(key, path=path, harmless=({path: (True,)}, *key.harmless[1:]))


def _applies(case: _Case, settings: object) -> bool:
    return all(_is_among(value_at(settings, tuple(path.split("."))), allowed) for path, allowed in case.items())


def _is_among(value: object, allowed: tuple[object, ...]) -> bool:
    if WRITTEN in allowed:
        return value is not None
    return (sorted(value, key=str) if isinstance(value, list) else value) in allowed
