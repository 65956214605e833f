"""Drains under the real Cluster Autoscaler at its default settings, with and without Bayplan."""

from contextlib import contextmanager

import pytest

from controlplane import objects
from controlplane.autoscaler import program, software
from controlplane.objects import NodeShape
from controlplane.observer import Observer
from controlplane.waiting import never, wait_until
from tests.e2e.drain_trials import trial

pytestmark = [
    pytest.mark.autoscaler,
    pytest.mark.timeout(1200),
    pytest.mark.parametrize("bayplan", [False, True], ids=["alone", "bayplan"]),
]


@contextmanager
def autoscaled(run, counts):
    """Run the autoscaler on nodes with so many pods, of the six that fit. Yield the last node, and those bought."""
    plane, bought = run.scene.plane, set()
    group = program.NodeGroup(plane, run.scene.namespace, NodeShape(cpu="4"))
    nodes = group.add(len(counts))
    for node, count in zip(nodes, counts, strict=True):
        for one in nodes:
            plane.admin.patch(f"/api/v1/nodes/{one}", {"spec": {"unschedulable": one != node}})
        for number in range(count):
            run.add(f"{node}-{number}")
        run.wait_whole()
    plane.kubectl("uncordon", *nodes)
    program.configure(group)
    with program.cluster_autoscaler(software.current(), group), Observer(plane.admin, "/api/v1/nodes") as watch:
        yield nodes[-1], bought
        run.wait_whole()
        never(lambda: not run.is_whole(), "another drain", during=30, interval=1)
        bought |= {change.body["metadata"]["name"] for change in watch.changes} - set(nodes)
        run.report(bought=len(bought))


@pytest.mark.parametrize(
    ("full", "pdbs"), [(True, False), (True, True), (False, True)], ids=["full", "full-pdbs", "pdbs"]
)
def test_scale_down(binaries, bayplan, full, pdbs):
    with trial(binaries, bayplan=bayplan) as run:
        with autoscaled(run, (5, 4, 3) if full else (4, 4, 4, 3)) as (node, bought):
            for app in run.wanted if pdbs else ():
                run.scene.create(objects.pdb(app, app=app, maxUnavailable=1))
            wait_until(lambda: not run.scene.api.find(f"/api/v1/nodes/{node}"), "a scale-down", timeout=900, interval=2)

        assert len(run.gaps()) == (0 if bayplan else 3)
        assert not bought


def test_kubectl_drain_in_a_full_cluster(binaries, bayplan):
    with trial(binaries, bayplan=bayplan) as run:
        with autoscaled(run, (6, 6)) as (node, bought):
            run.scene.plane.kubectl("drain", node)

        assert len(run.gaps()) == (0 if bayplan else 6)
        assert len(bought) == 1
