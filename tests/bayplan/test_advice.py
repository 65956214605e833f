"""All advice is a change of values.yaml, and none empties `enforce` or accepts any certificate."""

import re
from functools import cache

import pytest
import yaml

from tests.bayplan.shipped_strings import IN_WHEEL, ROOT, strings_in

CHART = ROOT / "deploy/chart"
VALUES = "|".join(yaml.safe_load((CHART / "values.yaml").read_text()))
ADVISES = r"(?i:\b(?:set|write|use|add|pass|with|or))\b[^.;]{0,3}"
EMPTIES = rf"{ADVISES}enforce: \[\]|out of `?enforce|empty `?enforce"
# These refuse a policy of 0.3.0 whose successor may move more pods, and offer a dry run of that.
OFFER_A_DRY_RUN = {"policies/model/removed.py", "deploy/chart/templates/_removed.tpl"}
REFUSED = {  # each with a text that breaks the rule
    r"--set\b(?!\.)|--reset-": "upgrade with --set-json",
    rf"(?<![-\w./])(?:{VALUES})(?:\.\w+)*=[\w{{]+\b(?<!=\{{)": "set `steering.gates=true`",
    rf"{ADVISES}kubelets: unverified": "write `kubelets: unverified`",
    rf"{ADVISES}[\w.]*insecureSkipVerify": "or set signals.kubelet.insecureSkipVerify",
    EMPTIES: "or set enforce: []",
    r"apply -k|(?i:kustomize)(?!-overlays)": "patch it with Kustomize",
}


@cache
def texts():
    """Return the strings of the shipped modules and the lines of the chart's templates, each with its file."""
    modules = [path for folder in IN_WHEEL["only-include"] for path in ROOT.glob(f"{folder}/**/*.py")]
    found = [(path, text) for path in modules for text in strings_in(path.read_text())]
    for path in CHART.glob("templates/*"):
        found += [(path, line) for line in re.sub(r"(?s)/\*.*?\*/", "", path.read_text()).splitlines()]
    return [(str(path.relative_to(ROOT)), text) for path, text in found]


@pytest.mark.parametrize("pattern", REFUSED, ids=REFUSED.values())
def test_no_text_gives_such_advice(pattern):
    refused = re.compile(pattern)
    exempt = OFFER_A_DRY_RUN if pattern == EMPTIES else ()

    assert refused.search(REFUSED[pattern])
    assert [(name, text) for name, text in texts() if name not in exempt and refused.search(text)] == []


def test_the_command_that_keeps_a_releases_values_is_spelled_once_in_each_language():
    names = [name for name, text in texts() if "reuse-values -f" in text]

    assert sorted(names) == ["bayplan/helm.py", "deploy/chart/templates/_notes.tpl"]
