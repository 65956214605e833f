"""The strategies that are compared in the fast model, by name."""

from collections.abc import Callable, Mapping
from functools import cache, partial
from typing import Final

from evaluation.recorded import peers
from policies.model.loading import load_preset
from policies.model.policy import Policy
from policies.scoring.overload import RiskModel
from simulator.estimate.buoyancy import BuoyancyStrategy
from simulator.estimate.cluster import Strategy
from simulator.estimate.overload import OverloadStrategy

STOCK: Final = "stock"
BASELINE: Final = "kubelet-psi"
RECOMMENDED: Final = "recommended"
CLAIRVOYANT: Final = "clairvoyant"


@cache
def preset(name: str) -> Policy:
    """Return a preset's policy."""
    return load_preset(name).policy


# Each peer at its defaults or its documentation's example, and at the settings that did best in a wider search.
PEERS: Final[Mapping[str, Callable[[], Strategy]]] = {
    "LowNodeUtilization 50/80": partial(peers.LowNodeUtilization, low=0.5, high=0.8),
    "LowNodeUtilization 70/90": partial(peers.LowNodeUtilization, low=0.7, high=0.9),
    "LowNodeUtilization 70/90 tainted": partial(peers.LowNodeUtilization, low=0.7, high=0.9, taints=True),
    "LowNodeUtilization +20": partial(peers.LowNodeUtilization, low=0.0, high=0.2, deviation=True),
    "Koordinator 45/75": partial(peers.Koordinator, low=0.45, high=0.75),
    "Koordinator 70/85": partial(peers.Koordinator, low=0.7, high=0.85),
    "Koordinator 80/90": partial(peers.Koordinator, low=0.8, high=0.9),
    "Trimaran TargetLoadPacking 40": partial(peers.TargetLoadPacking, target=0.4),
    "Trimaran LoadVariationRiskBalancing": peers.LoadVariationRiskBalancing,
}
STRATEGIES: Final[Mapping[str, Callable[[], Strategy]]] = {
    STOCK: Strategy,
    **PEERS,
    BASELINE: lambda: BuoyancyStrategy(preset(BASELINE)),
    RECOMMENDED: lambda: OverloadStrategy(preset(RECOMMENDED)),
    CLAIRVOYANT: lambda: peers.Clairvoyant(preset(RECOMMENDED), RiskModel(price=0.008, doubling=float("inf"))),
}
