"""The chart's digests: those in the values, and those that a release writes into it."""

import json
import re
import shutil

import pytest

from descheduler.plans.execution.keeper_jobs import _IMAGE as PAUSE
from tests.e2e.charts import CHART, by_identity, helm, render

DIGESTS = {key: f"sha256:{str(at) * 64}" for at, key in enumerate(("extender", "descheduler", "scheduler", "keeper"))}
RELEASED = f"sha256:{'f' * 64}"
KEEPERS = {"layout": "webhook", "preset": "recommended-v2", "policy": {"plan": {"keeper": True}}}


def images(objects):
    """Return the images of all containers, the hooks' too, and that of the keepers."""
    return set(re.findall(r'(?:"image"|"BAYPLAN_KEEPER_IMAGE", "value"): "([^"]+)"', json.dumps([*objects.values()])))


@pytest.mark.parametrize(
    ("values", "third"),
    [
        ({"layout": "base"}, f"registry.k8s.io/kube-scheduler:v1.37.0@{DIGESTS['scheduler']}"),
        (KEEPERS | {"page": {"enabled": True}, "drains": {"enabled": True}}, f"{PAUSE}@{DIGESTS['keeper']}"),
    ],
    ids=["base", "webhook"],
)
def test_every_image_has_its_own_digest(values, third):
    found = images(render(image={"tag": "7", "digests": DIGESTS}, scheduler={"tag": "v1.37.0"}, **values))

    assert found == {third, *(f"bayplan-{key}:7@{DIGESTS[key]}" for key in ("extender", "descheduler"))}


@pytest.mark.parametrize(
    ("image", "expected"),
    [
        ({}, f"localhost/bayplan-descheduler:7@{RELEASED}"),
        ({"digests": None}, f"localhost/bayplan-descheduler:7@{RELEASED}"),
        ({"digests": DIGESTS}, f"localhost/bayplan-descheduler:7@{DIGESTS['descheduler']}"),
        ({"tag": "8"}, "localhost/bayplan-descheduler:8"),
        ({"registry": "localhost/own"}, "localhost/own/bayplan-descheduler:7"),
    ],
)
def test_a_release_pins_only_the_image_that_it_built(tmp_path, image, expected):
    chart = shutil.copytree(CHART, tmp_path / "chart")
    (chart / "files/digests.yaml").write_text(f"localhost/bayplan-descheduler:7: {RELEASED}\n")
    values = {"layout": "descheduler", "image": {"registry": "localhost", "tag": "7"} | image}

    assert images(by_identity(helm("template", "bayplan", chart, values=values))) == {expected}


@pytest.mark.parametrize(
    ("image", "error"),
    [
        ({"digests": {"keeper": "latest"}}, "digests.keeper"),
        ({"digests": {"scheduler": RELEASED}}, "needs scheduler.tag"),
        ({"digests": {"extender": RELEASED}, "tag": f"7@{RELEASED}"}, "expected a tag without a digest"),
    ],
)
def test_a_digest_that_cannot_work_is_refused(image, error):
    with pytest.raises(RuntimeError, match=error):
        render(layout="base", image=image)


@pytest.mark.parametrize("registry", ["", "ghcr.io/example"])
def test_notes_ask_for_a_registry_only_in_a_chart_that_no_release_has_packaged(tmp_path, registry):
    chart = shutil.copytree(CHART, tmp_path / "chart")
    values = (chart / "values.yaml").read_text()
    (chart / "values.yaml").write_text(values.replace('  registry: ""', f'  registry: "{registry}"'))  # as `make chart`
    notes = (chart / "templates/NOTES.txt").read_text()
    # `helm template` prints no notes, so a manifest carries them.
    (chart / "templates/notes.yaml").write_text(
        f'{{{{- define "notes" }}}}{notes}{{{{ end }}}}\nnotes: {{{{ include "notes" . | toJson }}}}'
    )

    printed = helm("template", "bayplan", chart, "--kube-version=v1.37.2", "--show-only=templates/notes.yaml")

    assert ("names no published images" in printed) == (not registry)
