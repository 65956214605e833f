"""However a run ends, its nodes leave nothing on the machine."""

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from controlplane.nodes import machine
from controlplane.waiting import wait_until

RUN = """
import signal
from controlplane import objects
from controlplane.nodes.cluster import real_cluster
from tests.e2e.scenes import Scene
from tests.nodes.workloads import workload

signal.signal(signal.SIGINT, signal.default_int_handler)
with real_cluster(1) as cluster:
    scene = Scene(cluster.plane)
    scene.create(objects.pod("web", workload()))
    scene.wait_ready("web", 1, timeout=120)
    print(cluster.plane.run.folder, *(program.pid for program in cluster.plane.programs.values()), flush=True)
    input()
"""


def settings():
    files = ["mounts", "net/route", "sys/vm/overcommit_memory", "sys/kernel/panic", "sys/net/ipv4/ip_forward"]
    return [*(Path("/proc", name).read_text() for name in files), os.uname(), machine.execute(["ip", "link"])]


@pytest.mark.parametrize("ending", ["exception", "SIGINT", "SIGKILL"])
def test_nothing_is_left(ending):
    before = settings()
    with subprocess.Popen([sys.executable, "-c", RUN], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as run:
        folder, *processes = run.stdout.readline().split()
        group = machine.cgroup_hierarchy() / Path(folder).name
        processes += [pid for file in group.rglob("cgroup.procs") for pid in file.read_text().split()]
        assert list(group.glob("node-1/kubepods/burstable/pod*"))
        assert settings() == before

        if ending != "exception":  # otherwise its input ends, and it fails with EOFError
            run.send_signal(signal.Signals[ending])
            run.wait()

    made = [Path(folder), group, *(Path("/proc", pid) for pid in processes)]
    wait_until(lambda: not any(map(Path.exists, made)), "all to be gone", seen=lambda: list(filter(Path.exists, made)))
    assert settings() == before
