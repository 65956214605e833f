"""Observes the exit codes and the JSON of the commands that check, plan and run, given the releases' files."""

import json
import re
import tempfile
from pathlib import Path

from tests.stored import running

RUNS = """
--version
unknown
policy check
policy check missing.yaml
policy check policy.yaml --unknown
policy check policy.yaml --output json
policy check invalid.yaml
policy check invalid.yaml --output json
policy check --preset unknown
policy check presets-92ad70f0/kubelet-psi.yaml
policy check short-policy.yaml --output json
policy import descheduler-policy.yaml
policy import policy.yaml
policy preset
policy preset unknown
policy schema
snapshot save missing/saved.json
snapshot save saved.json --policy policy.yaml
snapshot save saved.json --kubeconfig nowhere.yaml
plan solve
plan solve missing.json
plan solve problem.json
plan solve snapshot.json --price much
plan solve snapshot.json --policy invalid.yaml
plan solve snapshot.json --policy policy.yaml --output json
plan solve saved.json --policy policy.yaml --output json --no-curve
plan solve --live --policy policy.yaml --output json --no-curve --solver released
plan replay problem.json --solver repaired
plan replay snapshot.json
plan show --output json
plan show plan-1 --output json
plan show unknown
plan show --kubeconfig nowhere.yaml
plan abort plan-1
plan abort
plan abort --kubeconfig nowhere.yaml
descheduler run --once --policy policy.yaml --output json
descheduler run --once --policy invalid.yaml
descheduler run --once --policy policy.yaml --interval 15
descheduler run --once --policy policy.yaml --kubeconfig nowhere.yaml
extender run --policy invalid.yaml
extender run --policy policy.yaml --host 10.0.0.7
extender run --policy policy.yaml --port 8889
extender run --policy policy.yaml --kubeconfig nowhere.yaml
"""
STEADY = {running.MOMENT: "a time", "http://127.0.0.1:.*": "an address", r"(?s).*\s.*": "a text"}


def outputs():
    """Return exit codes, and what is printed as JSON, of one run after the other on the same cluster."""
    found = {}
    with tempfile.TemporaryDirectory() as folder, running.surroundings(Path(folder)):
        for command in RUNS.strip().splitlines():
            result = running.run(command)
            found[command] = {"exit": int(result.exit_code)}
            if result.stdout.startswith(("{", "[")) and command != "policy schema":
                found[command]["json"] = steady(json.loads(result.stdout))
    return found


def steady(value, name=""):
    """Return a JSON value without what varies, and without prose, which may be said better."""
    if isinstance(value, float) or name == "counts":  # those are the solver's own steps
        return "a number"
    if isinstance(value, dict):
        return {key: steady(one, key) for key, one in value.items()}
    if isinstance(value, list):
        return [steady(one, name) for one in value]
    if not isinstance(value, str):
        return value
    for pattern, kind in STEADY.items():
        if re.fullmatch(pattern, value):
            return kind
    return "a hash" if "hash" in name.lower() else value
