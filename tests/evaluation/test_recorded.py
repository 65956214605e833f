"""The evaluation on recorded load, with generated traces."""

import io
import tarfile

import numpy as np
import pytest
from click.testing import CliRunner

from evaluation.experiments import ExperimentRun, ResultSet, RunResult
from evaluation.intervals import paired_ratio
from evaluation.recorded import convert, goals, services
from evaluation.recorded.clusters import CORES, KINDS, ClusterKind, build_cluster
from evaluation.recorded.judging import judge
from evaluation.recorded.strategies import BASELINE, CLAIRVOYANT, RECOMMENDED, STOCK, STRATEGIES, arm_policy
from evaluation.recorded.traces import MissingTraceError, load_trace, save_trace
from tests.evaluation.recorded_load import hot_node, waves


@pytest.fixture(autouse=True)
def data(tmp_path, monkeypatch):
    monkeypatch.setenv("BAYPLAN_DATA", str(tmp_path))
    return tmp_path


@pytest.mark.parametrize("ordinary", [False, True])
def test_a_cluster_has_the_density_and_requests_of_its_kind(ordinary):
    history = build_cluster(waves(), ClusterKind(nodes=10, ordinary=ordinary), seed=1)

    assert np.quantile(history.demand[history.start :].sum(axis=1), 0.99) == pytest.approx(0.8 * 10 * CORES)
    assert history.requests.sum() == pytest.approx(0.8 * 10 * CORES, rel=0.01)
    assert np.bincount(history.node, history.requests[:, 0]).max() <= CORES
    assert np.bincount(history.workload).min() == (1 if ordinary else 3)


@pytest.mark.parametrize("name", [name for name in STRATEGIES if name.startswith(("Low", "Koordinator"))])
def test_other_deschedulers_relieve_a_hot_node_and_spare_protected_pods(name):
    found = judge(hot_node(6), STRATEGIES[name]())

    assert found.node_demand[-1].max() <= 0.9
    assert 9 not in {move.pod for move in found.moves}


@pytest.mark.parametrize("name", [name for name in STRATEGIES if name.startswith("Trimaran")])
def test_trimaran_keeps_new_pods_off_a_hot_node(name):
    history = hot_node(2)
    history.rollouts[3] = [0]

    found = judge(history, STRATEGIES[name]())

    assert (found.hot_pod_time, found.moves) == (0, ())


def test_only_the_clairvoyant_rule_acts_before_a_node_is_hot():
    history = hot_node(100)
    history.demand[:10, 9] = 1

    first = [judge(history, STRATEGIES[name]()).moves[0].slot for name in (CLAIRVOYANT, RECOMMENDED)]

    assert first == [3, 11]


@pytest.mark.parametrize(("name", "moves"), [(STOCK, 0), (BASELINE, 1), (RECOMMENDED, 1)])
def test_the_services_make_the_moves_of_the_model(name, moves):
    history = hot_node(1)
    history.node[5] = 3  # the model does not rank an empty node behind the others

    played = services.play(history, None if name == STOCK else arm_policy(name), seed=0)
    modelled = judge(history, STRATEGIES[name]())

    assert played["replacements"] == played["on_checked_node"] == len(modelled.moves) == moves
    assert (played["hot_pod_time"] < 40) == bool(moves)


def test_the_goals_are_printed_for_each_variant(data, monkeypatch):
    save_trace(waves(), data / "usage" / "google.npz")
    monkeypatch.setitem(KINDS, "50 nodes", ClusterKind(nodes=3, peak=0.88))

    output = CliRunner().invoke(goals.main, ["--seeds", "0", "0", "--kind", "50 nodes", "--trace", "google", "price=9"])

    assert "| 50 nodes | google | price=9 | " in output.output
    assert " | 0.00 | " in output.output  # no move pays at that price


def test_a_missing_trace_says_how_to_make_it():
    with pytest.raises(MissingTraceError, match=r"google.npz not found: make it with `python -m evaluation.recorded"):
        load_trace("google")


def converted(name, source):
    output = CliRunner().invoke(convert.main, [name, str(source)])
    assert output.exit_code == 0, output.output
    return load_trace(name)


def test_googles_days_are_joined_by_job(data):
    with tarfile.open(data / "vms.tar.gz", "w:gz") as archive:
        for name, line in {"vm_7_1": b"26.135 6.2\n", "vm_7_10": b"5 6\n", "vm_8_2": b"1 1\n"}.items():
            member = tarfile.TarInfo(f"GCD_VMs/{name}")
            member.size = 288 * len(line)
            archive.addfile(member, io.BytesIO(288 * line))

    trace = converted("google", data / "vms.tar.gz")

    np.testing.assert_equal(trace.use[:, ::288], [[261, *[np.nan] * 8, 50]])


def test_planetlab_keeps_the_machines_of_both_days(data):
    for name, line in {"20110411/a": "11\n", "20110411/b": "1\n", "20110412/a": "3\n"}.items():
        (data / name).parent.mkdir(exist_ok=True)
        (data / name).write_text(288 * line)

    assert converted("planetlab", data).use[:, ::288].tolist() == [[110, 30]]


def test_bitbrains_is_put_on_a_grid_with_gaps(data):
    rows = [
        f"{1375308176 + at};\t2;\t5851.9;\t747.1;\t{share};\t8388608.0"
        for at, share in [(0, 12.5), (301, 50), (1200, 1)]
    ]
    (data / "1.csv").write_text("\n".join(["Timestamp [ms];\tCPU cores", *rows]))

    trace = converted("bitbrains", data)

    np.testing.assert_equal((trace.use[0, :5], trace.request), ([250, 1000, 1000, np.nan, 20], [2000]))


@pytest.mark.parametrize("name", ["google", "bitbrains", "planetlab"])
def test_a_wrong_source_is_an_error_and_writes_nothing(data, name):
    output = CliRunner().invoke(convert.main, [name, str(data)])

    assert (output.exit_code, output.output[:7], [*data.iterdir()]) == (1, "Error: ", [])


def test_a_ratio_of_proportional_runs_has_no_spread():
    def results(values):
        runs = (ExperimentRun(settings={}, seed=seed) for seed in range(len(values)))
        return ResultSet(
            [
                RunResult(run=run, figures={"x": x}, seconds=0, environment={})
                for run, x in zip(runs, values, strict=True)
            ]
        )

    assert f"{paired_ratio(results([1, 5, 9]), results([2, 10]), 'x'):.2f}" == "0.50 ± 0.00"
    assert f"{paired_ratio(results([1]), results([0]), 'x'):.2f}" == "n/a"
