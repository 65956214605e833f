"""What can be checked of real nodes without starting one."""

import pytest

from controlplane import build
from controlplane.nodes import images, machine, software


def test_one_line_names_all_that_a_machine_lacks(tmp_path, monkeypatch):
    monkeypatch.setattr("os.geteuid", lambda: 1000)
    (tmp_path / "mounts").write_text("cgroup2 /sys/fs/cgroup cgroup2 ro,relatime 0 0\n")

    assert machine.unsupported(tmp_path) == "real nodes need root, a writable cgroup v2, PSI (boot with psi=1)"


def test_kubelet_has_the_version_of_the_control_plane():
    assert software.KUBERNETES.flags == build.CONTROL_PLANE.flags


@pytest.mark.parametrize(
    ("name", "full"),
    [
        ("web:0.1", "docker.io/library/web:0.1"),
        ("shop/web", "docker.io/shop/web:latest"),
        ("localhost/web:1", "localhost/web:1"),
        ("registry:5000/web", "registry:5000/web:latest"),
    ],
)
def test_image_names_are_completed_as_containerd_does(name, full):
    assert images.qualified(name) == full
