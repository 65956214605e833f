"""Takes the commands from the installation guide and runs them in a shell, as its reader does."""

import os
import re
import shutil
import subprocess
import sys
from importlib.metadata import version
from pathlib import Path

import yaml

from controlplane.processes import Command
from releasing import pages
from simulator.kube.objects import merged
from tests.e2e.charts import HELM
from tests.manifests import DEPLOY
from tests.samples import samples_in

ROOT = DEPLOY.parent
REGISTRY = "registry.invalid"
OWN_SCHEDULER = "Add the extender to kube-scheduler"
TEMPLATE = "Install with kubectl or Kustomize"
PAGES = ("install.md", "setup/layouts.md", "setup/platforms.md")
PROTECT = "tasks/protect-a-service"
MEND = "tasks/fix-placement"
RELIEVE = "tasks/rebalance-nodes"
DRAIN = "tasks/drain-without-downtime"
MAKE_ROOM = "tasks/make-room"
FEWER_NODES = "tasks/run-fewer-nodes"
UPGRADE = "operate/upgrade"
JOBS = (PROTECT, MEND, RELIEVE, DRAIN, MAKE_ROOM, FEWER_NODES, UPGRADE)
_YAML = re.compile(r"(?s)```yaml\n(.*?)```")


def read(page):
    """Return a page as it reads while nothing is published, so that its commands install this checkout."""
    return pages.render((ROOT / page).read_text(), page=page, release=None)


def section(heading):
    """Return the section whose heading begins like this, such as "5.", or a job's page, with the registry filled in."""
    if heading in JOBS:
        return read(f"docs/{heading}.md").replace("REGISTRY", REGISTRY)
    is_step = heading[0].isdigit()
    manual = "".join(read(f"docs/{page}") for page in (["install.md"] if is_step else PAGES))
    (found,) = [text for text in manual.split("\n## ") if text.startswith(heading)]
    return found.replace("REGISTRY", REGISTRY)


def commands(heading):
    """Return the commands in the `console` blocks of a section or a job's page."""
    return [sample.command for sample in samples_in(section(heading))]


def quick_start():
    """Return the README's three commands: assess, install, and the upgrade that applies a change of values.yaml."""
    return [readme_command(words) for words in ("bayplan assess", "helm install", "helm upgrade")]


def readme_command(words):
    """Return the README's one command that has these words, from a block or from a sentence."""
    text = read("README.md").replace("REGISTRY", REGISTRY)
    in_blocks = [sample.command.partition(" # ")[0].strip() for sample in samples_in(text)]
    (found,) = {line for line in (*in_blocks, *re.findall(r"`(bayplan [^`]+)`", text)) if words in line}
    return found


def readme_yaml(words):
    """Return the README's one block of YAML that has these words."""
    (found,) = [one for one in _YAML.findall(read("README.md")) if words in one]
    return found


def readme_values():
    """Return the README's blocks for values.yaml, in its order."""
    return [one for one in _YAML.findall(read("README.md")) if one.startswith("# values.yaml\n")]


def add_kubelet_config(plane, *, signed=False):
    """Leave kubeadm's ConfigMap, by which `assess` sees whether the cluster's CA signs the kubelets' certificates."""
    data = {"kubelet": "serverTLSBootstrap: true" if signed else "{}"}
    maps = "/api/v1/namespaces/kube-system/configmaps"
    if not plane.admin.find(f"{maps}/kubelet-config"):
        plane.admin.create(maps, {"metadata": {"name": "kubelet-config"}, "data": data})


def command(heading, words):
    """Return the one command of a section that has these words, from a block or from a sentence."""
    (found,) = [one for one in (*commands(heading), *re.findall(r"`([^`\n]+)`", section(heading))) if words in one]
    return found


def images():
    """Return the archive of `make images` for each name that step 1 builds."""
    names = ("bayplan-extender", "bayplan-descheduler")
    return {f"{REGISTRY}/{name}:{version('bayplan')}": ROOT / f"build/images/{name}.tar" for name in names}


def namespace_command():
    """Return the manual's command that makes the namespace for the rendered chart."""
    return command(TEMPLATE, "apply -f deploy/recipes/namespace.yaml")


def apply_command():
    """Return the manual's command that applies the rendered chart."""
    return command(TEMPLATE, "apply -f bayplan.yaml")


class Checkout:
    """A folder with a copy of deploy/, which is also the home of an administrator with kubectl, Helm and bayplan."""

    def __init__(self, folder, plane):
        self.folder = folder
        self._plane = plane
        self._pasted = set()  # top-level keys
        shutil.copytree(DEPLOY, folder / "deploy")
        (folder / ".kube").mkdir()
        shutil.copy(plane.admin_kubeconfig, folder / ".kube/config")
        path = [plane.binaries.folder, HELM.parent, Path(sys.executable).parent, os.defpath]
        self._shell = ["env", "-i", f"--chdir={folder}", f"HOME={folder}", f"PATH={':'.join(map(str, path))}"]
        self._shell += ["bash", "--norc", "-o", "pipefail", "-c"]

    def attempt(self, line):
        """Run a command; return its exit code and all that it printed."""
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        done = subprocess.run([*self._shell, line], text=True, check=False, **streams)
        print(f"$ {line}\n{done.stdout}")  # noqa: T201  # pytest shows the transcript of a test that fails
        return done.returncode, done.stdout

    def run(self, *lines):
        """Run commands that must succeed; return all that they printed."""
        printed = ""
        for line in lines:
            code, output = self.attempt(line)
            assert code == 0, f"`{line}` ended with {code}:\n{output}"
            printed += output
        return printed

    def terminal(self, line, ready):
        """Return a command that keeps running while it is entered."""
        return self._plane.run.program(Command(name="terminal", arguments=[*self._shell, line], ready=ready))

    def edit(self, name, old, new):
        """Replace text in a file."""
        text = (self.folder / name).read_text()
        assert old in text
        (self.folder / name).write_text(text.replace(old, new))

    def edit_values(self, text):
        """Add YAML to values.yaml, as a reader does who is told to. Settings that are there already are replaced."""
        file = self.folder / "values.yaml"
        values = merged(yaml.safe_load(file.read_text()), yaml.safe_load(text))
        file.write_text(yaml.safe_dump(values))

    def paste_values(self, text):
        """Append a block of the guide to values.yaml as text. Only a key of an earlier block is merged by hand."""
        keys = yaml.safe_load(text).keys()
        if keys & self._pasted:
            self.edit_values(text)
        else:
            with (self.folder / "values.yaml").open("a") as file:
                file.write(text)
        self._pasted |= keys

    def render(self):
        """Write bayplan.yaml from values.yaml, for the cluster's version, as the manual says."""
        found = self._plane.admin.get("/version")["gitVersion"]
        return self.run(command(TEMPLATE, "> bayplan.yaml").replace("VERSION", found))

    def enforce(self):
        """Let Bayplan act in the shop as the README says; return what Helm printed."""
        self.paste_values(readme_yaml("enforce: "))
        return self.run(readme_command("helm upgrade"))
