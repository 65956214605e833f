"""Reads held evictions for the commands that show them."""

from collections.abc import Callable
from typing import Any, Final

from policies.drains.summary import describe_holds
from policies.model.drains import Drains
from policies.values.drains import EvictionHold
from policies.values.formatting import format_count
from sources.kube.api import ApiError, KubeApi, NotFound, ServerTime, TimedApi
from sources.kube.holds import holds_of
from sources.kube.listing import list_kind

HELD_EVICTIONS: Final = "held evictions"


def read_holds(
    api: KubeApi,
    namespace: str,
    settings: Drains | None,
    *,
    halted: bool,
    only: Callable[[EvictionHold], bool] = lambda _: True,
) -> tuple[dict[str, Any] | None, str | None]:
    """Return the description of the holds, and why it is missing or incomplete.

    Both are None where drains are not in use, since neither the CRD nor the right to it is expected there. `settings`
    is None if the policy is unknown.
    """
    clock = ServerTime()
    enabled = settings is not None and settings.enabled
    try:
        listed = list_kind(TimedApi(api, clock), holds_of(namespace))
    except NotFound:
        return None, "the CRD EvictionHold is not installed; run `bayplan doctor`" if enabled else None
    except ApiError as error:
        return None, str(error) if enabled or settings is None else None
    holds = [*filter(only, listed.values.values())]
    trouble = format_count(len(listed.skipped), "malformed EvictionHold") if listed.skipped else None
    if not holds and (trouble or not enabled):
        return None, trouble
    return describe_holds(holds, settings, now=clock.now(), halted=halted), trouble
