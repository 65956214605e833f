"""The real kube-scheduler starts with the file that `bayplan assess` prints, and keeps the settings of its flags."""

import json
import subprocess

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from controlplane import objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.processes import Command
from controlplane.waiting import http_ok

MIRROR = {"kubernetes.io/config.mirror": "1", "kubernetes.io/config.source": "file"}
PODS = "/api/v1/namespaces/kube-system/pods"


@pytest.fixture
def plane(binaries):
    """A control plane of its own: `assess` prints no file if another test has installed Bayplan in the shared one."""
    with ControlPlane(binaries, ControlPlaneOptions()) as started:
        yield started


def printed_file(plane, flags):
    """Show a static kube-scheduler with these flags to `bayplan assess`, and return the file that it prints."""
    pod = objects.pod("kube-scheduler-hardened", objects.PodShape(annotations=MIRROR, spec={"nodeName": "hardened"}))
    pod["spec"]["containers"][0] |= {"command": ["kube-scheduler"], "args": flags}
    plane.admin.create(PODS, pod)
    try:
        words = ["assess", "-ojson", "--layout=control-plane-host", f"--kubeconfig={plane.admin_kubeconfig}"]
        return json.loads(CliRunner().invoke(main, words, catch_exceptions=False).stdout)["schedulerConfiguration"]
    finally:
        plane.kubectl("-n", "kube-system", "delete", "pod", "kube-scheduler-hardened", "--force")


def settings_in_force(plane, flags):
    """Return the configuration with which kube-scheduler would run."""
    file = plane.run.subfolder("in-force") / "configuration.yaml"
    command = [plane.binaries.path("kube-scheduler"), *flags, "--secure-port=0", f"--write-config-to={file}"]
    subprocess.run(command, check=True, capture_output=True)
    return yaml.safe_load(file.read_text())


def test_the_printed_file_adds_the_extender_and_changes_nothing_else(plane):
    flags = ["--kubeconfig", str(plane.scheduler_kubeconfig), "--profiling=false", "--contention-profiling=false"]
    flags += ["--kube-api-qps=75.5", "--kube-api-burst=150", "--kube-api-content-type=application/json"]

    with_file = [*flags, f"--config={plane.run.write('hardened.yaml', printed_file(plane, flags))}"]

    before = settings_in_force(plane, flags)
    after = settings_in_force(plane, with_file)
    assert {key for key in after if after[key] != before.get(key)} == {"extenders"}
    assert (after["enableProfiling"], after["clientConnection"]["qps"]) == (False, 75.5)

    port = plane.run.port("hardened")
    certificates = plane.run.subfolder("hardened")
    serving = ["--bind-address=127.0.0.1", f"--secure-port={port}", f"--cert-dir={certificates}"]
    serving += ["--authorization-always-allow-paths=/readyz,/debug/pprof/"]
    ca_file = certificates / "kube-scheduler.crt"
    command = Command(
        name="hardened",
        arguments=[plane.binaries.path("kube-scheduler"), *with_file, *serving],
        ready=http_ok(f"https://127.0.0.1:{port}/readyz", ca_file=ca_file),
    )
    with plane.run.program(command):
        assert not http_ok(f"https://127.0.0.1:{port}/debug/pprof/", ca_file=ca_file)()
