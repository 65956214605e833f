"""The strategies that are compared in the fast model, by name."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import cache, partial
from typing import Final

import yaml

from evaluation.recorded import peers
from evaluation.recorded.buoyancy_rule import BuoyancyStrategy
from evaluation.recorded.placing import PlacingStrategy, RiskStrategy
from policies.buoyancy.expected_overload import risk_model
from policies.model.loading import load, load_preset
from policies.model.policy import Policy
from simulator.kube.objects import Raw, merged

STOCK: Final = "stock"
CLAIRVOYANT: Final = "clairvoyant"
# Bayplan's two arms, by the labels that the stored runs have.
BASELINE: Final = "kubelet-psi"
RECOMMENDED: Final = "recommended"

# The shipped preset without what else moves pods in these experiments. Every node is read at every step.
LOAD_ALONE: Final[Raw] = {
    "preset": "recommended-v2",
    "signals": {"calmStep": "0s"},
    "rules": {"objectives": "off", "evenOut": "off"},
    "drains": {"enabled": False},
    "plan": {"trigger": "off"},
}
# The paper's rule `buoyancy` in place of `expectedOverload`, with plain evictions and no chosen destination.
# It knows neither a workload's history nor the memory in use.
_BY_BUOYANCY: Final[Raw] = {
    "signals": {"resources": {"cpu": {"history": "off"}, "memory": "off"}},
    "rules": {"expectedOverload": "off", "memory": "off"},
    "eviction": {"onlySafeMoves": False, "surge": {"enabled": False}, "restAfter": 0},
    "steering": {"reserveDestination": False},
    "plan": {"relief": False},
}
_ARMS: Final = {RECOMMENDED: LOAD_ALONE, BASELINE: merged(LOAD_ALONE, _BY_BUOYANCY)}


@cache
def preset(name: str) -> Policy:
    """Return a preset's policy."""
    return load_preset(name).policy


@cache
def arm_policy(arm: str) -> Policy:
    """Return the policy of `RECOMMENDED` or `BASELINE`."""
    return load(yaml.safe_dump(_ARMS[arm]), file=arm).policy


# The settings with the least overloaded time on some trace, of 22 that were tried on another seed.
PEERS: Final[Mapping[str, Callable[[], PlacingStrategy]]] = {
    "LowNodeUtilization 70/85": partial(peers.LowNodeUtilization, low=0.7, high=0.85, taints=True),
    "LowNodeUtilization 70/90": partial(peers.LowNodeUtilization, low=0.7, high=0.9, taints=True),
    "LowNodeUtilization mean+10": partial(peers.LowNodeUtilization, low=0.0, high=0.1, deviation=True, taints=True),
    "Koordinator 80/85": partial(peers.Koordinator, low=0.8, high=0.85),
    "Koordinator 80/90": partial(peers.Koordinator, low=0.8, high=0.9),
    "Trimaran packing to 20": partial(peers.TargetLoadPacking, target=0.2),
    "Trimaran packing to 60": partial(peers.TargetLoadPacking, target=0.6),
    "Trimaran risk balancing": peers.LoadVariationRiskBalancing,
}
# These move so many pods that they are slow to model, so each runs only on the trace where it did best.
ONLY_ON: Final = {
    "LowNodeUtilization 70/85": "google",
    "LowNodeUtilization 70/90": "bitbrains",
    "LowNodeUtilization mean+10": "planetlab",
}
# Multiples of the price of a move, which trace the curve of moves against relief.
CURVE: Final = {
    RECOMMENDED if factor == 1 else f"{RECOMMENDED}, price x {factor}": factor for factor in (0.25, 1, 4, 8)
}


def _priced(factor: float) -> PlacingStrategy:
    policy = arm_policy(RECOMMENDED)
    model = risk_model(policy.buoyancy)
    return RiskStrategy(policy, replace(model, price=factor * model.price))


STRATEGIES: Final[Mapping[str, Callable[[], PlacingStrategy]]] = {
    STOCK: PlacingStrategy,
    **PEERS,
    BASELINE: lambda: BuoyancyStrategy(arm_policy(BASELINE)),
    **{name: partial(_priced, factor) for name, factor in CURVE.items()},
    CLAIRVOYANT: lambda: peers.Clairvoyant(arm_policy(RECOMMENDED)),
}
