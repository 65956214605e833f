"""The policies that are compared, by the names that the tables use."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import cache, reduce
from pathlib import Path
from typing import Final

import yaml

from evaluation.contention.low_node_utilization import LowNodeUtilization
from policies.model.presets import preset_text
from simulator.kube.objects import Raw, merged

WINDOWS: Final = (0, 30, 60)
THRESHOLDS: Final = (0.0, -0.1, -0.2)
_NEVER: Final = -1e9  # an average slack that no pod reaches
_COMMON: Final[Raw] = {
    "enforce": ["*"],
    "scope": {"schedulerNames": ["default-scheduler"]},
    "plan": None,
    "slos": {
        "name": "p99",
        "selector": {},
        "indicator": "p99_ratio",
        "age": "time() - timestamp(p99_ratio)",
        "atMost": 1,
    },
}
_INSTALLED: Final[Raw] = {
    "preset": "recommended-v2",
    "enforce": ["*"],
    "scope": {"schedulerNames": ["default-scheduler"], "enrolment": False},
}
_RECIPE: Final = Path(__file__).parents[3] / "deploy/recipes/hardware-counters.yaml"
_COUNTERS: Final[Raw] = yaml.safe_load(_RECIPE.read_text())["policy"]
_NO_OBJECTIVES: Final[Raw] = {"objectives": {"namespaces": []}}
# The first patch restores the defaults. As in the paper, a rule never backs off, and kube-scheduler chooses the node.
_GUARDS: Final[tuple[Raw, ...]] = (
    {"buoyancy": None, "eviction": None, "steering": None},
    {"eviction": {"restAfter": 0}, "steering": {"reserveDestination": False}},
)


@dataclass(frozen=True, slots=True, kw_only=True)
class PolicyVariant:
    """The preset `paper` with merge patches (`slos` patches the one SLO), or another descheduler, or neither.

    With `shipped`, the patches apply to `recommended-v2` instead.
    With `guarded`, Bayplan's default thresholds and safety checks replace the paper's.
    `patience` is how many seconds a pod may be pending where pods are discarded. With `pinned` the experiment binds
    each replacement to the destination that the descheduler checked, which Bayplan does not do.
    """

    bayplan: bool = False
    guarded: bool = False
    shipped: bool = False
    patches: tuple[Raw, ...] = ()
    balancer: LowNodeUtilization | None = None
    patience: float = 0.0
    pinned: bool = False
    oracle: bool = False

    @property
    def plans(self) -> bool:
        """Return whether plans are on."""
        return any("plan" in patch for patch in self.patches)

    def policy(self) -> str | None:
        """Return Bayplan's policy as YAML, None without Bayplan."""
        if not self.bayplan:
            return None
        if self.shipped:
            return yaml.safe_dump(reduce(merged, self.patches, _INSTALLED))
        guards = _GUARDS if self.guarded else ()
        raw = reduce(merged, (_COMMON, *guards, *self.patches), _preset())
        return yaml.safe_dump(raw | {"slos": [raw["slos"]] if "slos" in raw else []})


@cache
def _preset() -> Raw:
    raw: Raw = yaml.safe_load(preset_text("paper").replace(": off ", ': "off" '))  # YAML 1.1 reads `off` as false
    return raw


def _paper(*patches: Raw, patience: float = 0.0) -> PolicyVariant:
    return PolicyVariant(bayplan=True, patches=patches, patience=patience)


def _defaults(*patches: Raw) -> PolicyVariant:
    return PolicyVariant(bayplan=True, guarded=True, patches=patches)


def _shipped(*patches: Raw) -> PolicyVariant:
    return PolicyVariant(bayplan=True, shipped=True, patches=patches)


def soft_limit(window: int, threshold: float = 0.0) -> str:
    """Return the name of a soft limit without buoyancy."""
    return f"window {window} s" + (f" below {threshold:g}" if threshold else "")


def _by_slack_alone(window: int, threshold: float) -> PolicyVariant:
    """Return a soft limit without buoyancy. As in the paper, average slack decides both admissions and evictions."""
    return _paper(
        {
            "signals": {"resources": None},
            "slos": {"window": f"{window}s", "evictBelow": threshold},
            # The policy allows neither of the other two thresholds above `filterBelow`.
            "buoyancy": {"filterBelow": threshold, "descheduleBelow": threshold, "clearAbove": threshold},
        }
    )


def _setting(path: str, value: object) -> Raw:
    section, name = path.split(".")
    follows = {"clearAbove": None} if name == "descheduleBelow" else {}
    return {section: {name: value, **follows}}


_PLANS: Final[Raw] = {"plan": {"trigger": "periodic", "eviction": {"minPodAge": "0s", "minReadyReplicas": 0}}}
_RELIEF: Final[Raw] = {"plan": {"relief": True}}
_LONG_WINDOW: Final = _setting("slos.window", "3m")
_SWEPT: Final[Mapping[str, tuple[object, ...]]] = {
    "slos.window": ("0s", "3m"),
    "slos.evictBelow": (-0.2, 0.2),
    "buoyancy.filterBelow": (0, 0.2),
    "buoyancy.descheduleBelow": (-0.1, 0.1),
    "buoyancy.descheduleAfter": ("1m",),
    "buoyancy.includeSlack": ("off",),
    "buoyancy.maxRefusedNodes": ("0%",),
    "eviction.consecutive": (1,),
    "eviction.onlyIfNodeBelow": (0.1, "off"),
    "eviction.maxBreachedShare": ("100%",),
    "eviction.limits": ([],),
}

SOFT_LIMITS: Final = {
    soft_limit(window, below): _by_slack_alone(window, below) for below in THRESHOLDS for window in WINDOWS
}
SWEEP: Final = {f"{path}: {one}": _defaults(_setting(path, one)) for path, values in _SWEPT.items() for one in values}
BALANCERS: Final = {
    f"LowNodeUtilization by {'use' if by_use else 'requests'} {name}": PolicyVariant(
        balancer=LowNodeUtilization(low=low, high=high, deviation=low == high, by_use=by_use)
    )
    for by_use in (False, True)
    for name, low, high in (("20/50", 20, 50), ("±10", 10, 10), ("±5", 5, 5))
}
VARIANTS: Final[Mapping[str, PolicyVariant]] = {
    "stock": PolicyVariant(),
    **SOFT_LIMITS,
    "buoyancy": _paper(_setting("slos.evictBelow", _NEVER)),
    "both": _paper(),
    # A plan needs pods that are still pending, so its control lets them wait as long.
    "both + waiting": _paper(patience=20),
    "both + waiting + plans": _paper(_PLANS, patience=20),
    "shipped": _shipped(_NO_OBJECTIVES),
    "shipped + objectives": _shipped(),
    "shipped + counters": _shipped(_COUNTERS, _NO_OBJECTIVES),
    "shipped + counters + objectives": _shipped(_COUNTERS),
    "defaults": _defaults(),
    "defaults + pinning": replace(_defaults(), pinned=True),
    "oracle": PolicyVariant(oracle=True),
    "extender alone": _defaults(_setting("eviction.paused", True)),
    "defaults + relief": _defaults(_RELIEF),
    "long window": _defaults(_LONG_WINDOW),
    "long window + relief": _defaults(_LONG_WINDOW, _RELIEF),
    **SWEEP,
    **BALANCERS,
}
