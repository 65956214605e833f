"""`bayplan doctor` compares the rules of kube-scheduler's profiles with the policy."""

import re

import pytest
import yaml

from tests.bayplan.fake_installation import FakeInstallation

REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
HARD = {"topologyKey": "kubernetes.io/hostname", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}
SOFT = HARD | {"whenUnsatisfiable": "ScheduleAnyway"}
POOL = {REQUIRED: {"nodeSelectorTerms": [{"matchExpressions": [{"key": "pool", "operator": "In", "values": ["a"]}]}]}}
NAME = {"schedulerName": "bayplan-scheduler"}


def spread(*constraints):
    return {"name": "PodTopologySpread", "args": {"defaultingType": "List", "defaultConstraints": list(constraints)}}


def report(*plugin_config, plugins=None, **policy):
    site = FakeInstallation(**policy)
    for raw in site.objects:
        for name, text in (raw.get("data") or {}).items():
            if "kind: KubeSchedulerConfiguration" in text:
                profile = NAME | {"pluginConfig": list(plugin_config), "plugins": plugins}
                raw["data"][name] = yaml.safe_dump(yaml.safe_load(text) | {"profiles": [profile]})
    return site.report("scheduler")


def test_the_printed_lines_end_the_finding():
    affinity = POOL | {"preferredDuringSchedulingIgnoredDuringExecution": []}
    config = (
        spread(HARD | {"nodeTaintsPolicy": "Honor"}, SOFT),
        {"name": "NodeAffinity", "args": {"addedAffinity": affinity}},
    )

    text = report(*config)
    (profiles,) = re.findall(r"write `(profiles: .*)` under `policy.scheduler`", text)

    assert "error [scheduler] the profile bayplan-scheduler" in text
    assert "defaultConstraints and addedAffinity that the policy does not define" in text
    assert "No problems found" in report(*config, scheduler=yaml.safe_load(profiles))


@pytest.mark.parametrize(
    ("config", "profile", "expected"),
    [
        ([spread(HARD)], NAME | {"defaultConstraints": [HARD | {"maxSkew": 2}]}, "that the policy defines differently"),
        ([], NAME | {"addedAffinity": POOL}, "warning [scheduler] the policy defines addedAffinity"),
        ([], {"schedulerName": "batch"}, "has batch, but kube-scheduler has no such profile"),
        ([spread(HARD | {"maxSkew": "one"})], NAME, "unchecked [scheduler] the pluginConfig of bayplan-scheduler"),
        (["PodTopologySpread"], NAME, "unchecked [scheduler] the pluginConfig of bayplan-scheduler"),
        ([spread(SOFT)], NAME, "No problems found"),
    ],
)
def test_differences_are_found_both_ways(config, profile, expected):
    assert expected in report(*config, scheduler={"profiles": [profile]})


def test_a_plugin_that_is_switched_off_has_no_rules():
    plugins = {"filter": {"disabled": [{"name": "PodTopologySpread"}]}}
    assert "No problems found" in report(spread(HARD), plugins=plugins)
