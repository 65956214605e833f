"""The recording rules and their policy give what the preset gives by itself."""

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
RULES = yaml.safe_load((FOLDER / "workload-rules.yaml").read_text())["spec"]


def patched_queries():
    preset = all_queries(policy("recommended-v2"))
    patched = all_queries(load((FOLDER / "workload-policy.yaml").read_text(), file="policy").policy)
    return {name: (preset[name], query) for name, query in patched.items() if query != preset[name]}


def words(query):
    return query.replace("{}", "").replace(",}", "}").split()


def test_each_rule_is_a_query_of_the_preset():
    rules = {one["record"]: one["expr"] for group in RULES["groups"] for one in group["rules"]}

    for preset, patched in patched_queries().values():
        *before, name = words(patched)
        assert [*before, *words(rules.pop(name))] == words(preset)
    assert not rules


def test_the_rules_suit_azure():
    assert all(seconds(one["interval"]) >= 60 for one in RULES["groups"])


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
