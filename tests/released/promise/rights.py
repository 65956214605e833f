"""What a chart grants for some values: the roles of each account, and the ports that are open to any address."""

import itertools

from tests.e2e.charts import OWNERS, by_identity, helm

ENFORCE = {"eviction": {"mode": "enforce"}}
V2 = {"preset": "recommended-v2"}
SHOP = ENFORCE | {"scope": {"namespaces": {"include": ["shop"]}}}
VALUES = {  # a release that does not know some values has no record of them
    "defaults": {},
    **{name: {"layout": name} for name in ("control-plane-host", "service", "descheduler")},
    **{name: {"preset": name} for name in ("cautious", "metrics-server", "paper", "recommended", "standalone")},
    "loop with page": {"descheduler": {"kind": "Deployment"}, "page": {"enabled": True}},
    "enforcing": {"policy": ENFORCE},
    "enforcing in shop": {"policy": SHOP},
    "optional rights": {"policy": {"plan": {"nominate": True}, "eviction": {"scalableOwners": OWNERS}}},
    "lists dropped": {"policy": {"eviction": {"limits": None}, "slos": None}},
    "another Prometheus": {"policy": {"signals": {"prometheus": {"url": "metrics.example:8428"}}}},
    "whole policy": {"policyText": "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\neviction: {mode: enforce}"},
    "quick start": {"kubelets": "unverified"},
    "quick start, enforcing in shop": {"kubelets": "unverified", "policy": SHOP},
    "kubelets for a named preset": {"kubelets": "verified", "preset": "kubelet-psi"},
    "alone and surging": {"layout": "descheduler", "preset": "recommended", "policy": ENFORCE},
    "consolidation": {"preset": "recommended", "consolidation": {"enabled": True}},
    "extended fence": {"preset": "recommended", "surge": {"fence": "extended"}, "policy": SHOP},
    "drains": {"drains": {"enabled": True}, "policy": SHOP},
    "drains with cert-manager": {"drains": {"enabled": True, "certManager": True}},
    "webhook": {"layout": "webhook"},
    "gates and page": {"layout": "webhook", "steering": {"gates": True}, "page": {"enabled": True}, "policy": SHOP},
    "v2 observing": V2 | {"enforce": []},
    **{
        f"v2 in shop, {layout}": V2 | {"layout": layout, "enforce": ["shop"]}
        for layout in ("base", "control-plane-host", "service", "webhook", "descheduler")
    },
    "v2 everywhere, from kubelets": V2 | {"layout": "webhook", "kubelets": "verified", "enforce": ["*"]},
    "v2 as a CronJob": V2 | {"enforce": ["shop"], "descheduler": {"kind": "CronJob"}},
}


def rights_of(chart, values):
    """Return a line for each right that the chart grants with these values."""
    objects = by_identity(helm("template", "bayplan", chart, "--kube-version=v1.37.2", values=values))
    return {*_by_roles(objects), *_open_ports(objects)}


def _by_roles(objects):
    for (kind, namespace, _), binding in objects.items():
        if not kind.endswith("RoleBinding"):
            continue
        role, name = binding["roleRef"]["kind"], binding["roleRef"]["name"]
        found = objects.get((role, namespace if role == "Role" else None, name))
        granted = [f"act as {name}"] if found is None else _granted(found["rules"])  # Kubernetes has the former
        for subject, right in itertools.product(binding["subjects"], granted):
            yield f"{subject['name']} in {namespace or '*'}: {right}"


def _granted(rules):
    for rule in rules:
        parts = (rule["verbs"], rule["resources"], rule["apiGroups"], rule.get("resourceNames", [""]))
        for verb, resource, group, name in itertools.product(*parts):
            yield " ".join(filter(None, (verb, f"{resource}.{group}".rstrip("."), name)))


def _open_ports(objects):
    for (kind, _, _), raw in objects.items():
        for rule in raw["spec"].get("egress", ()) if kind == "NetworkPolicy" else ():
            for port in () if rule.get("to") else rule.get("ports") or [{"port": "*"}]:
                yield f"any address: connect {port['port']}/{port.get('protocol', 'TCP')}"
