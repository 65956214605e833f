"""Ansible from PyPI, in an environment of its own, and its module `kubernetes.core.k8s_drain`."""

import json
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Final

from controlplane import build
from controlplane.cluster import ControlPlane
from controlplane.processes import Command

_PACKAGES: Final = ("ansible==12.3.0", "ansible-core==2.19.15", "kubernetes==37.0.2")  # with kubernetes.core 6.2.0


def current() -> Path:
    """Return the folder where the environment belongs, installed or not."""
    return build.cache_root() / f"ansible-{build.build_key({}, [*_PACKAGES, sys.version])}"


def ensure(say: build.Say = print) -> Path:
    """Return the folder of the environment, installing it first if it is not in the cache."""
    folder = current()
    folder.parent.mkdir(parents=True, exist_ok=True)
    with build.only_builder(folder.with_suffix(".lock"), say):
        if not folder.exists():
            say(f"fetching {', '.join(_PACKAGES)} from PyPI (first run only)")
            _install(folder)
    return folder


def _install(folder: Path) -> None:
    with tempfile.TemporaryDirectory(prefix=".building-", dir=folder.parent) as name:
        made = Path(name, "environment")
        steps = (
            [sys.executable, "-P", "-m", "venv", str(made)],
            [str(made / "bin/python"), "-P", "-m", "pip", "install", "--quiet", "--no-compile", *_PACKAGES],
        )
        for step in steps:
            done = subprocess.run(step, capture_output=True, text=True, check=False)
            if done.returncode:
                raise build.BuildError(f"cannot install Ansible: {done.stderr.strip()[-1000:]}")
        made.rename(folder)


def drain(plane: ControlPlane, node: str) -> str | None:
    """Run `k8s_drain` once, at its defaults and as the administrator. Return its output if it fails."""
    options = json.dumps({"name": node, "kubeconfig": str(plane.admin_kubeconfig)})
    # Not bin/ansible, which names the folder that the environment was made in.
    arguments = [str(current() / "bin/python"), "-P", "-m", "ansible", "adhoc", "localhost"]
    arguments += ["--module-name=kubernetes.core.k8s_drain", f"--args={options}"]
    environment = dict.fromkeys(("ANSIBLE_HOME", "ANSIBLE_REMOTE_TMP", "TMPDIR"), str(plane.run.subfolder("ansible")))
    environment |= {"ANSIBLE_CONFIG": str(plane.run.write("ansible.cfg", "")), "LC_ALL": "C.UTF-8"}
    output = plane.run.write("ansible.out", "")
    command = Command(name="ansible", arguments=arguments, environment=environment, output=output)
    with plane.run.program(command) as program:
        return (output.read_text() or program.tail()) if program.wait_ended(timeout=180) else None
