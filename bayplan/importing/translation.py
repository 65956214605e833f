"""Assembles an observing Bayplan policy from a DeschedulerPolicy.

What cannot be understood is left out together with the rules that it might restrict, so that an imported policy never
evicts a pod because of a mistyped protection.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from bayplan.importing import scopes
from bayplan.importing.evictor import Evictor, read_evictor
from bayplan.importing.finding import FoundPolicy
from bayplan.importing.packing import read_packing
from bayplan.importing.plugins import PACKING, PLUGINS, Rules, validate
from bayplan.importing.profiles import Profile, read_profiles
from bayplan.importing.running import note_running, settings_in_flags
from bayplan.importing.schedule import ASSUMED_INTERVAL, Schedule, read_schedule
from bayplan.importing.settings import CannotImportError, Note, Outcome, Raw, Settings
from policies.model.eviction import DEFAULT_LIMITS, Eviction
from policies.model.fields import duration_text
from policies.model.loading import load
from policies.model.policy import DEFAULT_SCHEDULER
from policies.model.presets import DEFAULT_PRESET
from policies.model.rules.catalog import RULE_TYPES
from policies.values.pods import MOVE_FOR_LOAD

_LIMITS: Final = {
    "maxNoOfPodsToEvictPerNamespace": "namespace",
    "maxNoOfPodsToEvictPerNode": "node",
    "maxNoOfPodsToEvictTotal": "cluster",
}
_LOAD_RULE: Final = "buoyancy"
_ALWAYS: Final = (
    ("single replicas", "a workload's last Ready replica stays"),
    ("Jobs, new pods", "running pods of Jobs stay, and so do pods that became Ready less than 5m ago"),
    ("kube-system, monitoring", "their pods stay, as they are in eviction.protectedNamespaces"),
    ("annotation evict", 'only "true" counts, and it lifts only local-storage, claims and ready-floor'),
)


@dataclass(frozen=True, slots=True, kw_only=True)
class Translation:
    """The settings of a Bayplan policy, and what became of each setting of the original."""

    policy: Raw
    notes: tuple[Note, ...]


def translate(found: FoundPolicy, *, interval: float | None = None) -> Translation:
    """Translate a policy. `interval` is the time between its runs, and overrides what the file says.

    Raises:
        CannotImportError: a setting outside the plugins' arguments is invalid.
    """
    notes: list[Note] = []
    running = Settings(found.running, "", notes)
    flags = running.section("cmdOptions")
    policy = Settings(settings_in_flags(flags, found.policy) | found.policy, "", notes)
    schedule = read_schedule(running, flags)
    window = duration_text(interval or (schedule.interval if schedule else ASSUMED_INTERVAL))
    profiles = read_profiles(policy)
    rules, evictors = _rules(profiles, schedule, window=window)
    packing = read_packing(profiles, rules, schedule, [*_given_limits(policy, window).values()])
    source = rules.get(_LOAD_RULE, {}).pop("source", None)
    result: Raw = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Policy", "signals": _signals(policy, source)}
    result["scope"] = {"schedulerNames": [DEFAULT_SCHEDULER]} | _nodes(policy) | _shared_selector(rules)
    result["rules"] = {
        name: {key: setting for key, setting in rule.items() if setting != {}} for name, rule in rules.items()
    }
    result["eviction"] = {"minReadyReplicas": 1}  # without surges, as the original never runs a second copy
    if any(RULE_TYPES[rule.get("type", name)].must_last for name, rule in rules.items()):
        result["eviction"]["misplacedFor"] = "0s"  # the original acts at first sight, and may run only once a day
    result["eviction"] |= _limits(
        policy, window, is_assumed=not interval and not schedule, taken=packing.taken if packing else {}
    )
    result["eviction"] |= _protections([*evictors, packing.evictor] if packing else evictors, policy)
    if packing:
        result["scope"] |= packing.scope
        result["eviction"] |= packing.eviction
        result["plan"] = packing.plan
    _note_restraints(policy, for_load=source is not None, packs=packing is not None)
    _note_the_rest(policy)
    note_running(running, flags)
    return Translation(policy=result, notes=tuple(dict.fromkeys(notes)))


def _rules(profiles: list[Profile], schedule: Schedule | None, *, window: str) -> tuple[Rules, list[Evictor]]:
    """Return the rules of all profiles, and the evictors of those that have any."""
    translated = [
        translation for profile in profiles if (translation := _translate_profile(profile, schedule, window=window))
    ]
    evictors = [evictor for evictor, _ in translated]
    rules: Rules = {}
    for _, own in translated:
        for name, rule in own.items():
            if name not in rules:
                rules[name] = rule
            elif name == _LOAD_RULE:
                profiles[0].evictor.notes.append(Note(Outcome.NOT_HERE, "metricsUtilization", "only the first counts"))
            else:
                free = next(key for number in range(2, len(rules) + 3) if (key := f"{name}-{number}") not in rules)
                rules[free] = {"type": name} | rule
    return rules, evictors


def _translate_profile(profile: Profile, schedule: Schedule | None, *, window: str) -> tuple[Evictor, Rules] | None:
    notes = profile.evictor.notes
    rules: Rules = {}
    mark = len(notes)
    try:
        evictor = read_evictor(profile.evictor)
    except CannotImportError as error:
        del notes[mark:]
        for args in profile.plugins.values():
            args.note(Outcome.NEVER_RAN, "", f"left out, because {error}")
        return None
    for name, args in profile.plugins.items():
        if name == PACKING:
            continue
        plugin = PLUGINS[name]
        mark = len(notes)
        try:
            own = {key: _completed(key, rule, evictor, schedule, window) for key, rule in plugin.rules(args).items()}
        except CannotImportError as error:
            del notes[mark:]
            args.note(Outcome.NEVER_RAN, "", f"left out, because {error}")
            continue
        outcome = Outcome.OTHERWISE if plugin.difference else Outcome.SAME
        text = "; ".join(filter(None, (", ".join(f"rules.{key}" for key in own), plugin.difference)))
        notes.insert(mark, Note(outcome, args.name(), text))
        rules |= own
    return (evictor, rules) if rules else None


def _completed(name: str, rule: Raw, evictor: Evictor, schedule: Schedule | None, window: str) -> Raw:
    """Return a rule with its profile's scope and schedule, or raise `CannotImportError` if it is invalid."""
    rule = rule | {"scope": scopes.both(evictor.scope, rule["scope"])}
    if "limits" in rule:
        rule["limits"] = [limit | {"window": window} for limit in rule["limits"]]
    if schedule and schedule.windows:
        rule["windows"] = list(schedule.windows)
    settings = {key: value for key, value in rule.items() if key != "source"}
    validate(RULE_TYPES[rule.get("type", name)], settings)
    return rule


def _shared_selector(rules: Rules) -> Raw:
    """Move a `podSelector` that all of several rules have to the policy's scope."""
    selectors = [rule["scope"].get("podSelector") for rule in rules.values()]
    if not selectors[1:] or selectors[0] is None or any(selector != selectors[0] for selector in selectors):
        return {}
    for rule in rules.values():
        del rule["scope"]["podSelector"]
    return {"podSelector": selectors[0]}


def _signals(policy: Settings, source: str | None) -> Raw:
    signals: Raw = {"source": source or "none"}
    used = "the policy's signals" if source else "no enabled plugin asks for metrics"
    for provider in policy.sections("metricsProviders"):
        provider.note(Outcome.OTHERWISE if source else Outcome.NEVER_RAN, "", used)
        prometheus = provider.section("prometheus")
        if source == "prometheus" and (url := prometheus.get("url", str)):
            prometheus.note(Outcome.SAME, "url", "signals.prometheus.url")
            signals["prometheus"] = {"url": url}
            if prometheus.get("authToken", dict):
                text = "mount the Secret, and name its file in signals.prometheus.bearerTokenFile"
                prometheus.note(Outcome.OTHERWISE, "authToken", text)
        elif prometheus.values:
            prometheus.note(Outcome.NEVER_RAN, "", "no enabled plugin asks this Prometheus")
        provider.skip("source")
        prometheus.skip("url", "authToken")
        provider.note_unknown()
        prometheus.note_unknown()
    collector = policy.section("metricsCollector")
    if collector.get("enabled", bool):
        policy.note(Outcome.OTHERWISE if source else Outcome.NEVER_RAN, "metricsCollector", used)
    collector.note_unknown()
    return signals | {"resources": _shipped_resources(source)} if source else signals


def _shipped_resources(source: str) -> Raw:
    """Return what the shipped preset measures from a source. Naming the preset would add its rules and plans."""
    signals = load(f"preset: {DEFAULT_PRESET}\nsignals: {{source: {source}}}", file=DEFAULT_PRESET).policy.signals
    return {
        name: resource.model_dump(mode="json", by_alias=True, exclude_defaults=True)
        for name, resource in signals.resources.items()
    }


def _nodes(policy: Settings) -> Raw:
    others = [*scopes.other_nodes(policy.get("nodeSelector", str) or "")]
    if others:
        policy.note(Outcome.SAME, "nodeSelector", "scope.excludeNodes has the other nodes")
    return {"excludeNodes": others} if others else {}


def _given_limits(policy: Settings, window: str) -> dict[str, Raw]:
    """Return the original's limits for a run as limits for a window, by the name of their setting."""
    given = {key: most for key in _LIMITS if (most := policy.get(key, int)) is not None}
    return {key: {"scope": _LIMITS[key], "max": most, "window": window} for key, most in given.items()}


def _limits(policy: Settings, window: str, *, is_assumed: bool, taken: Mapping[str, int]) -> Raw:
    limits: dict[str, Raw] = {limit.scope: limit.model_dump(mode="json", exclude_none=True) for limit in DEFAULT_LIMITS}
    given = _given_limits(policy, window)
    for key, limit in given.items():
        assumed = "; pass --interval if it ran at another interval" if is_assumed else ""
        limit["max"] -= (shared := taken.get(limit["scope"], 0))
        more = f", and plan.consolidation.limits {shared}," if shared else ""
        policy.note(Outcome.OTHERWISE, key, f"eviction.limits allows {limit['max']}{more} in any {window}{assumed}")
        limits[_LIMITS[key]] = limit
    kept = (limit for scope, limit in limits.items() if scope not in {_LIMITS[key] for key in given})
    text = ", ".join(f"{limit['max']} per {limit['scope']} in {limit['window']}" for limit in kept)
    policy.note(Outcome.OTHERWISE, "no limit", f"eviction.limits allows {text}")
    per_node = given.get("maxNoOfPodsToEvictPerNode", {}).get("max")
    return ({"limits": [*limits.values()]} if given else {}) | ({"victimsPerNode": per_node} if per_node else {})


def _protections(evictors: list[Evictor], policy: Settings) -> Raw:
    """Return the settings that hold for the whole policy. Where profiles differ, the stricter one wins."""
    found: Raw = {}
    if evictors and all(evictor.evicts_local_storage for evictor in evictors):
        found |= {"discardEmptyDirs": {"all": True}, "evictPodsWithHostPaths": True}
    if any(evictor.protects_claims for evictor in evictors):
        found["evictPodsWithClaims"] = False
    elif classes := sorted({name for evictor in evictors for name in evictor.protected_classes}):
        found["protectedStorageClasses"] = classes
    storage_settings = {
        (evictor.evicts_local_storage, evictor.protects_claims, evictor.protected_classes) for evictor in evictors
    }
    if len(storage_settings) > 1:
        policy.note(Outcome.NOT_HERE, "storage by profile", "the volumes that one profile protects, all rules protect")
    is_mandatory = any(evictor.is_preference_mandatory for evictor in evictors)
    text = "it protects a pod from every rule" if is_mandatory else "it protects no pod; it raises the cost of a move"
    policy.note(Outcome.SAME if is_mandatory else Outcome.OTHERWISE, "annotation prefer-no-eviction", text)
    annotations = {"evictLiftsRails": True, "noEvictionPolicy": "Mandatory" if is_mandatory else "Preferred"}
    return found | {"deschedulerAnnotations": annotations}


def _note_restraints(policy: Settings, *, for_load: bool, packs: bool) -> None:
    """Report the defaults that hold back only moves for load and consolidation."""
    if for_load or packs:
        text = f'their pods move for load or consolidation only with the annotation {MOVE_FOR_LOAD}: "true"'
        policy.note(Outcome.OTHERWISE, "StatefulSets", text)
    if for_load:
        text = f"rules.{_LOAD_RULE} pauses after {Eviction().rest_after} in a row (eviction.restAfter)"
        policy.note(Outcome.OTHERWISE, "moves that do not help", text)


def _note_the_rest(policy: Settings) -> None:
    for setting, text in _ALWAYS:
        policy.note(Outcome.OTHERWISE, setting, text)
    if policy.get("gracePeriodSeconds", int) is not None:
        policy.note(Outcome.NOT_HERE, "gracePeriodSeconds", "every pod gets its own grace period")
    if policy.get("evictionFailureEventNotification", bool):
        policy.note(Outcome.SAME, "evictionFailureEventNotification", "a refused eviction always gets an event")
    policy.skip("metadata")
    policy.note_unknown()
