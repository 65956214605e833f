"""The policies that are compared, by the names that the tables use."""

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache, reduce
from pathlib import Path
from typing import Final

import yaml

from policies.model.presets import preset_text
from simulator.kube.objects import Raw, merged

PROTECTING: Final = "shipped + counters + objectives"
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


@dataclass(frozen=True, slots=True, kw_only=True)
class PolicyVariant:
    """kube-scheduler alone, with the oracle, or with Bayplan.

    The merge patches apply to the preset `paper`, where `slos` patches the one objective, or to the `shipped` preset.
    """

    bayplan: bool = False
    shipped: bool = False
    patches: tuple[Raw, ...] = ()
    oracle: bool = False

    def policy(self) -> str | None:
        """Return Bayplan's policy as YAML, None without Bayplan."""
        if not self.bayplan:
            return None
        if self.shipped:
            return yaml.safe_dump(reduce(merged, self.patches, _INSTALLED))
        raw = reduce(merged, (_COMMON, *self.patches), _preset())
        return yaml.safe_dump(raw | {"slos": [raw["slos"]]})


@cache
def _preset() -> Raw:
    raw: Raw = yaml.safe_load(preset_text("paper").replace(": off ", ': "off" '))  # YAML 1.1 reads `off` as false
    return raw


def _paper(patch: Raw) -> PolicyVariant:
    return PolicyVariant(bayplan=True, patches=(patch,))


def soft_limit(window: int) -> str:
    """Return the name of a soft limit without buoyancy."""
    return f"window {window} s"


def _by_slack_alone(window: int) -> PolicyVariant:
    """Return a soft limit without buoyancy. As in the paper, average slack decides both admissions and evictions."""
    return _paper({"signals": {"resources": None}, "slos": {"window": f"{window}s"}, "buoyancy": {"filterBelow": 0}})


SOFT_LIMITS: Final = {soft_limit(window): _by_slack_alone(window) for window in (0, 60)}
VARIANTS: Final[Mapping[str, PolicyVariant]] = {
    "stock": PolicyVariant(),
    **SOFT_LIMITS,
    "buoyancy": _paper({"slos": {"evictBelow": _NEVER}}),
    "oracle": PolicyVariant(oracle=True),
    "shipped": PolicyVariant(bayplan=True, shipped=True, patches=(_NO_OBJECTIVES,)),
    PROTECTING: PolicyVariant(bayplan=True, shipped=True, patches=(_COUNTERS,)),
}
