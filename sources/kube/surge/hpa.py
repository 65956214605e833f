"""Read HorizontalPodAutoscalers, which count a surge's extra pod, and may scale by a pod's request."""

from collections.abc import Iterable, Mapping
from typing import Any

from policies.values.resources import parse_quantity
from policies.values.surges import Autoscaler
from sources.kube import listing
from sources.kube.api import KubeApi
from sources.kube.decode.fields import decode_checked

_Raw = Mapping[str, Any]


def read_autoscalers(api: KubeApi, namespace: str) -> Mapping[tuple[str, str], Autoscaler]:
    """Return a namespace's autoscalers by the kind and name of their target."""
    page = listing.list_raw(api, f"/apis/autoscaling/v2/namespaces/{namespace}/horizontalpodautoscalers")
    return dict(decode_checked(_decode, raw) for raw in page.items)


def _decode(raw: _Raw) -> tuple[tuple[str, str], Autoscaler]:
    spec = raw["spec"]
    targets = {name: _of(name, spec.get("metrics") or (), "target") for name in ("cpu", "memory")}
    by_share = (name for name in targets for target in targets[name].values() if "averageUtilization" in target)
    measured = _of("memory", (raw.get("status") or {}).get("currentMetrics") or (), "current")
    ratios = (_ratio(measured.get(key, {}), target) for key, target in targets["memory"].items())
    scales_up = ((spec.get("behavior") or {}).get("scaleUp") or {}).get("selectPolicy") != "Disabled"
    autoscaler = Autoscaler(
        name=raw["metadata"]["name"],
        max_replicas=int(spec["maxReplicas"]) if scales_up else 0,
        memory_ratio=max(ratios, default=0.0),
        by_request=frozenset(by_share),
    )
    return (spec["scaleTargetRef"]["kind"], spec["scaleTargetRef"]["name"]), autoscaler


def _of(resource: str, metrics: Iterable[_Raw], part: str) -> dict[str, _Raw]:
    """Return one part of a resource's metrics by container. That of the whole pod has the empty name."""
    sources = (metric.get("resource") or metric.get("containerResource") or {} for metric in metrics)
    return {raw.get("container") or "": raw.get(part) or {} for raw in sources if raw.get("name") == resource}


def _ratio(current: _Raw, target: _Raw) -> float:
    """Return use as a share of its target. Use that is not reported is taken to be at the target."""
    key = "averageValue" if target.get("averageValue") else "averageUtilization"
    if current.get(key) is None:
        return 1.0
    return float(parse_quantity(str(current[key])) / parse_quantity(str(target[key])))
