"""`assess`, `explain` and consolidation agree on workloads with state or injected volumes."""

import json
from pathlib import Path

import pytest

from policies.model.loading import load
from policies.values.pods import MOVE_FOR_LOAD
from policies.values.surges import SURGE
from simulator.kube.objects import merged
from tests.bayplan.assess.saved_workload import (
    AGENT,
    CLAIM,
    KEYS,
    MAIN,
    REDIS,
    WRITES,
    mobility,
    run,
    save,
)

READS = {"volumeMounts": [{"name": "data", "mountPath": "/data", "readOnly": True}]}


@pytest.fixture(autouse=True)
def _in_own_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def explain(pod):
    return " ".join(run("explain", "pod", pod, "--snapshot", "saved.json").split())


@pytest.mark.slow
@pytest.mark.parametrize(
    ("given", "check", "annotation"),
    [
        ({"spec": {"containers": [MAIN | REDIS]}}, "data-store", MOVE_FOR_LOAD),
        ({"spec": {"containers": [MAIN | WRITES], "volumes": [CLAIM]}}, "ready-floor", SURGE),
        ({"kind": "StatefulSet"}, "stateful-set", MOVE_FOR_LOAD),
    ],
)
def test_every_command_holds_it_until_it_opts_in(given, check, annotation):
    pod = save(**given)
    (hold,) = mobility()["holds"]
    assert (hold["rail"], annotation in hold["remedy"]) == (check, True)
    assert f"blocked by the safety check {check}" in run("assess", "saved.json")
    assert f'not annotated {annotation}: "true"' in explain(pod)

    pod = save(**given, opt_in=annotation)
    assert mobility()["holds"] == []
    assert check not in run("assess", "saved.json")
    assert "not annotated" not in explain(pod)


@pytest.mark.slow
def test_every_command_holds_an_unmeasured_worker_until_it_opts_in():
    worker = {"containers": [MAIN | {"args": ["celery", "worker"]}]}
    pod = save(worker, replicas=2)
    (hold,) = mobility()["holds"]
    assert (hold["rail"], MOVE_FOR_LOAD in hold["remedy"]) == ("work-in-progress", True)
    assert f"annotate deployment app {MOVE_FOR_LOAD}=true" in run("assess", "saved.json", "-ocsv")
    assert '"celery" in its name, image or command suggests work in progress' in explain(pod)

    pod = save(worker, replicas=2, opt_in=MOVE_FOR_LOAD)
    assert mobility()["holds"] == []
    assert "work in progress" not in explain(pod)


@pytest.mark.parametrize(
    ("spec", "movable"),
    [
        ({"initContainers": [REDIS]}, 1),
        ({"initContainers": [REDIS | {"restartPolicy": "Always"}]}, 0),
        ({"containers": [MAIN, REDIS]}, 0),
        ({"containers": [MAIN | READS], "volumes": [CLAIM]}, 1),
        ({"containers": [MAIN | WRITES], "volumes": [merged(CLAIM, {"persistentVolumeClaim": {"readOnly": True}})]}, 1),
        ({"containers": [MAIN | READS], "initContainers": [{"name": "fill"} | WRITES], "volumes": [CLAIM]}, 0),
        ({"containers": [MAIN | READS], "volumes": [CLAIM, CLAIM | {"name": "device"}]}, 0),
        ({"containers": [MAIN | WRITES], "volumes": [{"name": "data", "nfs": {"path": "/"}}]}, 0),
        ({"containers": [MAIN | READS], "volumes": [{"name": "data", "nfs": {"path": "/"}}]}, 1),
    ],
)
def test_every_container_and_mount_counts(spec, movable):
    save(spec)

    found = mobility()

    assert (found["pods"], found["movable"]) == (1, movable)


def test_more_replicas_are_not_advised_for_what_must_run_alone():
    save(strategy={"type": "Recreate"})

    assert [(one["reason"], one["remedy"]) for one in mobility()["holds"]] == [("running alone by design", None)]


STATEFUL = {"injected": [AGENT], "kind": "StatefulSet", "opt_in": MOVE_FOR_LOAD}
PROPOSALS = {
    "injected": ({"injected": [AGENT]}, [["injected"]]),
    "either": ({"injected": [KEYS]}, [["injected"], ["memory"]]),
    "only both": ({"injected": [AGENT], "spec": {"volumes": [KEYS]}}, [["injected", "memory"]]),
    "the author's volume": ({"injected": [KEYS], "spec": {"volumes": [AGENT]}}, []),
    "a host path": ({"injected": [{"name": "agent", "hostPath": {"path": "/"}}]}, []),
    "held by another safety check": ({"injected": [KEYS], "spec": {"containers": [MAIN | REDIS]}}, []),
    "no template": ({"injected": [AGENT], "kinds": "nodes pods"}, []),
    "a standalone ReplicaSet": ({"injected": [AGENT], "kind": "ReplicaSet"}, []),
    "a StatefulSet": (STATEFUL, [["injected"]]),
    "another revision": (STATEFUL | {"labels": {"controller-revision-hash": "old"}}, []),
}


@pytest.mark.parametrize(("given", "proposed"), PROPOSALS.values(), ids=PROPOSALS)
def test_only_settings_that_would_free_a_pod_are_proposed(given, proposed):
    save(**given)

    found = mobility()

    assert [one["rail"] for one in found["holds"]] == ["local-storage"]
    assert [one["settings"] for one in found["releases"]] == proposed


@pytest.mark.slow
def test_the_proposal_frees_what_it_says_once_the_owner_takes_it():
    pod, file = save(**STATEFUL), Path("policy.yaml")
    file.write_text(json.loads(run("assess", "saved.json", "-ojson"))["policy"])

    assert "{injected: true} frees 3 pods, and discards agent" in run("assess", "saved.json")
    wide = run("explain", "pod", pod, "--snapshot", "saved.json", "-owide")
    assert "eviction.discardEmptyDirs.injected is true" in wide
    assert mobility("--policy", str(file))["movable"] == 0

    file.write_text(file.read_text() + "eviction: {discardEmptyDirs: {injected: true}}")
    assert mobility("--policy", str(file)) == {"pods": 3, "movable": 3, "holds": [], "releases": []}
    assert load(file.read_text(), file="policy").policy.eviction.discard_empty_dirs.matching
