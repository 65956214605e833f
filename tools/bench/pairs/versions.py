"""Installs another commit beside this checkout, with its own locked dependencies and on the same Python."""

import fcntl
import os
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from bench import commits
from controlplane import build

_UV: Final = commits.ROOT / "build/uv/bin/uv"


class PairError(RuntimeError):
    """A pair cannot be measured; the message says why."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Version:
    """A source tree, and the Python of the virtual environment in which it is installed."""

    tree: Path
    python: Path

    @property
    def bayplan(self) -> Path:
        """The path of its command."""
        return self.python.with_name("bayplan")

    def compile(self) -> None:
        """Write the bytecode of the shipped packages, so that no measured start has to."""
        packages = [package for package in commits.SHIPPED if (self.tree / package).exists()]
        subprocess.run([self.python, "-m", "compileall", "-q", *packages], cwd=self.tree, check=True)


def this_checkout() -> Version:
    """Return the version that is running, with its uncommitted changes."""
    return Version(tree=commits.ROOT, python=Path(sys.executable))


def install(commit: str) -> Version:
    """Return a commit's installation in the cache. The first call for a commit and a Python makes it."""
    folder = build.cache_root() / "beside" / commit
    folder.mkdir(parents=True, exist_ok=True)
    # One for each Python, since an environment stays tied to the interpreter that it was made from.
    environment = folder / f"venv-{build.build_key({'python': os.fsencode(sys.base_prefix)}, (sys.version,))}"
    version = Version(tree=folder / "tree", python=environment / "bin" / "python")
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not version.tree.exists():
            _unpack(commit, version.tree)
        _install_dependencies(version.tree, environment)
    return version


def _unpack(commit: str, tree: Path) -> None:
    print(f"installing {commit} into {tree.parent} (first run only)", flush=True)
    unfinished = tree.with_name("unfinished")
    shutil.rmtree(unfinished, ignore_errors=True)
    unfinished.mkdir()
    archive = subprocess.check_output(["git", "archive", commit], cwd=commits.ROOT)  # noqa: S607
    subprocess.run(["tar", "-x"], input=archive, cwd=unfinished, check=True)  # noqa: S607
    unfinished.rename(tree)


def _install_dependencies(tree: Path, environment: Path) -> None:
    """Install what the commit's uv.lock names. This does nothing if all of it is there."""
    if not _UV.exists():
        raise PairError(f"expected uv at {_UV}: start pairs with `make bench`, which installs it")
    interpreter = Path(sys.executable).resolve()
    options = ["--quiet", "--frozen", "--no-dev", "--all-extras", "--compile-bytecode", f"--python={interpreter}"]
    variables = os.environ | {"UV_PROJECT_ENVIRONMENT": str(environment), "UV_PYTHON_DOWNLOADS": "never"}
    if subprocess.run([_UV, "sync", *options], cwd=tree, env=variables, check=False).returncode:
        raise PairError(f"could not install the locked dependencies of {tree}; uv's message is above")
