"""Translates HighNodeUtilization into `plan.consolidation`.

Consolidation has no scope or windows of its own. If the plugin's restrictions cannot be expressed without changing the
other rules, it is left out, so that it never evicts a pod that the plugin had to leave alone.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from bayplan.importing import scopes
from bayplan.importing.evictor import Evictor, read_evictor
from bayplan.importing.plugins import PACKING, Rules, percentages, validate
from bayplan.importing.profiles import Profile
from bayplan.importing.schedule import Schedule
from bayplan.importing.settings import CannotImportError, Outcome, Raw, Settings
from policies.model.eviction import Eviction
from policies.model.fields import FROM_TEXT
from policies.model.plan import ConsolidationSettings, PlanEviction

_DIFFERENCE: Final = (
    "plan.consolidation; it empties a node whole or not at all, places the pods itself, and keeps 10% of the rest free"
)
_EVICTOR_SETTINGS: Final = {
    "namespaceSelector": "namespaceLabelSelector",
    "priorityBelow": "priorityThreshold",
    "minReplicas": "minReplicas",
    "onlyWithPdb": "protection for pods without a PodDisruptionBudget",
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Packing:
    """What HighNodeUtilization adds to the policy's sections of the same names, and its profile's evictor.

    Consolidation's moves do not count against `eviction.limits`. `taken` has, by scope, its part of each of the
    original's limits, which the other rules must do without.
    """

    plan: Raw
    scope: Raw
    eviction: Raw
    evictor: Evictor
    taken: Mapping[str, int]


def read_packing(profiles: list[Profile], rules: Rules, schedule: Schedule | None, limits: list[Raw]) -> Packing | None:
    """Translate the first HighNodeUtilization that can be, and report on each.

    `rules` are those of the other plugins, and `limits` those that the original sets for all evictions.
    """
    found = None
    for profile in profiles:
        if PACKING not in profile.plugins:
            continue
        args = profile.plugins[PACKING]
        mark = len(args.notes)
        try:
            packing, obstacle = _translate(args, read_evictor(profile.evictor), rules, limits)
        except CannotImportError as error:
            del args.notes[mark:]
            args.note(Outcome.NEVER_RAN, "", f"left out, because {error}")
            continue
        if schedule and schedule.windows:
            obstacle = "consolidation cannot be kept to the schedule's hours and days"
        if obstacle := "an earlier profile has it too" if found else obstacle:
            del args.notes[mark:]
            args.note(Outcome.NOT_HERE, "", f"left out, because {obstacle}")
        else:
            args.note(Outcome.OTHERWISE, "", _DIFFERENCE)
            found = packing
    return found


def _translate(args: Settings, evictor: Evictor, rules: Rules, limits: list[Raw]) -> tuple[Packing, str | None]:
    """Return the translation, and why it must not be used, if so."""
    by_scope = {
        limit.scope: limit.model_dump(mode="json", exclude_none=True) for limit in ConsolidationSettings().limits
    }
    settings: Raw = {"mode": "observe", "requestedBelow": percentages(args, "thresholds")}
    own = {limit["scope"]: limit | {"max": limit["max"] // 2 if rules else limit["max"]} for limit in limits}
    if own:
        settings["limits"] = [*(by_scope | own).values()]
    validate(ConsolidationSettings, settings)
    args.note(Outcome.SAME, "thresholds", "plan.consolidation.requestedBelow")
    namespaces = scopes.lists(Settings(args.values, "", []), "evictableNamespaces", to="lists").get("lists", {})
    if "include" in namespaces:
        raise CannotImportError(f"{args.name('evictableNamespaces')}: expected only exclude, got include")
    protected = Eviction().protected_namespaces
    excluded = [name for name in namespaces.get("exclude", ()) if name not in protected]
    if namespaces:
        args.note(Outcome.SAME, "evictableNamespaces", "eviction.protectedNamespaces")
    obstacle = _unsupported(args, evictor) or _conflict(rules, excluded, evictor.scope.get("podSelector"))
    if not all(limit["max"] for limit in own.values()):
        obstacle = obstacle or "a maxNoOfPodsToEvict setting is too low to leave it any evictions"
    args.skip("apiVersion", "kind", "evictableNamespaces")
    args.refuse_unknown()
    plan: Raw = {"consolidation": settings}
    if age := evictor.scope.get("minPodAge"):
        given = PlanEviction.model_validate({"minPodAge": age}, context=FROM_TEXT)
        plan |= {"eviction": {"minPodAge": age}} if given.min_pod_age > PlanEviction().min_pod_age else {}
    scope = {key: value for key, value in evictor.scope.items() if key == "podSelector"}
    eviction = {"protectedNamespaces": [*protected, *excluded]} if excluded else {}
    taken = {name: limit["max"] for name, limit in own.items()} if rules else {}
    return Packing(plan=plan, scope=scope, eviction=eviction, evictor=evictor, taken=taken), obstacle


def _unsupported(args: Settings, evictor: Evictor) -> str | None:
    own = {"numberOfNodes": args.get("numberOfNodes", int), "evictionModes": args.words("evictionModes")}
    scope = evictor.scope | ({"minReplicas": None} if evictor.scope.get("minReplicas") == 1 else {})
    names = [key for key, value in own.items() if value]
    names += [name for key, name in _EVICTOR_SETTINGS.items() if scope.get(key) is not None]
    return f"plan.consolidation has no {' or '.join(names)}, and would evict more" if names else None


def _conflict(rules: Rules, excluded: list[str], selector: Raw | None) -> str | None:
    """Return why consolidation cannot stand beside the other rules, or None."""
    for name, rule in rules.items():
        if rule.get("type", name) == "lowNodeUtilization":
            return "LowNodeUtilization evens out the same nodes; give it and plan.consolidation a nodeSelector each"
        if not {*excluded} <= {*rule["scope"].get("namespaces", {}).get("exclude", ())}:
            return f"its evictableNamespaces would have to apply to rules.{name} too (eviction.protectedNamespaces)"
        if selector and rule["scope"].get("podSelector") != selector:
            return f"its labelSelector would have to apply to rules.{name} too (scope.podSelector)"
    return None
