"""Trimmed lists keep every field that a decoder looks for."""

import random

import msgspec
import orjson
import pytest

from sources.kube import listing
from sources.kube.custom_resources import decode_record, encode_record
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.decode.trimming import KEPT, trimmed_list
from tests.descheduler.builders import make_record
from tests.eviction_records import random_record
from tests.raw import OLD, raw_deployment, raw_node, raw_pod, raw_stateful_set

RESOURCES = {"requests": {"cpu": "1"}, "limits": {"cpu": "2"}}
CONTAINER = {
    "name": "main",
    "image": "example.invalid/main",
    "restartPolicy": "Always",
    "restartPolicyRules": [{"action": "RestartAllContainers"}],
    "resources": RESOURCES,
    "ports": [{"containerPort": 80, "hostPort": 8080, "hostIP": "10.0.0.1", "protocol": "UDP"}],
    "volumeMounts": [{"name": "scratch", "mountPath": "/scratch", "bindMountOptions": ["noexec"]}],
}
GRANTED = {"name": "main", "resources": RESOURCES, "allocatedResources": {"cpu": "3"}}
SPEC = {
    "containers": [CONTAINER],
    "initContainers": [CONTAINER | {"name": "sidecar"}],
    "resources": RESOURCES,
    "hostNetwork": True,
    "hostUsers": False,
    "resourceClaims": [{"name": "gpu"}],
    "tolerations": [{"key": "a", "operator": "Equal", "value": "b", "effect": "NoExecute", "tolerationSeconds": 1}],
    "volumes": [
        {"name": "token", "projected": {}},
        {"name": "scratch", "emptyDir": {}},
        {"name": "host", "hostPath": {"path": "/"}},
        {"name": "own", "ephemeral": {}},
        {"name": "inline", "csi": {"driver": "d"}},
        {"name": "data", "persistentVolumeClaim": {"claimName": "data"}},
        {"name": "disk", "portworxVolume": {"volumeID": "v"}},
    ],
}
CONDITION = {"status": "False", "reason": "Unschedulable", "message": "no room", "lastTransitionTime": OLD}
STATUS = {
    "conditions": [CONDITION | {"type": "PodScheduled"}, {"type": "PodResizePending", "reason": "Infeasible"}],
    "containerStatuses": [GRANTED],
    "initContainerStatuses": [GRANTED | {"name": "sidecar"}],
    "resources": RESOURCES,
}
ROLLING = {"updateRevision": "db-2", "updatedReplicas": 1}
OBJECTS = {
    "running pod": ("Pod", listing.PODS, raw_pod()),
    "pod with everything": ("Pod", listing.PODS, raw_pod(node=None, patch={"spec": SPEC, "status": STATUS})),
    "lean pod": ("Pod", listing.LEAN_PODS, raw_pod(patch={"spec": SPEC})),
    "node": ("Node", listing.NODES, raw_node()),
    "deployment": ("Deployment", listing.DEPLOYMENTS, raw_deployment()),
    "replica set": ("ReplicaSet", listing.REPLICA_SETS, raw_deployment()),
    "stateful set": ("StatefulSet", listing.STATEFUL_SETS, raw_stateful_set(status=ROLLING)),
    "daemon set": ("DaemonSet", listing.DAEMON_SETS, raw_deployment()),
    "job": ("Job", listing.JOBS, raw_deployment()),
}


class KeptOnly(dict):
    """An object that fails the test when it is asked for a field that trimming drops, be it there or not."""

    def __init__(self, raw, kept):
        super().__init__({name: guarded(value, kept.get(name)) for name, value in raw.items()})
        self.kept = kept

    def __getitem__(self, name):
        return super().__getitem__(self._checked(name))

    def __contains__(self, name):
        return super().__contains__(self._checked(name))

    def get(self, name, default=None):
        """Return a field that is kept."""
        return super().get(self._checked(name), default)

    def _checked(self, name):
        assert name in self.kept, f"a decoder reads {name!r}, which trimming.py drops"
        return name


def guarded(value, kept):
    if kept is None or value is None:
        return value
    return [guarded(one, kept[0]) for one in value] if isinstance(kept, list) else KeptOnly(value, kept)


def page(kind, *items):
    return orjson.dumps({"kind": f"{kind}List", "metadata": {"resourceVersion": "7", "continue": "x"}, "items": items})


@pytest.mark.parametrize(("name", "kind", "raw"), OBJECTS.values(), ids=OBJECTS)
def test_a_trimmed_object_decodes_as_the_whole_one(name, kind, raw):
    (trimmed,) = trimmed_list(page(name, raw))["items"]

    assert kind.decode(trimmed) == kind.decode(guarded(raw, KEPT[name])) == kind.decode(raw)
    assert kind.key(trimmed) == kind.key(raw)


def test_the_page_keeps_its_metadata_and_loses_what_nothing_reads():
    raw = {"metadata": {"name": "a", "managedFields": [{}]}, "spec": {"containers": [{"env": []}]}, "status": None}

    found = trimmed_list(page("Pod", raw))

    assert found["metadata"] == {"resourceVersion": "7", "continue": "x"}
    assert found["items"] == [{"metadata": {"name": "a"}, "spec": {"containers": [{}]}, "status": None}]


@pytest.mark.parametrize(
    "payload",
    [page("Lease", {}), page("Pod", {"spec": {"containers": 3}}), page("Pod", {})[:-3], b"<html>"],
    ids=["other kind", "malformed item", "cut off", "no JSON"],
)
def test_anything_else_is_left_to_be_parsed_whole(payload):
    assert trimmed_list(payload) is None


def records_page(*items):
    """Return a list of custom resources, whose keys the API server sorts."""
    body = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "EvictionRecordList", "metadata": {}, "items": items}
    return orjson.dumps(body, option=orjson.OPT_SORT_KEYS)


def test_custom_resource_with_the_name_of_a_built_in_kind_is_not_trimmed():
    version = "apps.kruise.io/v1beta1"
    item = {"apiVersion": version, "kind": "StatefulSet", "metadata": {"name": "db"}, "spec": {"reserveOrdinals": [1]}}
    body = {"apiVersion": version, "kind": "StatefulSetList", "metadata": {}, "items": [item]}

    assert trimmed_list(orjson.dumps(body, option=orjson.OPT_SORT_KEYS)) is None


def stored_record(record):
    raw = encode_record(record, "bayplan-system")
    raw["metadata"] |= {"creationTimestamp": OLD, "resourceVersion": "7", "managedFields": [{}]}
    return raw


@pytest.mark.parametrize("seed", range(10))
def test_a_record_is_parsed_only_when_it_is_decoded(seed):
    raw = stored_record(random_record("a", random.Random(seed)))

    (trimmed,) = trimmed_list(records_page(raw))["items"]

    assert isinstance(trimmed["spec"], msgspec.Raw)
    assert decode_record(trimmed) == decode_record(raw)


@pytest.mark.parametrize("spec", [None, "text", {}])
def test_a_malformed_record_is_still_malformed(spec):
    (trimmed,) = trimmed_list(records_page(stored_record(make_record()) | {"spec": spec}))["items"]

    with pytest.raises(MalformedObject):
        decode_checked(decode_record, trimmed)
