"""A mutant counts as killed only if it is what makes a test fail."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

FILES = {
    "floor.py": """
class Floor:
    def allows(self, ready):
        return ready > 1 and bool(super())
allows = Floor().allows
""",
    "test_floor.py": """
import os
from floor import allows

def test_broken(): assert allows(0)
def test_flaky():
    if not os.path.exists("ran"):
        os.mkdir("ran")
        assert False
def test_floor(): assert not allows(1)
""",
    "conftest.py": """
import json, pytest
from pathlib import Path
from tests.mutants.patching import LoadedFunctions, Mutant
from tests.mutants.trials import Trials

def pytest_runtestloop(session):
    trials, found = Trials(LoadedFunctions([Path("floor.py")]), limit=1), {}
    for body in ("return ready >= 2", "return ready >= 1", "while True: pass"):
        mutant = Mutant("floor.py", 4, "Floor.allows", "", f"def allows(self, ready):\\n super()\\n {body}")
        try:
            found[body] = trials.find_killer(mutant, session.items)
        except TimeoutError:
            found[body] = "timed out"
    reached = {test: lines for test, (_, lines) in trials.measure(session.items).items()}
    Path("found.json").write_text(json.dumps([found, reached]))
    pytest.exit("done", 0)
""",
}


@pytest.mark.slow
def test_broken_flaky_and_endless_tests_kill_nothing(tmp_path):
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)
    env = os.environ | {"PYTHONPATH": str(Path(__file__).parents[2]), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}

    subprocess.run([sys.executable, "-m", "pytest", "--tb=no"], cwd=tmp_path, env=env, check=True)

    assert json.loads((tmp_path / "found.json").read_text()) == [
        {"return ready >= 2": None, "return ready >= 1": "test_floor.py::test_floor", "while True: pass": "timed out"},
        {"test_floor.py::test_flaky": [], "test_floor.py::test_floor": ["floor.py:4"]},
    ]
