"""Checks that people are told how a plan ended."""

from functools import cache
from typing import Any

from policies.values.other_namespaces import confined_to
from policies.values.plans import PlanPhase
from tests.descheduler.plans.site import Site
from tests.manifests import FILES, documents


@cache
def columns() -> list[dict[str, str]]:
    """Return the columns that the shipped CRD names."""
    (crd,) = documents(FILES / "common/crds/placementplans.yaml")
    return crd["spec"]["versions"][0]["additionalPrinterColumns"]


def kubectl_get(raw: dict[str, Any]) -> dict[str, str]:
    """Return what `kubectl get` shows of a plan."""
    shown = {}
    for column in columns():
        value: Any = raw
        for key in column["jsonPath"].lstrip(".").split("."):
            value = (value or {}).get(key)
        shown[column["name"]] = str(value)
    return shown


def told(site: Site, end: PlanPhase) -> None:
    """Fail where people are not told of how the newest plan ended."""
    raw = next(one for one in site.server.all("placementplans") if one["metadata"]["name"] == site.plan().name)
    shown = kubectl_get(raw)
    assert (shown["Phase"], shown["Reason"]) == (str(end), site.plan().reason)
    (event,) = [
        one
        for one in site.server.all("events")
        if one["reason"] == f"Plan{end}" and one["involvedObject"]["name"] == site.plan().name
    ]
    assert event["message"] == confined_to(event["metadata"]["namespace"], site.plan().reason)
    assert (event["type"], event["involvedObject"]["kind"]) == ("Warning", "PlacementPlan")
    assert (event["involvedObject"]["uid"], event["count"]) == (site.plan().uid, 1)
