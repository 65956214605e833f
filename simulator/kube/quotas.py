"""ResourceQuotas on the number of pods and on their requests and limits. Scopes are not simulated."""

from collections.abc import Iterable

from policies.values.resources import milli
from simulator.kube.objects import Failure, Raw, kind_named
from simulator.kube.store import Store

QUOTAS = kind_named("resourcequotas")
_PODS = kind_named("pods")


def quota_use(quota: Raw, store: Store) -> dict[str, str]:
    """Return a namespace's usage of each resource that a quota limits, including terminating pods."""
    pods = [*_charged(store, quota["metadata"]["namespace"])]
    return {name: _quantity(sum(_charge(pod, name) for pod in pods)) for name in _hard(quota)}


def check_quotas(pod: Raw, store: Store) -> None:
    """Fail with 403, as the admission plugin does, if a new pod would exceed a quota."""
    for quota in store.all(QUOTAS, pod["metadata"]["namespace"]):
        for name, used in quota_use(quota, store).items():
            more = _charge(pod, name)
            hard = _hard(quota)[name]
            if more and milli(used) + more > milli(hard):
                amounts = f"requested: {name}={_quantity(more)}, used: {name}={used}, limited: {name}={hard}"
                why = f"exceeded quota: {quota['metadata']['name']}, {amounts}"
                raise Failure(403, "Forbidden", f'pods "{pod["metadata"]["name"]}" is forbidden: {why}')


def _hard(quota: Raw) -> Raw:
    return (quota.get("spec") or {}).get("hard") or {}


def _charged(store: Store, namespace: str) -> Iterable[Raw]:
    pods = store.all(_PODS, namespace)
    return (pod for pod in pods if (pod.get("status") or {}).get("phase") not in {"Succeeded", "Failed"})


def _charge(pod: Raw, name: str) -> int:
    """Return how much of a quota's resource a pod uses, in thousandths of a unit."""
    if name in {"pods", "count/pods"}:
        return 1000
    section = "limits" if name.startswith("limits.") else "requests"
    containers = pod["spec"].get("containers") or ()
    amounts = ((container.get("resources") or {}).get(section) or {} for container in containers)
    return sum(milli(quantities.get(name.removeprefix(f"{section}."), 0)) for quantities in amounts)


def _quantity(thousandths: int) -> str:
    return f"{thousandths}m" if thousandths % 1000 else str(thousandths // 1000)
