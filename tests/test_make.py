"""`make` lists twelve targets, four of which take the name of another. The released targets keep their names."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
LISTED = "demo test format docs site test-long e2e measure push release clean help-all"
RELEASED = """
demo test format docs e2e lint imports types unit test-slow test-deep test-crashes test-gains test-differential
test-soak test-mutants record-behaviour test-versions fuzz coverage demo-cluster e2e-features e2e-as-shipped
e2e-installations e2e-jobs e2e-oldest e2e-versions e2e-surge e2e-drain-faults e2e-autoscaler e2e-karpenter
e2e-evictors e2e-rollouts e2e-nodes-short e2e-nodes e2e-kernels bench evaluate e2e-savings e2e-node-upgrade e2e-churn
e2e-landings screenshots site images push rehearse scan chart dist audit lint-workflows build-control-plane
build-nodes build-virtual-nodes debian-packages chromium clean
"""


def make(*arguments, folder=ROOT):
    """Run make, free from the variables of the make that runs the tests."""
    unset = [f"--unset={name}" for name in ("MAKEFLAGS", "SUITE", "STEP")]
    command = ["/usr/bin/env", *unset, f"PYTHON={sys.executable}", "make", "--no-print-directory", *arguments]
    return subprocess.run(command, cwd=folder, text=True, capture_output=True, check=False)


def names_in(printed):
    return re.findall(r"(?m)^  (\S+)", printed)


def test_make_lists_twelve_targets():
    assert names_in(make().stdout) == LISTED.split()


def test_every_released_target_is_still_there_and_in_the_long_list():
    targets = re.findall(r"(?m)^([a-z0-9-]+):.*## ", (ROOT / "Makefile").read_text())

    assert {*RELEASED.split()} <= {*targets}
    assert len(names_in(make("help-all").stdout)) == len(targets)


@pytest.mark.parametrize(
    ("arguments", "target"),
    [
        ("test-long SUITE=slow", "test-slow"),
        ("test-long SUITE=test-slow", "test-slow"),
        ("test-long SUITE=fuzz", "fuzz"),
        ("test-long SUITE=versions", "test-versions"),
        ("e2e SUITE=versions", "e2e-versions"),
        ("e2e SUITE=nodes-short", "e2e-nodes-short"),
        ("measure SUITE=bench", "bench"),
        ("release STEP=chart", "chart"),
    ],
)
def test_a_name_runs_its_target(arguments, target):
    assert make("MAKE=echo", *arguments.split()).stdout.split() == ["--no-print-directory", target]


@pytest.mark.parametrize(
    ("arguments", "problem"), [("measure", "a name is missing"), ("measure SUITE=slow", "there is no 'slow'")]
)
def test_a_wrong_name_fails_with_the_choices(arguments, problem):
    result = make(*arguments.split())

    assert result.returncode != 0
    assert problem in result.stderr
    assert names_in(result.stderr) == ["bench", "evaluate", "screenshots"]


def test_every_long_installation_is_in_a_file_that_the_nightly_run_takes():
    commands = make("--dry-run", "e2e-installations", "e2e-jobs").stdout

    files = [path for path in ROOT.glob("tests/e2e/test_*.py") if "mark.long_installation" in path.read_text()]

    assert files
    assert [path.name for path in files if f"tests/e2e/{path.name}" not in commands] == []


def test_only_and_args_reach_the_end_to_end_tests():
    commands = make("--dry-run", "e2e", "ONLY=checks", "ARGS=-x").stdout

    assert commands.count("tests.retrying") == 1
    assert "-k 'checks' -x" in commands


@pytest.fixture
def clone(tmp_path):
    """Return a folder with what make reads first, in which nothing is installed."""
    for name in ("Makefile", "pyproject.toml", "uv.lock", ".python-version"):
        shutil.copy(ROOT / name, tmp_path)
    return tmp_path


def python_that_is(version, folder):
    program = folder / f"python{version}"
    program.write_text(f"#!/bin/sh\necho {version}\n")
    program.chmod(0o755)
    return f"PYTHON={program}"


@pytest.mark.parametrize("version", ["3.13", "3.15", "3.14t"])
@pytest.mark.parametrize("target", ["demo", "test", "site", "help"])
def test_another_python_gets_one_sentence_before_anything_is_fetched(clone, version, target):
    result = make(target, python_that_is(version, clone), folder=clone)

    (sentence,) = result.stderr.splitlines()
    assert result.returncode != 0
    assert f"needs Python 3.14, but {clone}/python{version} is {version}: install it " in sentence
    assert f"`make {target} PYTHON=python3.14`" in sentence
    assert not result.stdout
    assert not (clone / "build").exists()


def test_make_takes_the_needed_python_where_python3_is_a_newer_one(clone):
    python_that_is("3.15", clone)
    (clone / "python3.15").rename(clone / "python3")
    command = ["/usr/bin/env", "-i", f"PATH={clone}", shutil.which("make"), "supported-python"]
    for name in ("bash", "cat"):
        (clone / name).symlink_to(shutil.which(name))

    without = subprocess.run(command, cwd=clone, text=True, capture_output=True, check=False)
    python_that_is("3.14", clone)
    beside = subprocess.run(command, cwd=clone, text=True, capture_output=True, check=False)

    assert "needs Python 3.14, but python3 is 3.15" in without.stderr
    assert (beside.returncode, beside.stderr) == (0, "")


def test_the_images_take_the_python_that_make_does():
    version = (ROOT / ".python-version").read_text().strip()

    for service in ("extender", "descheduler"):
        assert f"/python:{version}-slim\n" in (ROOT / f"deploy/images/Containerfile.{service}").read_text()


def test_without_any_python_make_says_so_and_can_still_clean(clone):
    assert "but absent is no Python 3" in make("demo", "PYTHON=absent", folder=clone).stderr
    assert make("clean", "PYTHON=absent", folder=clone).returncode == 0


@pytest.mark.parametrize(("target", "environment"), [("venv", ".venv"), ("demo", "build/demo")])
def test_an_environment_is_made_again_whenever_the_python_changes(clone, target, environment):
    for name in ("build/uv/bin/uv", "build/demo/bin/bayplan"):
        (clone / name).parent.mkdir(parents=True)
        (clone / name).symlink_to(shutil.which("true"))
    (clone / environment).mkdir(exist_ok=True)

    runs = []
    for version in ("3.14", "3.14", "3.15", "3.15", "3.14"):
        (clone / ".python-version").write_text(f"{version}\n")
        runs.append(make(target, python_that_is(version, clone), folder=clone))

    assert [run.returncode for run in runs] == [0] * 5
    assert ["uv sync" in run.stdout for run in runs] == [True, False, True, False, True]
