"""Only a caller that is known to wait may be refused."""

import pytest

from policies.drains.add_ons import is_drainer
from policies.drains.callers import is_known_to_wait, why_exempt
from policies.model.drains import Drains
from policies.values.drains import Drainer, EvictionRequest
from tests.policies.drains.cases import POD, make_context, make_hold, make_surroundings, table, tainted

ACCOUNT = "system:serviceaccount:kube-system:"
BARE = {"has_options": False}
BY_KUBECTL = {"cordoned_by": "kubectl"}
BY_KARPENTER = {"node": tainted("karpenter.sh/disrupted")}
BY_AUTOSCALER = {"node": tainted("ToBeDeletedByClusterAutoscaler")}
CALLERS = {
    "kubectl": ({}, BY_KUBECTL, None, True),
    "oc": ({}, {"cordoned_by": "oc"}, None, True),
    "Ansible with a grace period, after kubectl's cordon": ({"grace_seconds": 0}, BY_KUBECTL, None, False),
    "the same, and a PDB has refused it": ({"grace_seconds": 10}, BY_KUBECTL, {"drainer": Drainer.KUBECTL}, False),
    "Cluster Autoscaler under another name": ({"grace_seconds": 10}, BY_AUTOSCALER, None, True),
    "kubectl in a pipeline": ({"caller": f"{ACCOUNT}deployer"}, BY_KUBECTL, None, True),
    "kubectl after an uncordon": ({}, {}, {"drainer": Drainer.KUBECTL}, True),
    "Ansible": (BARE, {"cordoned_by": "OpenAPI-Generator"}, None, False),
    "Ansible with a grace period": ({"grace_seconds": 10}, {"cordoned_by": "OpenAPI-Generator"}, None, False),
    "Ansible after kubectl's cordon": (BARE, BY_KUBECTL, None, False),
    "Ansible joins kubectl as the same user": (BARE, BY_KUBECTL, {"drainer": Drainer.KUBECTL}, False),
    "a script": ({}, {"cordoned_by": "janitor"}, None, False),
    "a script that has retried": ({}, {"cordoned_by": "janitor"}, {}, False),
    "a script joins another's hold": ({}, {}, {"caller": "other", "drainer": Drainer.PATIENT}, False),
    "a script on Karpenter's node": (BARE, BY_KARPENTER, None, False),
    "Karpenter by its name": (BARE | {"caller": f"{ACCOUNT}karpenter"}, BY_KARPENTER, None, True),
    "Karpenter under another name": ({}, BY_KARPENTER, None, True),
    "Cluster Autoscaler": (BARE | {"caller": "system:cluster-autoscaler"}, BY_AUTOSCALER, None, True),
    "an autoscaler's name alone": (BARE | {"caller": "my-autoscaler"}, BY_KUBECTL, None, False),
    "kured": (BARE | {"caller": f"{ACCOUNT}kured"}, {}, None, True),
    "a termination handler": (BARE | {"caller": f"{ACCOUNT}aws-node-termination-handler"}, {}, None, True),
    "an upgrade on EKS": (BARE | {"caller": "eks:node-manager"}, {}, None, True),
    "in heldCallers": (BARE | {"caller": "listed"}, {}, None, True),
    "a node that is gone": ({}, {"node": None}, None, False),
}


@table(("sent", "around", "hold", "expected"), CALLERS)
def test_known_to_wait(sent, around, hold, expected):
    request = EvictionRequest(namespace="default", pod=POD.name, **{"caller": "ops"} | sent)
    surroundings = make_surroundings(make_context({}), **around)
    settings = Drains.model_validate({"heldCallers": ["listed"]})

    assert is_known_to_wait(request, None if hold is None else make_hold(**hold), surroundings, settings) is expected


@pytest.mark.parametrize(
    ("account", "settings", "exempt"),
    [
        ("ops:descheduler-sa", {}, True),
        ("ops:vertical-pod-autoscaler-updater", {}, True),
        ("descheduler:kured", {}, False),
        ("ops:descheduler", {"patientCallers": ["*:descheduler"]}, False),
    ],
)
def test_exempt_by_name(account, settings, exempt):
    assert bool(why_exempt(f"system:serviceaccount:{account}", Drains.model_validate(settings))) == exempt


@pytest.mark.parametrize("caller", ["web", "system:serviceaccount:ops:web", "system:serviceaccount:default:db"])
def test_a_pod_runs_only_the_account_of_its_name_and_namespace(caller):
    assert not is_drainer(POD, caller)
