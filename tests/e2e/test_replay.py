"""Recordings of a real control plane and Prometheus, replayed under two policies that differ in one safety check."""

import json
import signal
import subprocess
import sys
from pathlib import Path

import yaml

from controlplane import objects
from controlplane.objects import PodShape
from controlplane.waiting import wait_until
from simulator.kube.objects import merged
from tests.e2e.placing import resource

BAYPLAN = Path(sys.executable).with_name("bayplan")


def bayplan(line):
    return json.loads(subprocess.check_output([BAYPLAN, *line.split(), "-ojson"]))


def set_up(placing):
    """Put three replicas on a saturated node beside an idle one; return the policy, the largest pod and nodes."""
    scene = placing.scene
    (hot,) = scene.nodes(1)
    deployment = objects.deployment("web", 3, scene.here(PodShape(annotations={"example.org/note": "private"})))
    deployment["spec"]["template"]["spec"]["containers"][0]["env"] = [{"name": "PASSWORD", "value": "private"}]
    scene.create(deployment)
    names = [pod["metadata"]["name"] for pod in scene.wait_ready("web", 3)]
    scene.create(objects.pdb("web", app="web", minAvailable=2))
    (cool,) = scene.nodes(1)
    placing.measure(hot, cpu=1.2)
    placing.measure(cool, cpu=0.1)
    for name, cores in zip(names, (3, 2, 1), strict=True):
        placing.figures.figures.gauge("pod_cpu", cores, {"namespace": scene.namespace, "pod": name})
    cpu = resource("cpu", additive=True, pod="pod_cpu", podAge="time() - timestamp(pod_cpu)", podPer="allocatable")
    policy = placing.policy(signals={"resources": {"cpu": cpu}}, descheduleAfter="2s")
    policy |= {"enforce": [], "scope": {"schedulerNames": ["default-scheduler"]}, "eviction": {"minPodAge": "0s"}}
    return policy, f"{scene.namespace}/{names[0]}", hot, cool


def test_a_planted_difference_is_found_in_real_recordings(placing, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("KUBECONFIG", str(placing.scene.plane.admin_kubeconfig))
    policy, pod, hot, cool = set_up(placing)
    Path("new.yaml").write_text(yaml.safe_dump(policy))
    Path("old.yaml").write_text(yaml.safe_dump(merged(policy, {"eviction": {"minReadyReplicas": 3}})))
    real = wait_until(
        lambda: [one for one in placing.services.once(policy)["decisions"] if one["decision"] == "observed"],
        "the real descheduler to choose a pod",
    )

    watched = Path("watched.jsonl")
    with subprocess.Popen([BAYPLAN, "record", watched, "--policy=old.yaml", "--watch=1h"]) as recorder:
        try:
            wait_until(watched.exists, "the recording to begin", timeout=60)
            placing.scene.pod("latecomer", PodShape(cpu="1000"))
            wait_until(lambda: watched.read_text().partition('"latecomer"')[2].count("Samples") > 5, "the new pod")
        finally:
            recorder.send_signal(signal.SIGINT)
    assert recorder.returncode == 0
    assert "private" not in watched.read_text()

    report = bayplan("replay watched.jsonl --policy new.yaml --compare old.yaml --enforce")
    new, old = report["runs"]
    assert report["changedSettings"] == {"eviction.minReadyReplicas": [2, 3]}
    assert [(one["pod"], one["node"], one["destination"]) for one in new["evictions"]] == [(pod, hot, cool)]
    assert new["evictions"][0]["reason"] == real[0]["reason"]
    assert (old["evictions"], old["refusalsByRail"]["ready-floor"]) == ([], 3)
    (difference,) = report["differences"]
    assert difference["pod"] == pod
    assert difference["sides"][1].startswith("stays: blocked by ready-floor")
    assert f"{placing.scene.namespace}/latecomer" in [one["pod"] for one in new["waiting"]]

    bayplan("record past.jsonl --policy old.yaml --past 30s --mask")
    assert placing.scene.namespace not in Path("past.jsonl").read_text()
    masked = bayplan("replay past.jsonl --policy new.yaml --compare old.yaml --enforce")
    assert [one["totals"]["evictions"] for one in masked["runs"]] == [1, 0]
    assert placing.scene.evicted() == []
