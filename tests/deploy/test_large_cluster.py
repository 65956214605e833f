"""The recording rules and their policy give what `recommended` gives by itself."""

import json
from pathlib import Path

import pytest
import yaml

from policies.model.fields import seconds
from policies.model.loading import load
from sources.signals.queries import all_queries
from tests.policies.preset_queries import policy
from tests.promtool import run_promtool
from tests.sources.signals.kernel_samples import FOLDER as KERNELS
from tests.sources.signals.kernel_samples import SPAN, as_input

FOLDER = Path(__file__).parents[2] / "deploy" / "large-cluster"
RULES = yaml.safe_load((FOLDER / "recording-rules.yaml").read_text())["spec"]


def patched_queries(file="policy.yaml"):
    preset = all_queries(policy("recommended"))
    patched = all_queries(load((FOLDER / file).read_text(), file="policy").policy)
    return {name: (preset[name], query) for name, query in patched.items() if query != preset[name]}


def words(query):
    return query.replace("{}", "").replace(",}", "}").split()


def test_each_rule_is_a_query_of_the_preset():
    rules = {one["record"]: one["expr"] for group in RULES["groups"] for one in group["rules"]}

    for preset, patched in patched_queries().values():
        *before, name = words(patched)
        assert [*before, *words(rules.pop(name).partition(" and on () ")[0])] == words(preset)
    assert not rules


def test_the_rules_for_workloads_alone_serve_their_policy_and_suit_azure():
    groups = yaml.safe_load((FOLDER / "workload-rules.yaml").read_text())["spec"]["groups"]
    patched = patched_queries("workload-policy.yaml")

    assert all(one in RULES["groups"] and seconds(one["interval"]) >= 60 for one in groups)
    assert patched.items() <= patched_queries().items()
    assert [[one["record"]] for group in groups for one in group["rules"]] == [words(q) for _, q in patched.values()]


@pytest.mark.promtool
def test_a_real_kernel_reads_the_same_either_way(tmp_path):
    recorded = json.loads((KERNELS / "growth.json").read_text())
    (tmp_path / "rules.yaml").write_text(
        yaml.safe_dump({"groups": [one | {"interval": "1m"} for one in RULES["groups"]]})
    )
    checks = [
        {
            "expr": f"count(abs(sum({preset}) - sum({patched})) < 1e-6)",
            "eval_time": f"{SPAN}s",
            "exp_samples": [{"labels": "{}", "value": 1}],
        }
        for preset, patched in patched_queries().values()
    ]
    series = [as_input(one, start=recorded["at"] - SPAN) for one in recorded["series"]]
    test = {"interval": "1s", "input_series": series, "promql_expr_test": checks}
    (tmp_path / "test.yaml").write_text(yaml.safe_dump({"rule_files": ["rules.yaml"], "tests": [test]}))

    assert run_promtool("test", "rules", "test.yaml", folder=tmp_path) == ""


def memory_rules():
    return next(group["rules"] for group in RULES["groups"] if group["name"] == "bayplan-memory")


def test_page_cache_is_recorded_with_the_memory_that_it_is_subtracted_from():
    names = ["bayplan:node_memory:bytes", "bayplan:node_cache:bytes", "bayplan:node_memory:timestamp"]

    assert [one["record"] for one in memory_rules()] == names


@pytest.mark.promtool
@pytest.mark.parametrize(
    ("cache", "fresh"), [("1 1 1", True), ("1 1 _", False), ("_ _ _", True)], ids=["recorded", "behind", "not scraped"]
)
def test_memory_is_no_fresher_than_its_page_cache(tmp_path, cache, fresh):
    values = {"machine_memory_bytes": "8 8 8", "bayplan:node_memory:bytes": "7 7 7", "bayplan:node_cache:bytes": cache}
    check = {
        "expr": memory_rules()[-1]["expr"],
        "eval_time": "2m",
        "exp_samples": [{"labels": "{}", "value": 120}] if fresh else [],
    }
    series = [{"series": name, "values": text} for name, text in values.items()]
    test = {"interval": "1m", "input_series": series, "promql_expr_test": [check]}
    (tmp_path / "test.yaml").write_text(yaml.safe_dump({"tests": [test]}))

    assert run_promtool("test", "rules", "test.yaml", folder=tmp_path) == ""
