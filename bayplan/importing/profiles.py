"""Reads which plugins a DeschedulerPolicy runs, with their arguments. v1alpha1's strategies become profiles."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Final

from bayplan.importing.plugins import PLUGINS
from bayplan.importing.settings import CannotImportError, Outcome, Raw, Settings
from policies.model.fields import shown

EVICTOR: Final = "DefaultEvictor"
_V1 = "descheduler/v1alpha1"
_V2 = "descheduler/v1alpha2"
_POINTS: Final = ("deschedule", "balance", "filter", "preevictionfilter")
_UNUSED_POINTS: Final = ("presort", "sort")
_V1_SWITCHES: Final = (
    "evictDaemonSetPods",
    "evictFailedBarePods",
    "evictLocalStoragePods",
    "evictSystemCriticalPods",
    "ignorePodsWithoutPDB",
    "ignorePvcPods",
)
# The key of `params` under which each strategy's own arguments are nested.
_V1_NESTED: Final[Mapping[str, str]] = {
    "HighNodeUtilization": "nodeResourceUtilizationThresholds",
    "LowNodeUtilization": "nodeResourceUtilizationThresholds",
    "PodLifeTime": "podLifeTime",
    "RemoveDuplicates": "removeDuplicates",
    "RemoveFailedPods": "failedPods",
    "RemovePodsHavingTooManyRestarts": "podsHavingTooManyRestarts",
}
_V1_DIRECT: Final[Mapping[str, tuple[str, ...]]] = {
    "PodLifeTime": ("maxPodLifeTimeSeconds",),
    "RemovePodsViolatingNodeAffinity": ("nodeAffinityType",),
    "RemovePodsViolatingNodeTaints": ("excludedTaints", "includedTaints", "includePreferNoSchedule"),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Profile:
    """The arguments of a profile's DefaultEvictor, and those of each enabled plugin by its name."""

    name: str
    evictor: Settings
    plugins: Mapping[str, Settings]


def read_profiles(policy: Settings) -> list[Profile]:
    """Return the profiles that enable a plugin, and report what is configured but never ran.

    Raises:
        CannotImportError: the policy has an unknown version, or a value of the wrong type.
    """
    policy.get("kind", str)
    version = policy.get("apiVersion", str) or (_V2 if "profiles" in policy.values else _V1)
    if version not in {_V1, _V2}:
        raise CannotImportError(f"apiVersion: expected {_V2} or {_V1}, got {shown(version)}")
    if version == _V1:
        strategies = list(_strategies(policy))
        if not strategies:
            for key in filter(policy.values.get, _V1_SWITCHES):
                policy.note(Outcome.NEVER_RAN, key, "no strategy is enabled")
        return strategies
    for name in policy.section("strategies").values:
        policy.note(Outcome.NEVER_RAN, f"strategies.{name}", "v1alpha2 ignores strategies")
    listed = policy.sections("profiles")
    profiles = (_profile(section, is_alone=len(listed) == 1) for section in listed)
    return [profile for profile in profiles if profile.plugins]


def _profile(profile: Settings, *, is_alone: bool) -> Profile:
    name = profile.get("name", str) or profile.label
    prefix = "" if is_alone else f"{name}: "
    configured: dict[str, Settings] = {}
    for entry in profile.sections("pluginConfig"):
        plugin = entry.get("name", str) or entry.label
        args = Settings(entry.get("args", dict) or {}, prefix + plugin, profile.notes)
        if configured.setdefault(plugin, args) is not args:
            args.note(Outcome.NEVER_RAN, "", "a second entry in pluginConfig; only the first counts")
        entry.label = args.label
        entry.note_unknown()
    evictor = configured.pop(EVICTOR, Settings({}, prefix + EVICTOR, profile.notes))
    enabled = _enabled(profile.section("plugins"))
    profile.note_unknown()
    for plugin, args in configured.items():
        if plugin not in enabled:
            args.note(Outcome.NEVER_RAN, "", "configured, but not enabled under plugins")
    faults = [*_faults(enabled, configured, Settings({}, "", profile.notes), prefix=prefix)]
    if faults:
        profile.label = f"profile {name}"
        text = f"it cannot be built, because {' and '.join(faults)}; its other plugins are imported as they were meant"
        profile.note(Outcome.NEVER_RAN, "", text)
    plugins = {plugin: configured[plugin] for plugin in enabled if plugin in configured and plugin in PLUGINS}
    if evictor.values and not plugins:
        evictor.note(Outcome.NEVER_RAN, "", "its profile runs no plugin that is known here")
    return Profile(name=name, evictor=evictor, plugins=plugins)


def _enabled(plugins: Settings) -> dict[str, str]:
    """Return the extension point of each enabled plugin."""
    found: dict[str, str] = {}
    for point in (*_POINTS, *_UNUSED_POINTS):
        lists = plugins.section(point)
        names = [name for name in lists.words("enabled") if name != EVICTOR]
        if point in _POINTS:
            found = found | dict.fromkeys(names, point)
        elif names:
            lists.note(Outcome.NEVER_RAN, "enabled", "this extension point has no effect")
        if disabled := lists.words("disabled"):
            lists.note(Outcome.NEVER_RAN, "disabled", f"it has no effect on {', '.join(disabled)}; only enabled counts")
        lists.note_unknown()
    plugins.note_unknown()
    return found


def _faults(
    enabled: Mapping[str, str], configured: Mapping[str, Settings], top: Settings, *, prefix: str
) -> Iterator[str]:
    """Yield why the descheduler cannot build a profile, and report the plugins that are left out."""
    for name, point in enabled.items():
        if name not in PLUGINS:
            top.note(
                Outcome.NOT_HERE, prefix + name, "not a plugin of kubernetes-sigs/descheduler; a fork's, or mistyped"
            )
        elif name not in configured:
            top.note(Outcome.NEVER_RAN, prefix + name, "enabled, but it has no entry in pluginConfig")
            yield f"{name} has no entry in pluginConfig"
        elif point != PLUGINS[name].point:
            yield f"{name} is enabled under {point} instead of {PLUGINS[name].point}"


def _strategies(policy: Settings) -> Iterator[Profile]:
    switches = {key: policy.get(key, bool) for key in _V1_SWITCHES}
    strategies = policy.section("strategies")
    strategies.label = ""
    for name in map(str, strategies.values):
        strategy = strategies.section(name)
        if not strategy.get("enabled", bool):
            strategy.note(Outcome.NEVER_RAN, "", "it lacks enabled: true")
            continue
        if name not in PLUGINS:
            strategy.note(Outcome.NOT_HERE, "", "not a strategy of kubernetes-sigs/descheduler; a fork's, or mistyped")
            continue
        if strategy.get("weight", int):
            strategy.note(Outcome.NEVER_RAN, "weight", "it has no effect")
        params = strategy.section("params")
        evictor = _v1_evictor(params, switches)
        args = _v1_args(name, params)
        strategy.note_unknown()
        params.note_unknown()
        yield Profile(name=name, evictor=evictor, plugins={name: args})


def _v1_evictor(params: Settings, switches: Raw) -> Settings:
    priority = {"value": params.get("thresholdPriority", int), "name": params.get("thresholdPriorityClassName", str)}
    own = {"nodeFit": params.get("nodeFit", bool), "labelSelector": params.get("labelSelector", dict)}
    written_as = {key: params.name(key) for key in own if own[key]}
    written_as["priorityThreshold"] = params.name(
        "thresholdPriorityClassName" if priority["name"] else "thresholdPriority"
    )
    return Settings(switches | own | {"priorityThreshold": priority}, "", params.notes, written_as)


def _v1_args(name: str, params: Settings) -> Settings:
    args = {key: params.values[key] for key in _V1_DIRECT.get(name, ()) if key in params.values}
    params.skip(*args)
    written_as = {}
    if name in _V1_NESTED:
        nested = params.get(_V1_NESTED[name], dict) or {}
        for key in args.keys() & nested.keys():
            params.note(Outcome.NEVER_RAN, key, f"the one under {_V1_NESTED[name]} counts")
        args |= nested
    if "podStatusPhases" in args:
        phases = args.pop("podStatusPhases")
        if args.get("states"):
            params.note(Outcome.NEVER_RAN, "podLifeTime.podStatusPhases", "states takes its place")
        else:
            args["states"] = phases
            written_as["states"] = "podStatusPhases"
    if name == "RemovePodsViolatingTopologySpreadConstraint" and params.get("includeSoftConstraints", bool):
        args["constraints"] = ["DoNotSchedule", "ScheduleAnyway"]
        written_as["constraints"] = "includeSoftConstraints"
    key = "evictableNamespaces" if name.endswith("NodeUtilization") else "namespaces"
    namespaces = params.get("namespaces", dict)
    misplaced = f"{_V1_NESTED.get(name)}.{key}"
    if args.get(key) and not namespaces:
        params.note(
            Outcome.NEVER_RAN, misplaced, "v1alpha1 reads only params.namespaces; it is imported as it was meant"
        )
    else:
        args |= {misplaced: args[key]} if args.get(key) else {}  # as an unknown key, it keeps the strategy out
        args[key] = namespaces
        written_as[key] = "namespaces"
    return Settings(args, name, params.notes, written_as)
