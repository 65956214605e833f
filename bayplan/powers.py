"""Says what a policy lets act, where, and with which permissions. It reads nothing but the policy."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from policies.model.fields import EVERYWHERE
from policies.model.policy import Policy
from policies.model.rules.load import SOFT_SLO
from policies.model.rules.objectives import ObjectivesRule
from policies.rules.registry import Rule, rules_for
from policies.values.enrolment import SECOND_SCHEDULER
from policies.values.evictions import Action

_NOWHERE: Final = "nowhere"
_OFF: Final = "off"
_ANY_POD: Final = "pods of any scheduler"
_RESTRICTED: Final = {
    True: "these rights can only undo Bayplan's own changes",
    False: "not to undoing, although the policy only observes: see docs/operate/security.md",
    None: "not checked; as the chart installs them, these rights can only undo Bayplan's own changes while it observes",
}


@dataclass(frozen=True, slots=True)
class Right:
    """A permission to change pods or nodes: in words, and as RBAC names it.

    It is the descheduler's, or with `for_gates` the steering webhook's. `own_namespace` confines it to Bayplan's.
    """

    words: str
    verb: str
    resource: str
    for_gates: bool = False
    own_namespace: bool = False

    @property
    def namespaced(self) -> bool:
        """Whether it can be granted in single namespaces of the scope."""
        return self.resource != "nodes" and not (self.for_gates or self.own_namespace)

    def as_json(self, namespaces: Sequence[str]) -> dict[str, Any]:
        """Return the permission in some namespaces, or cluster-wide if there are none."""
        where = [*namespaces] if self.namespaced else []
        purpose = {"forGates": True} if self.for_gates else {}
        purpose |= {"ownNamespace": True} if self.own_namespace else {}
        return {"right": self.words, "verb": self.verb, "resource": self.resource, "namespaces": where, **purpose}


_EVICT: Final = Right("evict pods", "create", "pods/eviction")
_DETACH: Final = Right("patch pods", "patch", "pods")
_UNSTRAND: Final = Right("delete pods", "delete", "pods")
_NOMINATE: Final = Right("patch pods/status", "patch", "pods/status")
_CLOSE: Final = Right("patch nodes", "patch", "nodes")
_KEEP: Final = Right("create keeper Jobs", "create", "jobs.batch", own_namespace=True)
_FOR_GATES: Final = (replace(_DETACH, for_gates=True), replace(_NOMINATE, for_gates=True))
RIGHTS: Final = (_EVICT, _DETACH, _UNSTRAND, _NOMINATE, _CLOSE, _KEEP, *_FOR_GATES)


def powers_of(policy: Policy) -> dict[str, Any]:
    """Return the policy's namespaces, each way of acting with its mode, and the rights that these need, as JSON."""
    namespaces = policy.scope.namespaces
    return {
        "namespaces": {
            "include": [*namespaces.include],
            "exclude": [*namespaces.exclude],
            "protected": [*policy.eviction.protected_namespaces],
        },
        "lists": lists_of(policy),
        "paused": policy.eviction.paused,
        "powers": [*_powers(policy)],
        "rightsNeeded": [right.as_json(_needed_in(right, policy)) for right in _needed(policy)],
    }


def lists_of(policy: Policy) -> dict[str, list[str]]:
    """Return the namespaces in which a policy moves pods, and the further ones in which it holds drains."""
    drains = policy.drains.enforce if policy.drains.enabled else ()
    return {"enforce": [*policy.enforce], "drains": [*drains]}


def _in_words(namespaces: Iterable[str]) -> str:
    listed = ", ".join(namespaces).replace(f"{EVERYWHERE}, ", f"{EVERYWHERE}, and in ")
    return listed.replace(EVERYWHERE, "every namespace in scope that is not protected")


def describe_lists(lists: Mapping[str, Any]) -> str:
    """Say where Bayplan acts by `lists_of`, and what it observes."""
    moves, drains = (_in_words(lists[key]) for key in ("enforce", "drains"))
    if not (moves or drains):
        return f"{_NOWHERE} (enforce is empty); all namespaces in scope are observed"
    where = "; ".join(filter(None, (moves and f"in {moves}", drains and f"for drains alone in {drains}")))
    return where if EVERYWHERE in lists["enforce"] else f"{where}; all else in scope is observed"


def eviction_namespaces(policy: Policy) -> tuple[str, ...]:
    """Return where the descheduler needs the right to evict, for moves or drains. "" stands for the whole cluster."""
    listed = [name for names in lists_of(policy).values() for name in names]
    named = [name for name in listed if name != EVERYWHERE]
    if EVERYWHERE in listed:
        if not (included := policy.scope.namespaces.include):
            return ("",)
        named += (name for name in included if policy.acts_in(name) or policy.holds_drains_in(name))
    return tuple(dict.fromkeys(named))


def _needed_in(right: Right, policy: Policy) -> Sequence[str]:
    """Return where a right is needed, or nothing for everywhere. Those that also undo are needed in the whole scope."""
    if right is _EVICT:
        return [*filter(None, eviction_namespaces(policy))]
    included = policy.scope.namespaces.include
    listed = policy.enforce
    if right is _NOMINATE and listed and EVERYWHERE not in listed:
        return listed
    drained = (namespace for namespace in policy.drains.enforce if namespace != EVERYWHERE)
    return [*dict.fromkeys((*included, *drained))] if included and right is _DETACH else included


def _powers(policy: Policy) -> Iterator[dict[str, Any]]:
    mode = _mode(enforced=policy.moves_pods)
    plan = policy.plan
    placed = f"pods of {', '.join(policy.scope.scheduler_names)}"
    if policy.enrols:
        placed += " and of enrolled namespaces"
    rules = [rule for rule in rules_for(policy) if _has_signals(rule, policy)]
    for_load = {rule.name for rule in rules if rule.needs_signals}
    clean_ups = {rule.name for rule in rules if rule.action is not Action.MOVE}
    asked = {
        "trigger": plan.makes_room,
        "relief": plan.relief and policy.signals.resources,
        "violations": plan.violations,
        "keepRoom": plan.keep_room,
    }

    yield _power("moves for load", mode, for_load, placed)
    yield _power("repairs", mode, {rule.name for rule in rules} - for_load - clean_ups, _ANY_POD)
    yield _power("clean-ups", mode, clean_ups, _ANY_POD)
    yield _power(
        "surges",
        mode,
        ["eviction.surge"] if policy.eviction.surge.enabled else [],
        "two copies of a Deployment's pod run while it moves",
    )
    yield _power(
        "plans", _mode(enforced=policy.carries_out_plans), [f"plan.{key}" for key, on in asked.items() if on], placed
    )
    yield _power(
        "consolidation",
        _mode(enforced=policy.consolidates),
        ["plan.consolidation"] if plan.consolidation.enabled else [],
        f"closes nodes, and moves {placed}",
    )
    yield _at_admission(policy)
    yield _power(
        "drains",
        policy.mode,
        ["drains.enabled"] if policy.drains.enabled else [],
        "other callers' evictions wait while a second copy of the pod starts",
    )


def _at_admission(policy: Policy) -> dict[str, Any]:
    """Describe what is done to the new pods of listed namespaces."""
    if not policy.steers_by_webhook:
        detail = f"new pods of listed namespaces get {SECOND_SCHEDULER}"
        return _power("enrolment", "always", ["scope.enrolment"] if policy.enrols else [], detail)
    settings = ["steering.by"]
    detail = "a replacement gets a preferred node"
    if policy.steering.gates:
        settings.append("steering.gates")
        detail += ", and a gate that the webhook lifts by patching it"
    return _power("steering", _mode(enforced=policy.moves_pods), settings, detail)


def _has_signals(rule: Rule, policy: Policy) -> bool:
    """Return whether the policy measures what a rule goes by. The built-in rules are enabled even if it does not."""
    if rule.name == SOFT_SLO:
        return policy.has_objectives
    if isinstance(rule.settings, ObjectivesRule) and not policy.has_objectives:
        return False
    return not rule.needs_signals or bool(policy.signals.resources)


def _mode(*, enforced: bool) -> str:
    return "enforce" if enforced else "observe"


def _power(name: str, mode: str, by: Iterable[str], detail: str) -> dict[str, Any]:
    """Describe a way of acting. `by` has the rules or settings that ask for it; without any, it is off."""
    asking = sorted(by)
    return {"name": name, "mode": mode if asking else _OFF, "by": asking, "detail": detail if asking else ""}


def _needed(policy: Policy) -> list[Right]:
    needs = {
        _EVICT: bool(eviction_namespaces(policy)),
        _DETACH: policy.eviction.surge.enabled or policy.drains.enabled,  # also while observing, to give pods back
        _UNSTRAND: policy.enrols,
        _NOMINATE: policy.plan.nominate and policy.moves_pods,
        _CLOSE: policy.consolidates,
        _KEEP: policy.plan.keeper,
        **dict.fromkeys(_FOR_GATES, policy.steering.gates),
    }
    return [right for right, needed in needs.items() if needed]


def describe_powers(powers: Mapping[str, Any]) -> list[str]:
    """Return the lines for `powers_of`, to which a cluster may add `rightsGranted`, `onlyUndoing` and `enrolled`."""
    where = describe_lists(powers["lists"])
    head = f"Bayplan acts {where}" if where.startswith(_NOWHERE) else f"What may act, {where}"
    if powers["paused"]:
        head += " (evictions are paused)"
    lines = [head]
    if absent := powers.get("absent"):
        lines.append(f"  {'not found':<19}  listed, but there is no such namespace: {', '.join(absent)}")
    for power in powers["powers"]:
        if power["mode"] != _OFF:
            now = powers.get("enrolled") if power["name"] in {"enrolment", "steering"} else None
            enrolled = "" if now is None else f"; enrolled now: {', '.join(now) or 'none'}"
            lines.append(
                f"  {power['name']:<19}  {power['mode']:<7}  {', '.join(power['by'])}: {power['detail']}{enrolled}"
            )
    if off := [power["name"] for power in powers["powers"] if power["mode"] == _OFF]:
        lines.append(f"  {_OFF:<19}  {', '.join(off)}")
    if (granted := powers.get("rightsGranted")) is None:
        return [
            *lines,
            f"  {'permissions needed':<19}  {_describe_rights(powers['rightsNeeded'])}",
            *_admission_policy(powers),
        ]
    lines.append(f"  {'permissions granted':<19}  {_describe_rights(granted)}")
    lines += _admission_policy(powers)
    if lacking := _lacking_rights(powers):
        lines.append(f"  {'permissions lacking':<19}  {_describe_rights(lacking)}")
    return lines


def describe_power_troubles(powers: Mapping[str, Any]) -> Iterator[str]:
    """Yield a sentence for each thing in the cluster that keeps the policy from acting as it says."""
    if absent := powers.get("absent"):
        yield f"The policy lists a namespace that does not exist: {', '.join(absent)}"
    if lacking := _lacking_rights(powers):
        yield f"Bayplan lacks permission to {_describe_rights(lacking)}"
    for disagreement in (powers.get("fence") or {}).get("disagreements", ()):
        yield f"The admission policy differs: {disagreement}"


def _lacking_rights(powers: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """Return the permissions that the policy needs and that Bayplan is known not to have."""
    if (granted := powers.get("rightsGranted")) is None:
        return []
    return [needed for needed in powers["rightsNeeded"] if not any(_covers(given, needed) for given in granted)]


def _admission_policy(powers: Mapping[str, Any]) -> list[str]:
    """Say whether the rights of a Bayplan that observes are narrowed to undoing, or to which lists they are."""
    if lists := powers.get("fence"):
        uses = (("moves", lists["enforce"]), ("drains", lists["drains"]))
        admitted = "".join(f"{use} in {', '.join(names)}; " for use, names in uses if names)
        summary = f"to {admitted}elsewhere to undoing" if admitted else _RESTRICTED[True]
        return [
            f"  {'restricted':<19}  {summary}",
            *(f"  {'mismatch':<19}  {disagreement}" for disagreement in lists["disagreements"]),
        ]
    granted = powers.get("rightsGranted")
    needed = powers["rightsNeeded"]
    restricted = powers.get("onlyUndoing")
    observes = all(right["right"] != _EVICT.words for right in needed)
    if not (needed if granted is None else granted) or not (restricted or observes):
        return []
    return [f"  {'restricted':<19}  {_RESTRICTED[restricted]}"]


def _covers(granted: Mapping[str, Any], needed: Mapping[str, Any]) -> bool:
    same = all(granted.get(key) == needed.get(key) for key in ("right", "forGates"))
    return same and (not granted["namespaces"] or set() < {*needed["namespaces"]} <= {*granted["namespaces"]})


def _describe_rights(rights: Iterable[Mapping[str, Any]]) -> str:
    by_place: dict[str, list[str]] = {}
    for right in rights:
        place = f"in {', '.join(right['namespaces'])}" if right["namespaces"] else "cluster-wide"
        place = "in Bayplan's namespace" if right.get("ownNamespace") else place
        if right.get("forGates"):
            place += " for gates"
        by_place.setdefault(place, []).append(right["right"])
    return (
        "; ".join(f"{', '.join(words)} {place}" for place, words in by_place.items()) or "none to change pods or nodes"
    )
