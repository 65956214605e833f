"""The objects of DRA as the API server takes and returns them."""

from tests.raw import raw_workload

API, DRIVER = "resource.k8s.io/v1", "gpu.example.com"


def _object(kind, name, spec, **metadata):
    return {"apiVersion": API, "kind": kind, "metadata": {"name": name, **metadata}, "spec": spec}


def _selectors(*expressions):
    return {"selectors": [{"cel": {"expression": one}} for one in expressions if one]}


def raw_class(driver=DRIVER, **spec):
    return _object("DeviceClass", driver, _selectors(f"device.driver == '{driver}'") | spec)


def raw_device(number, *, memory=40, **more):
    attributes = {"model": {"string": f"A-{memory}"}, "index": {"int": number}, "firmware": {"version": "1.10.0"}}
    return {"name": f"gpu-{number}", "attributes": attributes, "capacity": {"memory": {"value": f"{memory}Gi"}}} | more


def raw_slice(node, devices=4, *, driver=DRIVER, generation=1, parts=1, **more):
    """Return a slice with the given devices, or with so many that have the fields in `more`."""
    devices = [raw_device(at, **more) for at in range(devices)] if isinstance(devices, int) else devices
    pool = {"name": node, "generation": generation, "resourceSliceCount": parts}
    spec = {"driver": driver, "nodeName": node, "pool": pool, "devices": devices}
    return _object("ResourceSlice", f"{node}-{driver}-{generation}", spec)


def raw_taint_rule(name="repair", effect="NoSchedule", **selector):
    return _object("DeviceTaintRule", name, {"deviceSelector": selector, "taint": {"key": "sick", "effect": effect}})


def asking(count=1, selector="", *, driver=DRIVER, **exactly):
    """Return the `devices` of a claim. A count of 0 asks for all."""
    amount = {"count": count} if count else {"allocationMode": "All"}
    exactly = {"deviceClassName": driver} | amount | _selectors(selector) | exactly
    return {"requests": [{"name": "gpu", "exactly": exactly}]}


def raw_claim_template(name, devices, namespace="default"):
    return _object("ResourceClaimTemplate", name, {"spec": {"devices": devices}}, namespace=namespace)


def claiming(template):
    """Return the part of a pod's spec that names a template."""
    return {"resourceClaims": [{"name": "gpu", "resourceClaimTemplateName": template}]}


def raw_resource_claim(name, devices, node=None, held=(), *, owner=None, **result):
    owners = [{"apiVersion": "v1", "kind": "Pod", "name": name, "uid": owner, "controller": True}] if owner else []
    raw = _object("ResourceClaim", name, {"devices": devices}, namespace="default", ownerReferences=owners)
    results = [{"request": "gpu", "driver": DRIVER, "pool": node, "device": f"gpu-{at}"} | result for at in held]
    return raw | {"status": {"allocation": {"devices": {"results": results}}} if held else {}}


def raw_claimant(name, devices, node=None, held=(), **fields):
    """Return a Deployment of one pod, with its template and its claim."""
    *owners, pod = raw_workload(name, nodes=[node], **fields)
    for spec in (pod["spec"], *(one["spec"]["template"]["spec"] for one in owners if "template" in one["spec"])):
        spec.update(claiming(name))
    pod["status"]["resourceClaimStatuses"] = [{"name": "gpu", "resourceClaimName": name}]
    claim = raw_resource_claim(name, devices, node, held, owner=pod["metadata"]["uid"])
    return [*owners, pod, raw_claim_template(name, devices), claim]
