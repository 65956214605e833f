"""Workloads of every length of name find their use, by the presets' queries, saved copies of them and the kubelets."""

import re
import subprocess

import numpy as np
import pytest
import yaml

from policies.buoyancy.assumed_load import estimate_use_of
from policies.buoyancy.expected_use import HISTORY_POINTS, history_times
from policies.model.loading import load, load_preset
from policies.model.presets import preset_names, preset_text
from policies.model.workload_names import measured_name, measured_name_of_pod
from policies.scope import workload_of
from policies.values.pods import Owner
from policies.values.signals import Grid, ResourceReadings, SignalHistory, UseHistory
from tests.builders import NOW, make_pod

SAVED = '''"$1", "pod",
        "(.+?)(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|[0-9]+)"'''
WORDS = "payments-ledger-db-2-svc-reconciliation-"  # some of its parts look like the rest of a hash
SIGNALS = load_preset("recommended-v2").policy.signals


def named(length, shift=0):
    return f"{(WORDS * 8)[shift : shift + length - 1]}e".replace("-", "a", (WORDS[shift] == "-"))


def pod_of(deployment, template_hash="7d9f8b6c5d", suffix="x2x4z"):
    """Return a pod as the Deployment's controller and the API server name it."""
    replica_set = f"{deployment[: 252 - len(template_hash)]}-{template_hash}"
    owner, labels = Owner("ReplicaSet", replica_set, replica_set), {"pod-template-hash": template_hash}
    return make_pod(f"{replica_set}-"[:58] + suffix, owner=owner, labels=labels, cpu=1000, uid=replica_set + suffix)


def saved(preset):
    text, count = re.subn(r'"\$1\$2", "pod",\s+"[^"]+"', lambda _: SAVED, preset_text(preset))
    assert count
    return load(text, file="saved.yaml").policy.signals


@pytest.mark.slow
def test_every_pod_is_measured_under_the_name_that_is_looked_up():
    for length in range(1, 254):
        for shift in range(len(WORDS) if 46 <= length <= 60 else 1):
            for ends in (("7d9f8b6c5d", "x2x4z"), ("5456789c4", "24567"), ("f8b6c5d7", "bcdfg")):
                pod = pod_of(named(length, shift), *ends)
                assert measured_name_of_pod(str(pod)) == measured_name(workload_of(pod)), pod
                assert length > 56 or measured_name(workload_of(pod)) == f"default/{named(length, shift)}"


@pytest.mark.parametrize("preset", [name for name in preset_names() if "workload: >-" in preset_text(name)])
def test_saved_copy_asks_what_the_preset_asks(preset):
    now = load_preset(preset).policy.signals.queries("cpu")

    assert saved(preset).queries("cpu") == now


@pytest.mark.promtool
def test_prometheus_agrees_at_every_length(tmp_path):
    series, names = [], []
    for length in range(1, 254):
        pods = pod_of(named(length)), pod_of(named(length), "5456789c4", "24567")
        own = f'namespace="n{length}"'
        series += (f'container_cpu_usage_seconds_total{{{own},pod="{pod.name}",container="a"}}' for pod in pods)
        names.append(f'{{{own},workload="{measured_name(workload_of(pods[0])).partition("/")[2]}"}}')
    checks = [
        {
            "expr": SIGNALS.queries("cpu")[query],
            "eval_time": "2m",
            "exp_samples": [{"labels": one, "value": cores} for one in names],
        }
        for query, cores in (("workload", 2), ("history", 1))
    ]
    inputs = [{"series": one, "values": "0+15x10"} for one in series]
    test = {"tests": [{"interval": "15s", "input_series": inputs, "promql_expr_test": checks}]}
    (tmp_path / "test.yaml").write_text(yaml.dump(test, Dumper=yaml.CSafeDumper))

    done = subprocess.run(["promtool", "test", "rules", "test.yaml"], cwd=tmp_path, capture_output=True, check=False)  # noqa: S607

    assert done.returncode == 0, done.stdout + done.stderr


def known(pods, *, measured, history=True, asked=None):
    """Return the workloads with a ratio of use and those with a history, if these names use half a core each."""
    names = tuple(dict.fromkeys(measured))
    half = np.full((len(names), 1), 0.5)
    grid = Grid.of(names, values=half, states=np.zeros(half.shape, np.uint8), ages=half, verified=True)
    past = UseHistory(times=history_times(NOW), row=grid.row, values=np.tile(half, HISTORY_POINTS)) if history else None
    readings = {"cpu": ResourceReadings(node=Grid.empty(), workload=grid, history=past)}
    seen = SignalHistory(times=np.array([NOW]), step=15, resources=readings)
    use = estimate_use_of({"n1": pods}, seen, signals=SIGNALS, ratios_for=asked or pods)
    return {name for name, _ in use.ratios}, {name for name in map(workload_of, pods) if use.has_history(name, "cpu")}


@pytest.mark.parametrize("length", [46, 47, 56, 57, 58, 59, 63, 242, 253])
def test_long_workload_has_use_and_history(length):
    pods = [pod_of("web"), pod_of(named(length))]
    names = {*map(workload_of, pods)}

    assert known(pods, measured=[measured_name_of_pod(str(pod)) for pod in pods]) == (names, names)


@pytest.mark.parametrize(("length", "ends"), [(58, ("-api", "-worker")), (58, ("", "-worker")), (57, ("", "-worker"))])
def test_workloads_that_share_a_measured_name_have_no_use_unless_the_query_tells_them_apart(length, ends):
    pods = [pod_of(named(length) + end) for end in ends]
    shared, names = [measured_name_of_pod(str(pod)) for pod in pods], {*map(workload_of, pods)}

    assert known(pods, measured=shared) == (set(), set())
    assert known(pods, measured=shared, history=False, asked=pods[:1]) == (set(), set())
    assert known(pods, measured=names) == (names, names)
