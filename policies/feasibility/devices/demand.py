"""What a pod, or its replacement, asks of DRA, and which devices it holds."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from policies.feasibility.devices.selectors import UncountableError
from policies.values.devices import DeviceId, DeviceObjects, ResourceClaim, Selection
from policies.values.pods import Pod
from policies.values.templates import PodTemplate


class DeviceDemand(NamedTuple):
    """A pod's requests, or the `problem` with them. `held` is None unless all its claims are seen allocated."""

    requests: tuple[tuple[Selection, int | None], ...]
    held: tuple[DeviceId, ...] | None
    problem: str = ""


def read_demand(
    pod: Pod, objects: DeviceObjects, *, template: PodTemplate | None, extended: Mapping[str, Selection]
) -> DeviceDemand:
    """Return a pod's demand. `extended` has the extended resources that nothing but DRA serves."""
    claims = [objects.claims.get(f"{pod.namespace}/{reference.claim}") for reference in pod.device_claims]
    known = [claim for claim in claims if claim is not None and (claim.devices or not claim.spec.requests)]
    held = tuple(device for claim in known for device in claim.devices) if len(known) == len(claims) else None
    try:
        if pod.node and template is not None:
            _check_template(pod, template)
        requests = (*_claimed(pod, claims, objects), *_as_resources(pod, extended))
    except UncountableError as error:
        return DeviceDemand((), held, str(error))
    return DeviceDemand(requests, held, "" if requests else "its claims ask for no device")


def _check_template(pod: Pod, template: PodTemplate) -> None:
    """Admission may add claims, so the pod may have more than a template that was never edited."""
    own = {(claim.name, claim.template) for claim in pod.device_claims if claim.name}
    coming = {(claim.name, claim.template) for claim in template.device_claims}
    if coming - own or (template.edited and own - coming):
        raise UncountableError("its controller's template has other resourceClaims")


def _claimed(
    pod: Pod, claims: list[ResourceClaim | None], objects: DeviceObjects
) -> Iterator[tuple[Selection, int | None]]:
    for entry, claim in zip(pod.device_claims, claims, strict=True):
        if not entry.name:
            continue
        if not entry.template:
            raise UncountableError(f"it uses the named ResourceClaim {entry.claim}, not a template")
        if claim is not None and claim.owner != pod.uid:
            raise UncountableError(f"the ResourceClaim {entry.claim} is shared")
        for_new_pod = objects.templates.get(f"{pod.namespace}/{entry.template}")
        spec = for_new_pod if pod.node or claim is None else claim.spec
        if spec is None:
            raise UncountableError(f"the ResourceClaimTemplate {entry.template} was not found")
        if spec.problem:
            raise UncountableError(f"the claim {entry.name} uses {spec.problem}")
        yield from spec.requests


def _as_resources(pod: Pod, extended: Mapping[str, Selection]) -> Iterator[tuple[Selection, int]]:
    for name, amount in pod.requests.amounts.items():
        if amount and name in extended:
            yield extended[name], amount
        elif "/" in name and name in pod.devices:
            raise UncountableError(f"{name} is served by a device plugin too, or not by exactly one DeviceClass")
