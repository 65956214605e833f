"""On generated clusters, the three sentences agree with the rows, and a row's advice does what it says."""

import re
from copy import deepcopy
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bayplan.assess.assessment import assess_cluster
from bayplan.assess.export import as_json
from bayplan.cluster.policy_choice import default_choice
from bayplan.gathering.inputs import AssessInputs, saved_metrics
from policies.model.loading import load
from sources.signals.past_use import PresentUse
from sources.snapshots.kubectl import objects_in
from sources.snapshots.printed import separate
from tests.bayplan.assess.clusters import cluster_of, listed
from tests.bayplan.assess.drawn_clusters import draw_site

pytestmark = pytest.mark.slow

SITES = st.integers(0, 10**6).map(draw_site)
HOLDING = "{preset: recommended-v2, enforce: ['*']}"


def assess(site, *, holding=False):
    cluster, chosen = cluster_of(objects := site.objects()), default_choice()
    use = saved_metrics(cluster, objects_in(separate(listed(objects).encode())))
    basis = "metrics-server" if use else "requests"
    inputs = AssessInputs(cluster=cluster, source=use or PresentUse.from_requests(cluster), basis=basis)
    chosen = replace(chosen, loaded=load(HOLDING, file="policy")) if holding else chosen
    return as_json(assess_cluster(inputs, past=0, chosen=chosen), policy="", commands=[])


def number(pattern, sentence):
    return int(found[1]) if (found := re.search(pattern, sentence)) else 0


def check_upgrades(found):
    sentence, rows = found["summary"]["upgrades"], found["workloads"]
    gaps, hangs = (sum(row["drain"] == one for row in rows) for one in ("gap", "hangs"))
    surging = [row for row in rows if row["drainWithBayplan"] == "surges"]
    prevented = number(r"(\d+) of these", sentence) or (gaps + hangs) * ("Bayplan prevents" in sentence)
    assert (number(r"interrupt (\d+)", sentence), number(r"stuck on (\d+)", sentence)) == (gaps, hangs)
    assert prevented == sum("without its data" not in row["drainWhy"] for row in surging)
    assert not (surging and sentence.endswith("; Bayplan would not change that."))
    if prevented:  # the table has the rest
        assert number(r"of these (\d+)", sentence) in {0, gaps + hangs}
        assert "if you add" not in sentence
    else:
        assert number(r"(\d+) if you add", sentence) >= sum("add a node" in row["change"] for row in rows)


def check_overload(site, found):
    sentence, rows = found["summary"]["overload"], {row["name"]: row for row in found["workloads"]}
    cores = {app.name: rows[app.name]["cpuMeanCores"] or 0 for app in site.apps}
    use = {node: sum(cores[app.name] * app.nodes.count(node) for app in site.apps) for node in site.nodes}
    count = number(r"^(\d+) node", sentence)
    assert sum(one > 3.601 for one in use.values()) <= count <= sum(one > 3.599 for one in use.values())
    assert sentence.startswith("Overload is not known") != site.measured
    there = [rows[app.name] for app in site.apps if any(use[node] > 3.599 for node in app.nodes)]
    assert "would remove" not in sentence or any(row["movable"] for row in there)
    assert all(row in there for row in rows.values() if "overloads" in row["change"])


def check_cost(site, found):
    freed, rows = {*(found["consolidation"] or {}).get("nodes", ())}, {row["name"]: row for row in found["workloads"]}
    assert number(r"^(\d+) of", found["summary"]["cost"]) == len(freed)
    for row in (rows[app.name] for app in site.apps if freed & {*app.nodes}):
        assert row["movable"] or row["pods"] == 2  # a plan may also evict one of a pair
        assert row["why"] != "no other node accepts it today"
    assert sum(row["cpuRequestCores"] * row["pods"] for row in rows.values()) <= 4.001 * (len(site.nodes) - len(freed))


@given(SITES)
def test_the_sentences_agree_with_the_rows(site):
    found = assess(site)

    check_upgrades(found)
    check_overload(site, found)
    check_cost(site, found)


def follow(step, app, site):
    if found := re.search(r"request `cpu: (\d+)(m?)`", step):
        app.cpu = int(found[1]) * (1 if found[2] else 1000)
    elif found := re.search(r'annotate .*?(\S+/\S+)(?:: "|=)(\w+)["`]', step):
        app.annotations[found[1]] = found[2]
    elif count := number(r"run (\d+) or more replicas", step):
        app.nodes = (app.nodes * count)[:count]
    elif "give it a readiness probe" in step:
        app.probe = True
    elif "allow at least one disruption" in step:
        app.allowed = 1
    elif "on a PersistentVolume" in step:
        app.mount, app.claim = app.mount or "/data", True
    elif "add a node" in step:
        site.nodes.append("new")
    else:
        assert "list its namespace in `enforce`" in step


PROMISES = {
    "It ": lambda row: "overloads" not in row["change"] and row["cpuRequestCores"] >= row["cpuMeanCores"],
    "To let it move": lambda row: row["movable"] == row["ready"],
    "To drain it": lambda row: row["drainWithBayplan"] in {"surges", "no-gap"} and "To drain" not in row["change"],
    "If its data matters": lambda row: "without its data" not in row["drainWhy"],
}


@given(SITES)
def test_following_advice_changes_what_it_says(site):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("bayplan.assess.assessment._Assessor._find_fewer_nodes", lambda *_: None)  # no row needs it
        for at, row in enumerate(assess(site)["workloads"]):
            for advice in filter(None, row["change"].split(". ")):
                if advice.startswith("If an HPA"):  # a caveat, and these clusters have none
                    continue
                changed = deepcopy(site)
                for step in advice.split(", and "):
                    follow(step, changed.apps[at], changed)

                after = assess(changed, holding="`enforce`" in advice)["workloads"][at]

                (is_kept,) = (check for start, check in PROMISES.items() if advice.startswith(start))
                assert is_kept(after), (advice, site.apps[at], after)
