"""Makes objectives, and policies that have them."""

from typing import Any

from policies.model.policy import Policy
from policies.model.scope import Selector
from policies.model.signals import Prometheus, Signals
from policies.model.slos import Slo

WEB = Selector(match_labels={"app": "web"})


def slo(**changes: Any) -> Slo:
    return Slo(**({"name": "p99", "selector": WEB, "indicator": "slow", "at_most": 1.0, "window": 0.0} | changes))


def policy_with(*slos: Slo, url: str = "http://127.0.0.1:1", **changes: Any) -> Policy:
    signals = Signals(prometheus=Prometheus(url=url, timeout=1.0), step=1.0, stale_after=5.0)
    return Policy(api_version="bayplan.dev/v1alpha1", kind="Policy", signals=signals, slos=slos, **changes)
