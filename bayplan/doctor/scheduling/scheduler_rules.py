"""Compares the scheduling constraints in kube-scheduler's profiles with `scheduler.profiles` in the policy."""

import json
from collections.abc import Iterator, Mapping
from typing import Any, Final

from pydantic import ValidationError

from bayplan.findings import CannotCheckError, Finding, error, warning
from bayplan.helm import write_value
from bayplan.installation.reader import InstallationReader
from bayplan.installation.scheduler_config import ProfileEntry, configurations
from policies.model.scheduler_profiles import SchedulerProfile

_REQUIRED: Final = "requiredDuringSchedulingIgnoredDuringExecution"


def check_profiles(installation: InstallationReader) -> Iterator[Finding]:
    """Report scheduling constraints that differ between kube-scheduler's profiles and the policy."""
    stated = {profile.scheduler_name: profile for profile in installation.policy.scheduler.profiles}
    found = {
        entry.scheduler_name: (_hard_rules(entry, configuration.origin), configuration.origin)
        for configuration in configurations(installation)
        for entry in configuration.profiles
        if entry.scheduler_name in stated or entry.scheduler_name in installation.policy.scope.scheduler_names
    }
    fix = _fix([profile for profile, _ in found.values() if _rules(profile)])
    for name, (profile, origin) in found.items():
        actual = _rules(profile)
        known = _rules(stated[name]) if name in stated else {}
        if unknown := [field for field in actual if actual[field] != known.get(field)]:
            how = "defines differently" if known.keys() >= set(unknown) else "does not define"
            yield error(
                f"the profile {name} in {origin} has {' and '.join(unknown)} that the policy {how}: "
                "an evicted pod may come back to its node or stay Pending",
                fix,
            )
        elif needless := [field for field in known if field not in actual]:
            yield warning(
                f"the policy defines {' and '.join(needless)} that the profile {name} in {origin} does not have: "
                "valid destination nodes are rejected",
                fix,
            )
    if absent := sorted(stated.keys() - found.keys()):
        yield warning(f"scheduler.profiles has {', '.join(absent)}, but kube-scheduler has no such profile", fix)


def _hard_rules(entry: ProfileEntry, origin: str) -> SchedulerProfile:
    """Convert a kube-scheduler profile to the equivalent entry of the policy's `scheduler.profiles`.

    Raises:
        CannotCheckError: a plugin's arguments are malformed.
    """
    try:
        constraints = _arguments(entry, "PodTopologySpread").get("defaultConstraints") or ()
        required = (_arguments(entry, "NodeAffinity").get("addedAffinity") or {}).get(_REQUIRED)
        # kube-scheduler accepts matchLabelKeys here, but then replaces the selector that they narrow.
        hard = [
            {field: value for field, value in constraint.items() if value is not None and field != "matchLabelKeys"}
            for constraint in constraints
            if constraint.get("whenUnsatisfiable") != "ScheduleAnyway"
        ]
        affinity = {_REQUIRED: required} if required else {}
        fields = {"schedulerName": entry.scheduler_name, "defaultConstraints": hard, "addedAffinity": affinity}
        return SchedulerProfile.model_validate(fields)
    except ValidationError as problem:
        why = "; ".join(f"{'.'.join(map(str, detail['loc']))}: {detail['msg']}" for detail in problem.errors())
    except AttributeError, TypeError:
        why = "expected the fields that kube-scheduler documents"
    raise CannotCheckError(
        f"the pluginConfig of {entry.scheduler_name} in {origin} cannot be read: {why}",
        "correct it, or check scheduler.profiles in the policy by hand",
    )


def _arguments(entry: ProfileEntry, plugin: str) -> Mapping[str, Any]:
    """Return a plugin's arguments, or no arguments if the profile disables the plugin's filter."""
    for point in ("filter", "multiPoint"):
        plugins = entry.plugins.get(point) or {}
        if any(enabled.get("name") == plugin for enabled in plugins.get("enabled") or ()):
            break
        if any(disabled.get("name") in {plugin, "*"} for disabled in plugins.get("disabled") or ()):
            return {}
    return next((config.get("args") or {} for config in entry.plugin_config if config.get("name") == plugin), {})


def _rules(profile: SchedulerProfile) -> dict[str, frozenset[object]]:
    """Return a profile's rules by field, in a form that ignores their order."""
    rules = {"defaultConstraints": profile.hard_constraints, "addedAffinity": profile.node_terms or ()}
    return {field: frozenset(parts) for field, parts in rules.items() if parts}


def _fix(profiles: list[SchedulerProfile]) -> str:
    plain = [profile.model_dump(mode="json", by_alias=True, exclude_defaults=True) for profile in profiles]
    return write_value("policy.scheduler.profiles", json.dumps(plain))
