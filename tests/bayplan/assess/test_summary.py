"""What an assessment says first: what is missing, what is down, and three sentences on the gain."""

from pathlib import Path

import pytest

from bayplan.assess.export import as_json
from bayplan.assess.report import render_report
from bayplan.assess.screen import screen_lines
from sources.prometheus.responses import Series
from tests.bayplan.assess.clusters import HEALTHY, NODES, RECOVERING, Recorded, assessed, pod_metrics
from tests.bayplan.assess.objects import TAINTED, only_pod
from tests.bayplan.assess.screen import assess
from tests.builders import HOUR, NOW
from tests.raw import owner_reference, raw_node, raw_object, raw_pdb, raw_pod, raw_server, raw_workload

__all__ = ["assess"]  # a fixture

DOWN = {"status": {"conditions": [{"type": "Ready", "status": "Unknown"}]}}
UNSEEN = raw_workload("dns", nodes=["n1", "n2", "n3"] * 4, namespace="kube-system")[:2]  # without their pods


def test_an_outage_comes_first(assess):
    failed = raw_workload("job", patch={"status": {"phase": "Failed", "reason": "Evicted", "conditions": []}})
    objects = [*NODES[:2], raw_node("n3", patch=DOWN), *HEALTHY[3:], *failed, *raw_workload("new", nodes=[None])]

    text = assess(objects, "--html=report.html")

    assert text.splitlines()[2:4] == [
        "1 node is NotReady: n3",
        "1 pod is Pending, 1 pod has failed, 1 pod is not Ready",
    ]
    assert "default/job-0: Failed (Evicted)" in text
    assert "1 node is down" in text
    assert "No pod is" not in text
    report = Path("report.html").read_text()
    assert report.index("default/web-2: not Ready (its node n3 is NotReady)") < report.index('id="summary"')


def test_static_pods_are_not_misplaced_and_share_a_row(assess):
    static = [raw_pod(f"etcd-{one}", node=one, namespace="kube-system", static=True) for one in ("c1", "c2")]

    found = assess([*HEALTHY, raw_node("c1", patch=TAINTED), raw_node("c2", patch=TAINTED), *static], "-ojson")

    assert found["misplaced"] == []
    assert [(one["name"], one["pods"]) for one in found["workloads"] if one["drain"] == "stays"] == [("etcd", 2)]


@pytest.mark.parametrize("metrics", [[], pod_metrics(web_0=3.9)], ids=["requests", "the use of some pods"])
def test_with_some_pods_missing_no_node_is_judged(assess, metrics):
    found = assess([*RECOVERING, *UNSEEN, *metrics], "-ojson", "--html=report.html")

    assert [found[one] for one in ("consolidation", "estimate", "overloaded", "waiting")] == [None, None, [], []]
    assert [one["kind"] for one in found["misplaced"]] == ["taint"]
    assert found["summary"]["overload"].startswith("Overload is not known")
    assert found["summary"]["cost"] == "Savings are not known, because the input lacks some of the pods."
    assert 'id="nodes"' not in Path("report.html").read_text()
    assert all(found["partial"] in assess([*RECOVERING, *UNSEEN, *metrics], one) for one in ("-otable", "-ocsv"))


def test_with_some_pods_missing_a_measured_node_is_overloaded_but_nobody_is_blamed(assess):
    usage = raw_object("metrics.k8s.io/v1beta1", "NodeMetrics", "n1", usage={"cpu": "3900m", "memory": "1Gi"})

    found = assess([*HEALTHY, *UNSEEN, usage, *pod_metrics(web_0=0.1)], "-ojson")

    assert [(one["node"], one["causes"]) for one in found["overloaded"]] == [("n1", [])]
    assert found["estimate"] is None


def test_one_moment_rules_out_no_gain(assess):
    web = raw_server("web", nodes=("n1", "n2", "n3"), cpu=3000)

    found = assess([*NODES, *web, raw_pdb(), *pod_metrics(web_0=2, web_1=2, web_2=2)], "-ojson", "--html=report.html")

    assert found["summary"] == {
        "overload": "No node is overloaded now. "
        "That may miss the daily peak: assess again with --prometheus-url, or at your busiest hour.",
        "cost": "No node could be given up now, based on the present usage. "
        "If your workloads scale down at quiet hours, assess again then.",
        "upgrades": "A node upgrade now would interrupt no workload, even without Bayplan.",
    }
    assert "nothing to gain" not in Path("report.html").read_text().lower()


def test_a_moment_in_which_the_cluster_is_full_rules_out_no_gain(assess):
    text = assess([*NODES, *raw_server("web", nodes=("n1", "n2", "n3")), *pod_metrics(web_0=4, web_1=4, web_2=4)])

    assert "3 nodes are overloaded now; moves would not cut CPU overload, as the whole cluster is full. That" in text
    assert "nothing to gain" not in text


class Young(Recorded):
    """A Prometheus that started `age` seconds ago. If `hot`, n1 has been overloaded ever since."""

    def __init__(self, age, *, hot=False):
        super().__init__()
        self.age = age
        self.burst = (0, NOW if hot else 0)

    def _answer(self, query, times):
        times = times[times > NOW - self.age]
        if not len(times):
            return []
        if "node_memory" in query:
            return [Series({"node": node}, times, 0.1 + 0 * times) for node in ("n1", "n2", "n3")]
        return super()._answer(query, times)


@pytest.mark.parametrize(
    ("age", "span", "is_enough"),
    [
        (50, "in a single measurement", False),
        (12 * HOUR, "in 12 hours of measurements", False),
        (24 * HOUR, "in 1 day of measurements", True),
    ],
)
def test_nothing_to_gain_takes_a_day_of_measurements(age, span, is_enough):
    assessment = assessed(Young(age))

    summary = as_json(assessment, policy="", commands=[])["summary"]

    assert span in summary["overload"]
    assert span in summary["cost"]
    assert ("The daily peak may need more nodes" in summary["cost"]) is not is_enough
    report = render_report(assessment, policy="", commands=[])
    for text in (summary["overload"], "\n".join(screen_lines(assessment, [])), report):
        assert ("nothing to gain" in text.lower()) is is_enough
        assert ("assess again with a day of measurements" in text) is not is_enough


def test_an_overload_as_long_as_the_measurements_is_not_denied():
    summary = as_json(assessed(Young(50, hot=True)), policy="", commands=[])["summary"]

    assert summary["overload"].startswith("1 node was overloaded for less than 10 minutes in a single measurement. ")


def test_files_without_budgets_do_not_rule_out_a_stuck_drain(assess):
    text = assess(HEALTHY)

    assert "upgrade now (if no disruption budget applies) would interrupt no workload" in text
    assert "none hanging (if there is no PDB)" in text


def test_a_node_is_not_idle_because_its_pods_are_unmeasured(assess):
    overload = assess([*HEALTHY, *pod_metrics(web_0=0.1, web_1=0.1, web_2=0.1)], "-ojson")["summary"]["overload"]

    assert overload == "No measured node is overloaded now, but the use of 2 of 3 nodes is not known."


def test_a_replica_on_a_lost_node_does_not_serve(assess):
    objects = [*NODES[:2], raw_node("n3", patch=DOWN), *raw_workload("web", nodes=("n1", "n3"))]

    assert [(one["ready"], one["drain"]) for one in assess(objects, "-ojson")["workloads"]] == [(1, "gap")]


def test_a_job_is_interrupted_wherever_its_other_pods_run(assess):
    owned = {"metadata": {"ownerReferences": [owner_reference(raw_object("batch/v1", "Job", "run"))]}}
    pods = [raw_pod(f"run-{one}", node=one, patch=owned) for one in ("n1", "n2")]

    assert [one["drain"] for one in assess([*NODES, *pods], "-ojson")["workloads"]] == ["gap"]


def test_missing_pods_do_not_make_room_in_a_cluster_of_one_node(assess):
    found = assess([NODES[0], only_pod("wiki", probe=True), *UNSEEN], "-ojson")

    assert found["partial"]
    assert "fits on no other node" in found["workloads"][0]["drainWhy"]


def test_a_saving_says_what_it_leaves_out(assess):
    cordoned = [*NODES, raw_node("n4", cordoned=True), *raw_server("web", nodes=("n1", "n2", "n3"), cpu=3000)]

    assert "that leaves out 1 cordoned node." in assess(cordoned)
    assert "of the cores), but not with the descheduler alone" in assess(HEALTHY, "--layout=descheduler")


def test_no_prometheus_is_named_where_none_was_found(assess):
    assert "signals.prometheus.url" not in assess([*HEALTHY, *raw_workload("ui", namespace="monitoring")], "-ocsv")


@pytest.mark.parametrize("patch", [{"status": {"phase": {}}}, {"spec": {"nodeName": []}}])
def test_an_emptied_field_counts_as_absent(assess, patch):
    (part, fields), pod = *patch.items(), raw_pod("web-0", node="n1", workload="web")

    assert assess([*NODES, pod | {part: pod[part] | fields}], "-ojson")["pods"] == 1


def test_the_screen_admits_a_guess_about_the_kubelets(assess):
    assert "if they are self-signed, Bayplan measures no load" in assess(HEALTHY)


def test_with_prices_the_saving_is_money(assess):
    Path("prices.yaml").write_text("{preset: recommended-v2, plan: {consolidation: {prices: {large: 140}}}}")

    cost = assess(HEALTHY, "-ojson", "--policy=prices.yaml")["summary"]["cost"]

    assert cost == "1 of 3 nodes could be given up (33% of the cost: 140 of 420 by your node costs), based on requests."


def test_output_files_are_never_mixed_up(assess):
    assert "expected the name of a file, got -" in assess(HEALTHY, "--write-values=-", code=2)
    assert "expected different files" in assess(HEALTHY, "--write-values=out", "--html=./out", code=2)
