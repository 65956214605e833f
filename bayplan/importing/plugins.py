"""Translates each plugin of the descheduler into rules."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Final

from pydantic import BaseModel, ValidationError

from bayplan.importing import scopes
from bayplan.importing.settings import CannotImportError, Outcome, Raw, Settings
from policies.model.document import path_text
from policies.model.fields import FROM_TEXT, duration_text, shown
from policies.values.workload_kinds import JOB

type Rules = dict[str, Raw]
"""The settings of rules by their name. A `limits` entry has no window yet, and `source` marks a rule for load."""

PACKING: Final = "HighNodeUtilization"  # it becomes no rule; see `packing.py`
_AFFINITY_RULES: Final = {
    "requiredDuringSchedulingIgnoredDuringExecution": "nodeAffinity",
    "preferredDuringSchedulingIgnoredDuringExecution": "preferredNodeAffinity",
}
_SPREAD_RULES: Final = {"DoNotSchedule": "topologySpread", "ScheduleAnyway": "softTopologySpread"}
_SOURCES: Final = {"KubernetesMetrics": "metrics-server", "Prometheus": "prometheus"}


def validate(section: type[BaseModel], settings: Raw) -> None:
    """Raise `CannotImportError` if translated settings are invalid."""
    try:
        section.model_validate(settings, context=FROM_TEXT)
    except ValidationError as invalid:
        first = invalid.errors()[0]
        raise CannotImportError(f"{path_text(first['loc'])}: {first['msg'].removeprefix('Value error, ')}") from None


def _required(args: Settings, key: str, found: Raw) -> Raw:
    if not found:
        raise CannotImportError(f"{args.name(key)}: required argument is missing")
    return found


def _older_than(args: Settings, key: str) -> Raw:
    seconds = args.get(key, int)
    if seconds is None:
        return {}
    args.note(Outcome.SAME, key, "olderThan")
    return {"olderThan": duration_text(seconds)}


def _init_containers(args: Settings) -> Raw:
    return args.carry_over("includingInitContainers", bool, "includeInitContainers")


def _chosen(args: Settings, key: str, rules: Mapping[str, str], *, default: tuple[str, ...] = ()) -> Rules:
    """Return one rule for each word in a list of choices."""
    words = args.words(key)
    for word in words:
        if word not in rules:
            raise CannotImportError(f"{args.name(key)}: expected {' or '.join(rules)}, got {shown(word)}")
        args.note(Outcome.SAME, key, f"the rule {rules[word]} for {word}")
    return _required(args, key, {rules[word]: {} for word in words or default})


def _node_taints(args: Settings) -> Rules:
    taints = args.carry_over("excludedTaints", list) | args.carry_over("includedTaints", list)
    if not args.get("includePreferNoSchedule", bool):
        return {"nodeTaints": taints}
    args.note(Outcome.SAME, "includePreferNoSchedule", "the rule preferNoSchedule")
    return {"nodeTaints": taints, "preferNoSchedule": taints}


def _topology_spread(args: Settings) -> Rules:
    if (fit := args.get("topologyBalanceNodeFit", bool)) is not None:
        args.note(
            Outcome.SAME if fit else Outcome.OTHERWISE, "topologyBalanceNodeFit", "a destination is always checked"
        )
    return _chosen(args, "constraints", _SPREAD_RULES, default=("DoNotSchedule",))


def _restarts(args: Settings) -> Rules:
    threshold = _required(args, "podRestartThreshold", args.carry_over("podRestartThreshold", int, "threshold"))
    return {"tooManyRestarts": threshold | args.carry_over("states", list) | _init_containers(args)}


def _failed_pods(args: Settings) -> Rules:
    rule = _older_than(args, "minPodLifetimeSeconds") | _init_containers(args)
    rule |= args.carry_over("reasons", list) | args.carry_over("exitCodes", list)
    scope = scopes.excluded_owners(args)
    rules = {"failedPods": rule | {"scope": scope}}
    if JOB.name not in args.words("excludeOwnerKinds"):  # here, the pods of Jobs stay unless a rule names them
        rules["failedJobPods"] = {"type": "failedPods"} | rule | {"scope": {"ownerKinds": {"include": [JOB.name]}}}
    return rules


def _pod_lifetime(args: Settings) -> Rules:
    rule = _older_than(args, "maxPodLifeTimeSeconds")
    rule |= args.carry_over("states", list) | args.carry_over("exitCodes", list)
    if conditions := [_condition(section) for section in args.sections("conditions")]:
        args.note(Outcome.OTHERWISE, "conditions", "conditions; of a Ready pod, only the condition Ready is known")
        rule["conditions"] = conditions
    rule = _required(args, "maxPodLifeTimeSeconds", rule) | _init_containers(args)
    rule |= args.carry_over("includingEphemeralContainers", bool, "includeEphemeralContainers")
    scope = scopes.owner_kinds(args)
    if not scope and {"Succeeded", "Failed", "Completed"} & {*rule.get("states", ())}:
        args.note(Outcome.OTHERWISE, "states", "the ended pods of Jobs stay unless scope.ownerKinds.include names Job")
    return {"podLifetime": rule | {"scope": scope}}


def _condition(condition: Settings) -> Raw:
    found = {key: text for key in ("type", "status", "reason") if (text := condition.get(key, str))}
    lasting = condition.get("minTimeSinceLastTransitionSeconds", int)
    condition.refuse_unknown()
    return found | ({"lasting": duration_text(lasting)} if lasting else {})


def percentages(args: Settings, key: str) -> Raw:
    given = args.get(key, dict) or {}
    for name, value in given.items():
        if isinstance(value, bool) or not isinstance(value, int | float):
            raise CannotImportError(f"{args.name(key)}.{name}: expected a number, got {shown(value)}")
    return _required(args, key, {name: f"{value:g}%" for name, value in given.items()})


def _low_utilization(args: Settings) -> Rules:
    rule: Raw = {"scope": scopes.lists(args, "evictableNamespaces", to="namespaces")}
    limits = args.section("evictionLimits")
    if (most := limits.get("node", int)) is not None:
        limits.note(Outcome.OTHERWISE, "node", "the rule's limits, for a rolling window instead of a run")
        rule["limits"] = [{"scope": "node", "max": most}]
    limits.refuse_unknown()
    thresholds = {key: percentages(args, key) for key in ("thresholds", "targetThresholds")}
    if (source := _metrics_source(args.section("metricsUtilization"))) is not None:
        for key in ("useDeviationThresholds", "numberOfNodes", *thresholds):
            if args.values.get(key):
                args.note(
                    Outcome.NOT_HERE, key, "pods leave a node when it is overloaded; see `buoyancy` in the policy"
                )
        args.skip("useDeviationThresholds", "numberOfNodes")
        return {"buoyancy": rule | {"source": source}}
    for key in thresholds:
        args.note(Outcome.SAME, key, "unchanged")
    more = args.carry_over("useDeviationThresholds", bool) | args.carry_over("numberOfNodes", int)
    return {"lowNodeUtilization": thresholds | more | rule}


def _metrics_source(metrics: Settings) -> str | None:
    """Return the `signals.source` that `metricsUtilization` asks for, or None if the plugin goes by requests."""
    is_deprecated = metrics.get("metricsServer", bool)
    source = metrics.get("source", str) or ("KubernetesMetrics" if is_deprecated else None)
    prometheus = metrics.section("prometheus")
    query = prometheus.get("query", str)
    prometheus.refuse_unknown()
    metrics.refuse_unknown()
    if source is None:
        if query:
            prometheus.note(Outcome.NEVER_RAN, "query", "metricsUtilization has no source, so requests count")
        return None
    if source not in _SOURCES:
        raise CannotImportError(f"{metrics.name('source')}: expected {' or '.join(_SOURCES)}, got {shown(source)}")
    text = f"signals.source: {_SOURCES[source]}; moves for measured load need the extender or the layout webhook"
    metrics.note(Outcome.OTHERWISE, "", text)
    if query:
        metrics.note(Outcome.NOT_HERE, "prometheus.query", "signals.resources has Bayplan's own, for nodes and pods")
    return _SOURCES[source]


@dataclass(frozen=True, slots=True)
class Plugin:
    """A plugin's extension point, its translation (None if there is none), and how the rule differs (if it does)."""

    point: str
    translate: Callable[[Settings], Rules] | None
    difference: str = ""
    selects_by: tuple[str, ...] = ("namespaces", "labelSelector")

    def rules(self, args: Settings) -> Rules:
        """Return the rules that do the plugin's work.

        Raises:
            CannotImportError: the descheduler would reject the arguments, too.
        """
        if self.translate is None:
            return {}
        scope = scopes.lists(args, "namespaces", to="namespaces") if "namespaces" in self.selects_by else {}
        if "labelSelector" in self.selects_by:
            scope |= scopes.selector(args, "labelSelector", to="podSelector")
        rules = self.translate(args)
        args.skip("apiVersion", "kind")
        args.refuse_unknown()
        return {name: rule | {"scope": scope | rule.get("scope", {})} for name, rule in rules.items()}


PLUGINS: Final[Mapping[str, Plugin]] = {
    PACKING: Plugin("balance", None),
    "LowNodeUtilization": Plugin("balance", _low_utilization, "a pod moves only if it would land on a better node", ()),
    "PodLifeTime": Plugin("deschedule", _pod_lifetime),
    "RemoveDuplicates": Plugin(
        "balance",
        lambda args: {"duplicates": {"scope": scopes.excluded_owners(args)}},
        "by controller, whatever the images, and only if the scheduler would choose a better node; to fill a "
        "returned node in minutes, add rules.evenOut, which has its own scope and limits",
        ("namespaces",),
    ),
    "RemoveFailedPods": Plugin("deschedule", _failed_pods),
    "RemovePodsHavingTooManyRestarts": Plugin("deschedule", _restarts),
    "RemovePodsViolatingInterPodAntiAffinity": Plugin("deschedule", lambda _: {"podAntiAffinity": {}}),
    "RemovePodsViolatingNodeAffinity": Plugin(
        "deschedule", lambda args: _chosen(args, "nodeAffinityType", _AFFINITY_RULES)
    ),
    "RemovePodsViolatingNodeTaints": Plugin(
        "deschedule", _node_taints, "a cordon does not count, so no node is drained"
    ),
    "RemovePodsViolatingTopologySpreadConstraint": Plugin("balance", _topology_spread),
}
