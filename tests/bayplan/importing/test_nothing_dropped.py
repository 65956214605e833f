"""`bayplan policy import` translates or reports every key, wherever it stands, and its page shows what it prints."""

import copy
import json
import re

import pytest
import yaml

from bayplan.importing.finding import find_policies
from bayplan.importing.translation import translate
from tests.bayplan.importing.descheduler_policies import (
    HIGH,
    LOW,
    NEARLY_EMPTY,
    SIMPLE,
    TAINTS,
    THRESHOLDS,
    TOTAL,
    VALUES,
    imported,
    plain,
    profile,
    run,
)
from tests.nodes import guide
from tests.samples import Sample

NESTED = "nodeResourceUtilizationThresholds"
SHOP = {"exclude": ["shop"]}
EVICTOR = {
    "priorityThreshold": {"value": 5},
    "labelSelector": {"matchExpressions": [{"key": "a", "operator": "Exists"}]},
    "podProtections": {
        "extraEnabled": ["PodsWithPVC"],
        "config": {"PodsWithPVC": {"protectedStorageClasses": [{"name": "disk"}]}},
    },
}
MEASURED = {
    "metricsUtilization": {"source": "Prometheus", "prometheus": {"query": "up"}},
    "evictionLimits": {"node": 1},
}
LIFETIME = {"conditions": [{"type": "Ready"}], "ownerKinds": {"exclude": ["Job"]}, "namespaces": SHOP}
PROVIDERS = [{"source": "Prometheus", "prometheus": {"url": "http://prometheus.invalid"}}]


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def strategy(name, **params):
    return {"strategies": {name: {"enabled": True, "params": params}}}


def mappings(value):
    if isinstance(value, dict):
        yield value
        value = [one for key, one in value.items() if key not in THRESHOLDS]  # their keys are resources
    for inner in value if isinstance(value, list) else ():
        yield from mappings(inner)


@pytest.mark.parametrize(
    "document",
    [
        plain(profile(DefaultEvictor=EVICTOR, PodLifeTime=LIFETIME), metricsCollector={"enabled": True}),
        plain(profile(**{LOW: THRESHOLDS | MEASURED}), metricsProviders=PROVIDERS),
        plain(profile(**{HIGH: NEARLY_EMPTY | {"evictableNamespaces": SHOP}})),
        strategy(LOW, namespaces=SHOP, **{NESTED: THRESHOLDS}),
        strategy("PodLifeTime", podLifeTime={"maxPodLifeTimeSeconds": 600}),
        VALUES | {"cmdOptions": {"v": 3}},
    ],
)
def test_a_stray_key_is_named_wherever_it_stands(document):
    document = copy.deepcopy(document)
    for place in [*mappings(document)]:
        place["stray"] = SHOP
        notes = translate(find_policies(json.dumps(document))[0]).notes
        assert "stray" in str(notes), place
        del place["stray"]


def test_misplaced_evictable_namespaces_still_protect():
    nested = {NESTED: THRESHOLDS | {"evictableNamespaces": SHOP}}
    written, _, report = imported(strategy(LOW, **nested))
    assert written["rules"]["lowNodeUtilization"]["scope"] == {"namespaces": SHOP}
    assert f"never ran there {LOW}.params.{NESTED}.evictableNamespaces" in report

    written, _, report = imported(strategy(LOW, namespaces={"exclude": ["bank"]}, **nested))
    assert written["rules"] == {}
    assert f"left out, because {LOW}.{NESTED}.evictableNamespaces" in report


@pytest.mark.parametrize(
    ("document", "line"),
    [
        (f"{TOTAL}: 1\n{TOTAL}: 9\n{yaml.safe_dump(SIMPLE)}", f"the key {TOTAL} is given twice"),
        (VALUES | {"deschedulingInterval": "1h"}, "deschedulingInterval: it has no effect on a CronJob"),
        (VALUES | {"image": {}, "resources": {}}, "not here image, resources: for the old chart's own objects"),
        (plain(profile(DefaultEvictor={"nodeFit": True})), "DefaultEvictor: its profile runs no plugin"),
        (strategy("PodLifeTime", podLifeTime={"states": ["A"], "podStatusPhases": ["B"]}), "states takes its place"),
    ],
)
def test_a_setting_without_effect_is_reported(document, line):
    assert line in imported(document)[2]


def test_schedules_with_an_interval_or_a_zone_are_read():
    assert "limits count over 1h" in imported(VALUES | {"schedule": "@every 1h"})[2]
    rule = imported(VALUES | {"schedule": "CRON_TZ=Europe/Oslo 0 2 * * *"})[0]["rules"]["nodeTaints"]
    assert rule["windows"] == [{"start": "02:00", "end": "03:00", "timeZone": "Europe/Oslo"}]


def test_label_values_stay_strings_for_helm():
    labels = {"a": "no", "b": "1_000", "c": "y", "d": "web"}
    printed = run(plain(profile(**{TAINTS: {"labelSelector": {"matchLabels": labels}}}))).stdout
    assert "a: 'no' b: '1_000' c: 'y' d: web" in " ".join(printed.split())


def test_the_page_shows_what_the_import_prints():
    page = (guide.ROOT / "docs/tasks/migrate-from-descheduler.md").read_text()
    old, new, report, *_ = re.findall(r"(?ms)^```(?:yaml|text)\n(.*?)^```", page)
    result = run(old)
    assert result.stdout == new
    assert Sample("bayplan policy import", report.splitlines()).matches(result.stderr)
