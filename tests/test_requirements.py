"""An installation without the lock, as by pipx, gets packages that exist for its platform and work with Bayplan."""

import re
import tomllib
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.specifiers import SpecifierSet

from policies.feasibility.devices import selectors
from policies.values.formatting import INSTALL_OPTIMISER
from sources.prometheus import cloud

ROOT = Path(__file__).parents[1]
PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
EXTRAS = [line for extra in PROJECT["optional-dependencies"].values() for line in extra]
REQUIRED = {one.name: one for one in map(Requirement, [*PROJECT["dependencies"], *EXTRAS])}
LOCKED = {package["name"]: package for package in tomllib.loads((ROOT / "uv.lock").read_text())["package"]}
PYTHONS = [f"3.{minor}" for minor in range(8, 30)]
SUPPORTED = [*SpecifierSet(PROJECT["requires-python"]).filter(PYTHONS)]
# By `sys_platform` and `platform_machine`: the platform in a wheel's name.
PLATFORMS = {
    **{("linux", machine): f"manylinux.*{machine}" for machine in ("x86_64", "aarch64", "armv7l", "ppc64le", "s390x")},
    **{("darwin", machine): f"macosx.*{machine}" for machine in ("x86_64", "arm64")},
    **{("win32", machine): f"win_{machine.lower()}" for machine in ("AMD64", "ARM64")},
    ("freebsd14", "amd64"): "freebsd",
}


def has_wheel(name, python, platform):
    tag = f"cp{python.replace('.', '')}"
    return any(re.search(f"-{tag}-{tag}-{platform}", wheel["url"]) for wheel in LOCKED[name]["wheels"])


@pytest.mark.parametrize(("name", "breaking"), [("ortools", "10.0.0rc1"), ("ortools", "10.0"), ("gunicorn", "28.0")])
def test_a_version_that_breaks_bayplan_is_refused(name, breaking):
    assert not REQUIRED[name].specifier.contains(breaking, prereleases=True)
    assert LOCKED[name]["version"] in REQUIRED[name].specifier


def test_the_makefile_and_the_package_take_the_same_pythons_and_each_has_a_solver():
    classifiers = re.findall(r"Python :: (3\.\d+)", str(PROJECT["classifiers"]))

    assert SUPPORTED == classifiers == (ROOT / ".python-version").read_text().split()
    assert all(has_wheel("ortools", python, PLATFORMS["linux", "x86_64"]) for python in SUPPORTED)


@pytest.mark.parametrize(("system", "machine"), PLATFORMS)
@pytest.mark.parametrize("implementation", ["CPython", "PyPy"])
def test_the_library_for_selectors_is_required_exactly_where_it_has_a_wheel(system, machine, implementation):
    marker = REQUIRED["cel-expr-python"].marker
    where = {"sys_platform": system, "platform_machine": machine, "platform_python_implementation": implementation}

    required = [python for python in SUPPORTED if marker.evaluate(where | {"python_version": python})]

    built = [python for python in SUPPORTED if has_wheel("cel-expr-python", python, PLATFORMS[system, machine])]
    assert required == (built if implementation == "CPython" else [])


def test_messages_advise_the_versions_that_the_extras_hold():
    advice = " ".join([INSTALL_OPTIMISER, selectors._INSTALL, *cloud._INSTALL.values()])

    advised = {one.name: one.specifier for one in map(Requirement, re.findall("'(.*?)'", advice))}

    extras = PROJECT["optional-dependencies"]
    assert advised == {one.name: one.specifier for one in map(Requirement, [*extras["optimiser"], *extras["cloud"]])}
