"""A pytest plugin that uses the collected tests to kill a sample of mutants, and exits with 1 if too few die."""

import importlib
import json
from itertools import accumulate
from pathlib import Path

import pytest
import yaml

from tests.mutants.patching import LoadedFunctions, Mutant
from tests.mutants.sampling import draw_sample
from tests.mutants.trials import Trials

_HERE = Path(__file__).parent
_SCOPE = yaml.safe_load((_HERE / "scope.yaml").read_text())
_EQUIVALENT = yaml.safe_load((_HERE / "equivalent.yaml").read_text())
_RESULTS = Path("results.json")
_LEAST_KILLED = 0.95
_NEARBY_FACTOR = 10  # how much cheaper a test counts for mirroring the mutant's folder, and again for its file


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--seed", type=int, default=1, help="which sample of mutants to draw")
    parser.addoption("--mutants", type=int, default=240, help="the size of the sample")
    parser.addoption("--seconds", type=float, default=10, help="processor time of the tests for each mutant")


def pytest_configure(config: pytest.Config) -> None:
    config.args = _SCOPE["tests"]


def pytest_runtestloop(session: pytest.Session) -> None:
    if session.testsfailed:
        pytest.exit("some tests could not be collected", 2)
    options, say = session.config.option, session.config.get_terminal_writer().line
    paths = [path for name in _SCOPE["source"] for path in sorted(Path(name).glob("*.py")) or [Path(name)]]
    sample, total = draw_sample(paths, seed=options.seed, size=options.mutants)
    mutants = [one for one in sample if one.change not in _EQUIVALENT.get(f"{one.path}::{one.function}", ())]
    say(f"seed {options.seed}: {len(sample)} of {total} mutants, of which {len(sample) - len(mutants)} are equivalent")
    for path in paths:
        importlib.import_module(".".join(path.with_suffix("").parts))
    trials = Trials(LoadedFunctions(paths))

    measured, killers = _earlier_results(session.items)
    measured |= trials.measure([test for test in session.items if test.nodeid not in measured])
    killed = 0
    try:
        if failed := [test.nodeid for test in session.items if test.nodeid not in measured]:
            pytest.exit(f"expected the tests to pass without a mutant, got failures: {', '.join(failed)}", 2)
        for mutant in mutants:
            key, tests = f"{mutant} (line {mutant.line})", _tests_for(mutant, session.items, measured)
            count = sum(spent <= options.seconds for spent in accumulate(measured[one.nodeid][0] for one in tests))
            try:
                killers[key] = killers.get(key) or trials.find_killer(mutant, tests[:count])
            except TimeoutError:
                say(f"timed out: {key}")
                continue
            if killers[key]:
                killed += 1
            else:
                say(f"survived {count} of {len(tests)} tests: {key}")
    finally:
        _RESULTS.write_text(json.dumps([measured, killers]))
    rate = killed / max(len(mutants), 1)
    pytest.exit(
        f"{killed} of {len(mutants)} mutants died: {rate:.1%}, and the minimum is {_LEAST_KILLED:.0%}",
        int(rate < _LEAST_KILLED),
    )


def _earlier_results(tests: list[pytest.Item]) -> tuple[dict, dict]:
    """Return the last run's measurements and kills, except those of tests whose files have changed since."""
    if not _RESULTS.exists():
        return {}, {}
    measured, killers = json.loads(_RESULTS.read_text())
    same = {test.nodeid for test in tests if test.path.stat().st_mtime < _RESULTS.stat().st_mtime}
    kills = {mutant: test for mutant, test in killers.items() if test in same}
    return {test: measured[test] for test in same & measured.keys()}, kills


def _tests_for(mutant: Mutant, tests: list[pytest.Item], measured: dict) -> list[pytest.Item]:
    """Return the tests that reach a mutant, the cheap and nearby ones first."""
    path, statement = Path(mutant.path), f"{mutant.path}:{mutant.line}"
    mirrors = f"tests/{path.parent}/test_", f"tests/{path.parent}/test_{path.stem}"
    return sorted(
        (test for test in tests if statement in measured[test.nodeid][1]),
        key=lambda test: measured[test.nodeid][0] / _NEARBY_FACTOR ** sum(map(test.nodeid.startswith, mirrors)),
    )
