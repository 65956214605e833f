"""The chart picks the presets that docs/concepts.md says it does."""

import pytest

from tests.concepts_page import LAYOUT_COLUMNS, PRESET_ROWS
from tests.e2e.charts import render

CASES = [(one, "") for one in LAYOUT_COLUMNS] + [(one, "verified") for one in LAYOUT_COLUMNS if one != "descheduler"]


@pytest.mark.parametrize(("layout", "kubelets"), CASES)
def test_chart_picks_the_preset_of_the_table(layout, kubelets):
    cells = {"by default", "with `kubelets`" if kubelets else "without `kubelets`"}
    (told,) = [preset for preset, row in PRESET_ROWS.items() if row[LAYOUT_COLUMNS[layout]] in cells]

    objects = render(layout=layout, kubelets=kubelets, extender={"clusterIP": "10.96.0.99"}).values()

    (policy,) = [raw["data"]["policy.yaml"] for raw in objects if "policy.yaml" in raw.get("data", {})]
    assert policy.splitlines()[0] == f"preset: {told}"
