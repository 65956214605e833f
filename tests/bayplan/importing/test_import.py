"""`bayplan policy import`: the forms in which people keep a policy, and what becomes of each setting."""

import json

import pytest
import yaml

from bayplan.exits import Exit
from policies.model.document import parse_yaml_document
from policies.model.eviction import EmptyDirs
from policies.model.loading import load
from simulator.cluster import SimulatedCluster, deployment, node
from simulator.services import SimulatedDescheduler, policy_file
from tests.bayplan.importing.descheduler_policies import (
    HEAD,
    HIGH,
    LOW,
    NEARLY_EMPTY,
    RESTARTS,
    SIMPLE,
    SPREAD,
    TAINTS,
    THRESHOLDS,
    TOTAL,
    VALUES,
    imported,
    plain,
    profile,
    run,
)
from tests.scenarios.recommended import RecommendedShop, pod_spec

WEB = {"matchLabels": {"app": "web"}}


def wrapped(kind, **fields):
    return {"apiVersion": "example.com/v1", "kind": kind, "metadata": {"name": "descheduler"}} | fields


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize("plugin", [{TAINTS: None}, {LOW: THRESHOLDS}], ids=["a repair", "for load"])
def test_an_imported_policy_evicts_as_before_and_discards_no_volume_of_its_own(plugin):
    _, policy, _ = imported(plain(profile(**plugin)))

    assert not policy.eviction.only_safe_moves
    assert policy.eviction.discard_empty_dirs == EmptyDirs()


@pytest.mark.slow
def test_an_imported_policy_never_runs_a_pod_twice():
    written, _, _ = imported(SIMPLE)
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("invoicer", "n1", uses=0.1, spec=pod_spec(), serves=False)
        shop.deploy("web", "n1", "n2", uses=0.1, spec=pod_spec())
        shop.edit("n1", spec={"taints": [{"key": "broken", "effect": "NoSchedule"}]})
        shop.wait(330)
        shop.cluster.install(yaml.safe_dump(written | {"enforce": ["shop"]}))

        assert not shop.until(lambda: len(shop.pods("invoicer")) > 1 or len(shop.pods("web")) > 2, 300)
        assert (shop.places("invoicer"), shop.places("web")) == ({"n1": 1}, {"n2": 2})


CONFIG_MAP = wrapped("ConfigMap", data={"policy.yaml": yaml.safe_dump(SIMPLE)})
FLUX = {"chart": {"spec": {"chart": "descheduler", "version": "0.33.0"}}}


@pytest.mark.parametrize(
    "documents",
    [
        [SIMPLE],
        [json.dumps(SIMPLE, indent="\t")],
        [wrapped("Namespace"), "", CONFIG_MAP, CONFIG_MAP],
        [{"apiVersion": "v1", "kind": "List", "items": [CONFIG_MAP]}],
        [VALUES],
        ["Warning: this is old\n" + json.dumps(CONFIG_MAP, indent=2)],
        [CONFIG_MAP, wrapped("ConfigMap", data={"values": "{{- if .a }}\nb: c\n{{- end }}"})],
        [f"Name:  a\nNamespace:  b\n\nData\n====\npolicy.yaml:\n----\n{yaml.safe_dump(SIMPLE)}\nBinaryData\n====\n"],
        ["USER-SUPPLIED VALUES:\nname: &name descheduler\nother: *name\n" + yaml.safe_dump(VALUES)],
        [{"descheduler": VALUES, "other": {"profiles": []}}],
        [wrapped("HelmRelease", spec=FLUX | {"values": VALUES})],
        [wrapped("Application", spec={"source": {"helm": {"values": yaml.safe_dump(VALUES)}}})],
    ],
)
def test_a_policy_is_found_however_it_is_kept(documents):
    assert imported(*documents)[0]["rules"] == {"nodeTaints": {}}


def test_a_file_that_powershell_saved_is_read():
    assert imported(SIMPLE, encoding="utf-16")[0]["rules"] == {"nodeTaints": {}}


@pytest.mark.parametrize(
    "document",
    [
        {"kind": "Deployment"},
        "USER-SUPPLIED VALUES:\nnull\n",
        {"descheduler": {"replicas": 1}},
        {"deschedulerPolicy": {"maxNoOfPodsToEvictTotal": 3}},
        wrapped("HelmRelease", spec=FLUX),
        wrapped("HelmRelease", spec=FLUX | {"values": {"deschedulerPolicy": {"strategies": {"PodLifeTime": {}}}}}),
    ],
)
def test_values_without_profiles_mean_the_charts_default_policy(document):
    _, policy, report = imported(document)

    assert (len(policy.rules), policy.rules["tooManyRestarts"].threshold) == (7, 100)
    assert (policy.eviction.discard_empty_dirs.all, policy.eviction.evict_pods_with_claims) == (True, False)
    assert "the chart's default profile" in report


@pytest.mark.parametrize(
    ("plugin", "args", "rules"),
    [
        (
            TAINTS,
            {"includePreferNoSchedule": True, "excludedTaints": ["a=b"]},
            {"nodeTaints": {"excludedTaints": ["a=b"]}, "preferNoSchedule": {"excludedTaints": ["a=b"]}},
        ),
        (
            "RemovePodsViolatingNodeAffinity",
            {"nodeAffinityType": ["preferredDuringSchedulingIgnoredDuringExecution"]},
            {"preferredNodeAffinity": {}},
        ),
        (
            "RemovePodsViolatingInterPodAntiAffinity",
            {"labelSelector": WEB, "namespaces": {"include": ["no"]}},
            {"podAntiAffinity": {"scope": {"podSelector": WEB, "namespaces": {"include": ["no"]}}}},
        ),
        (SPREAD, {}, {"topologySpread": {}}),
        (SPREAD, {"constraints": ["ScheduleAnyway"]}, {"softTopologySpread": {}}),
        (
            "RemoveDuplicates",
            {"excludeOwnerKinds": ["Job"]},
            {"duplicates": {"scope": {"ownerKinds": {"exclude": ["Job"]}}}},
        ),
        (
            LOW,
            THRESHOLDS | {"numberOfNodes": 2, "evictionLimits": {"node": 3}},
            {
                "lowNodeUtilization": {
                    "thresholds": {"cpu": "20%"},
                    "targetThresholds": {"cpu": "52.5%"},
                    "numberOfNodes": 2,
                    "limits": [{"scope": "node", "max": 3, "window": "5m"}],
                }
            },
        ),
        (
            RESTARTS,
            {"podRestartThreshold": 5, "includingInitContainers": True, "states": ["Running"]},
            {"tooManyRestarts": {"threshold": 5, "includeInitContainers": True, "states": ["Running"]}},
        ),
        (
            "RemoveFailedPods",
            {"minPodLifetimeSeconds": 0, "exitCodes": [1]},
            {
                "failedPods": {"olderThan": "0s", "exitCodes": [1]},
                "failedJobPods": {
                    "type": "failedPods",
                    "olderThan": "0s",
                    "exitCodes": [1],
                    "scope": {"ownerKinds": {"include": ["Job"]}},
                },
            },
        ),
        (
            "PodLifeTime",
            {
                "maxPodLifeTimeSeconds": 86400,
                "conditions": [{"type": "Ready", "status": "False", "minTimeSinceLastTransitionSeconds": 60}],
                "ownerKinds": {"include": ["Deployment", "StatefulSet"]},
            },
            {
                "podLifetime": {
                    "olderThan": "1d",
                    "conditions": [{"type": "Ready", "status": "False", "lasting": "1m"}],
                    "scope": {"ownerKinds": {"include": ["StatefulSet"]}},
                }
            },
        ),
    ],
)
def test_a_plugin_becomes_rules(plugin, args, rules):
    result = run(plain(profile(**{plugin: args})))

    assert parse_yaml_document(result.stdout, file="").data["rules"] == rules
    assert f"  {plugin}: " in result.stderr


def test_the_evictor_narrows_every_rule_of_its_profile():
    evictor = {
        "labelSelector": WEB,
        "namespaceLabelSelector": WEB,
        "priorityThreshold": {"name": "", "value": 1000},
        "minReplicas": 2,
        "minPodAge": "1h30m",
        "noEvictionPolicy": "Mandatory",
        "podProtections": {
            "defaultDisabled": ["DaemonSetPods"],
            "extraEnabled": ["PodsWithPVC", "PodsWithoutPDB"],
            "config": {"PodsWithPVC": {"protectedStorageClasses": [{"name": "slow"}]}},
        },
    }
    taints = {"labelSelector": {"matchLabels": {"app": "api"}}}

    written, policy, report = imported(plain(profile(DefaultEvictor=evictor, **{TAINTS: taints})))

    assert written["rules"]["nodeTaints"]["scope"] == {
        "podSelector": WEB | {"matchExpressions": [{"key": "app", "operator": "In", "values": ["api"]}]},
        "namespaceSelector": WEB,
        "priorityBelow": 1000,
        "minReplicas": 2,
        "minPodAge": "90m",
        "onlyWithPdb": True,
    }
    assert policy.eviction.protected_storage_classes == ("slow",)
    assert policy.eviction.descheduler_annotations.no_eviction_policy == "Mandatory"
    assert "not here DefaultEvictor.podProtections.defaultDisabled.DaemonSetPods" in report


def test_where_profiles_differ_no_pod_loses_its_protection():
    careful = profile("careful", DefaultEvictor={"ignorePvcPods": True}, **{TAINTS: {}})
    bold = profile("bold", DefaultEvictor={"evictLocalStoragePods": True}, **{TAINTS: {}})

    written, policy, report = imported(plain(careful, bold))

    assert written["rules"] == {
        "nodeTaints": {},
        "nodeTaints-2": {"type": "nodeTaints"},
    }
    assert (policy.eviction.discard_empty_dirs.all, policy.eviction.evict_pods_with_claims) == (False, False)
    assert "not here storage by profile" in report


@pytest.mark.parametrize(
    ("plugins", "reason"),
    [
        ({TAINTS: {"namespace": {"include": ["dev"]}}}, "namespace: unknown key (did you mean namespaces?)"),
        ({TAINTS: {}, "DefaultEvictor": {"ignorePVCPods": True}}, "DefaultEvictor.ignorePVCPods: unknown key"),
        ({TAINTS: {"namespaces": {"exclude": ["${NAMESPACE}"]}}}, "invalid namespace"),
        ({RESTARTS: {}}, "podRestartThreshold: required argument is missing"),
        ({RESTARTS: {"podRestartThreshold": "5"}}, "expected a whole number, got '5'"),
        ({"PodLifeTime": {"includingInitContainers": True}}, "required argument is missing"),
    ],
)
def test_a_plugin_with_a_mistake_is_left_out(plugins, reason):
    _, policy, report = imported(plain(profile(**plugins)))

    assert (policy.rules, reason in report, "this policy does nothing" in report) == ({}, True, True)


def test_what_never_ran_is_reported_and_not_imported():
    odd = profile(**{TAINTS: {}}) | {"maxNoOfPodsToEvictPerNode": 1}
    odd["pluginConfig"].append({"name": "RemoveDuplicates"})
    odd["plugins"] |= {"balance": {"enabled": [LOW], "disabled": [SPREAD]}, "filter": {"enabled": ["OfAFork"]}}

    _, policy, report = imported(plain(odd, ignorePvcPods=True))

    assert list(policy.rules) == ["nodeTaints"]
    for setting in (
        "RemoveDuplicates",
        LOW,
        "profile default",
        "ignorePvcPods",
        "profiles[0].maxNoOfPodsToEvictPerNode",
    ):
        assert f"never ran there {setting}:" in report
    assert "not here OfAFork:" in report


def test_v1alpha1_is_read_with_its_nested_and_misplaced_parameters():
    strategies = {
        LOW: {"enabled": True, "params": {"nodeResourceUtilizationThresholds": THRESHOLDS, "thresholdPriority": 9}},
        SPREAD: {"enabled": True, "weight": 1, "params": {"includeSoftConstraints": True, "nodefit": True}},
        "PodLifeTime": {"enabled": True, "params": {"podLifeTime": {"podStatusPhases": ["Pending"]}}},
        RESTARTS: {"podRestartThreshold": 10},
    }

    _, policy, report = imported(
        HEAD | {"apiVersion": "descheduler/v1alpha1", "ignorePvcPods": True, "strategies": strategies}
    )

    assert policy.rules.keys() == {"lowNodeUtilization", "topologySpread", "softTopologySpread", "podLifetime"}
    assert (policy.rules["lowNodeUtilization"].scope.priority_below, policy.rules["podLifetime"].states) == (
        9,
        ("Pending",),
    )
    assert not policy.eviction.evict_pods_with_claims
    assert f"never ran there {RESTARTS}: it lacks enabled" in report
    assert f"never ran there {SPREAD}.params.nodefit" in report


def test_measured_utilization_becomes_the_rule_for_load():
    low = THRESHOLDS | {"metricsUtilization": {"source": "Prometheus", "prometheus": {"query": "q"}}}
    providers = [{"source": "Prometheus", "prometheus": {"url": "https://metrics.example"}}]

    written, policy, report = imported(plain(profile(**{LOW: low}), metricsProviders=providers))

    assert ("preset" in written, list(policy.rules)) == (False, ["buoyancy"])
    assert (policy.signals.prometheus.url, "need the extender" in report) == ("https://metrics.example", True)


@pytest.mark.parametrize(("theirs", "ours"), [("Prometheus", "prometheus"), ("KubernetesMetrics", "metrics-server")])
def test_metrics_bring_the_shipped_signals_and_no_other_power(theirs, ours):
    low = THRESHOLDS | {"metricsUtilization": {"source": theirs}}
    shipped = load(f"preset: recommended-v2\nsignals: {{source: {ours}}}", file="shipped.yaml").policy
    _, by_requests, _ = imported(plain(profile(**{LOW: THRESHOLDS})))

    _, policy, report = imported(plain(profile(**{LOW: low})))

    assert policy.signals == shipped.signals
    assert policy.model_copy(update={"signals": by_requests.signals, "rules": by_requests.rules}) == by_requests
    assert (policy.plan.active, policy.drains.enabled, policy.has_objectives) == (False, False, False)
    assert (policy.eviction.like_rolling_update, policy.eviction.discard_empty_dirs.matching) == (False, ())
    for text in (f"signals.source: {ours}", "bayplan.dev/move-for-load", "eviction.restAfter", "layout: webhook"):
        assert text in report


def test_a_dry_run_stays_one():
    _, policy, report = imported(VALUES | {"cmdOptions": {"dry-run": True}})

    assert policy.enforce == ()
    assert "the same cmdOptions.dry-run: enforce: []" in report


def test_packing_becomes_consolidation_with_all_its_restrictions():
    high = NEARLY_EMPTY | {"evictableNamespaces": {"exclude": ["kube-system", "db"]}}
    evictor = {"labelSelector": WEB, "minPodAge": "48h", "ignorePvcPods": True}

    written, policy, report = imported(plain(profile(DefaultEvictor=evictor, **{HIGH: high}), **{TOTAL: 7}))

    settings = policy.plan.consolidation
    assert (settings.mode, settings.requested_below, policy.plan.eviction.min_pod_age) == (
        "observe",
        {"cpu": 0.2},
        172800,
    )
    assert [(one.max, one.window) for one in settings.limits if one.scope == "cluster"] == [(7, 300)]
    assert (written["scope"]["podSelector"], policy.eviction.evict_pods_with_claims) == (WEB, False)
    assert {"kube-system", "db"} <= {*policy.eviction.protected_namespaces}
    for text in (f"done otherwise {HIGH}:", "the layout webhook", "StatefulSets:", "consolidation.enabled: true"):
        assert text in report
    assert "eviction.surge.enabled and eviction.onlySafeMoves" in report  # or no pod would move in that layout
    assert "replacement starts first" not in report


def test_packing_and_other_plugins_share_a_limit():
    _, policy, _ = imported(plain(profile(**{HIGH: NEARLY_EMPTY, TAINTS: {}}), **{TOTAL: 7}))

    limits = (*policy.eviction.limits, *policy.plan.consolidation.limits)
    assert [one.max for one in limits if one.scope == "cluster"] == [4, 3]


@pytest.mark.parametrize(
    ("plugins", "values", "reason"),
    [
        ({HIGH: NEARLY_EMPTY | {"numberOfNodes": 2}}, {}, "has no numberOfNodes"),
        ({HIGH: NEARLY_EMPTY | {"evictionModes": ["OnlyThresholdingResources"]}}, {}, "has no evictionModes"),
        ({HIGH: NEARLY_EMPTY | {"threshold": 1}}, {}, "unknown key"),
        ({HIGH: {"thresholds": {"cpu": 120}}}, {}, "requestedBelow.cpu"),
        ({HIGH: NEARLY_EMPTY | {"evictableNamespaces": {"include": ["a"]}}}, {}, "expected only exclude"),
        ({HIGH: NEARLY_EMPTY | {"evictableNamespaces": {"exclude": ["a"]}}, TAINTS: {}}, {}, "rules.nodeTaints too"),
        ({"DefaultEvictor": {"priorityThreshold": {"value": 0}}}, {}, "has no priorityThreshold"),
        ({"DefaultEvictor": {"minReplicas": 2}}, {}, "has no minReplicas"),
        ({LOW: THRESHOLDS}, {}, "evens out the same nodes"),
        ({}, {"schedule": "0 2 * * *"}, "the schedule's hours"),
    ],
)
def test_packing_is_left_out_where_it_would_evict_more_or_change_another_rule(plugins, values, reason):
    written, _, report = imported(
        values | {"deschedulerPolicy": {"profiles": [profile(**{HIGH: NEARLY_EMPTY} | plugins)]}}
    )

    assert ("plan" in written, f"{HIGH}: left out" in report, reason in report) == (False, True, True)


def test_nodes_outside_the_selector_are_excluded():
    _, policy, _ = imported(SIMPLE | {"nodeSelector": "pool in (a, b),zone!=x, !gpu"})

    def is_excluded(**labels):
        return any(one.compiled().matches(labels) for one in policy.scope.exclude_nodes)

    assert not is_excluded(pool="b", zone="y")
    assert all((is_excluded(), is_excluded(pool="c"), is_excluded(pool="a", zone="x"), is_excluded(pool="a", gpu="")))


LIMITED = {"profiles": SIMPLE["profiles"], "maxNoOfPodsToEvictPerNode": 4}
CONTAINER = {"command": ["/bin/descheduler"], "args": ["--policy-config-file", "p", "--descheduling-interval=1h"]}


@pytest.mark.parametrize(
    ("documents", "flags", "window"),
    [
        ([HEAD | LIMITED], (), 300),
        ([HEAD | LIMITED], ("--interval", "7m"), 420),
        ([{"deschedulerPolicy": LIMITED}], (), 120),
        ([{"deschedulerPolicy": LIMITED, "schedule": "5,20 * * * *"}], (), 900),
        ([{"deschedulerPolicy": LIMITED, "kind": "Deployment", "deschedulingInterval": "10m"}], (), 600),
        ([HEAD | LIMITED, wrapped("Deployment", spec={"template": {"spec": {"containers": [CONTAINER]}}})], (), 3600),
    ],
)
def test_a_limit_for_a_run_counts_over_the_interval(documents, flags, window):
    eviction = imported(*documents, flags=flags)[1].eviction

    assert [(one.max, one.window) for one in eviction.limits if one.scope == "node"] == [(4, window)]
    assert (len(eviction.limits), eviction.victims_per_node) == (4, 4)


def test_a_nightly_schedule_stays_nightly():
    values = VALUES | {"schedule": "*/10 1-3,23 * * SAT,0", "timeZone": "UTC"}

    windows = imported(values)[1].rules["nodeTaints"].windows

    assert [(one.days, one.start, one.end) for one in windows] == [
        (("Sun", "Sat"), "01:00", "04:00"),
        (("Sun", "Sat"), "23:00", "00:00"),
    ]


BOMB = "a0: &a0 [x, x, x, x]\n" + "".join(f"a{n + 1}: &a{n + 1} [*a{n}, *a{n}, *a{n}, *a{n}]\n" for n in range(30))


@pytest.mark.parametrize(
    ("documents", "message"),
    [
        ([""], "expected a DeschedulerPolicy"),
        ([wrapped("KubeSchedulerConfiguration", profiles=[])], "got only KubeSchedulerConfiguration"),
        (["a: 1\nb: {{ .Values.b }}: c"], "old.yaml: line 2: invalid YAML"),
        ([BOMB], "alias"),
        (["a: &a [*a]"], "refers to itself"),
        ([SIMPLE | {"apiVersion": "descheduler/v2"}], "apiVersion: expected descheduler/v1alpha2"),
        ([HEAD | {"profiles": {"name": "x"}}], "profiles: expected a list"),
        ([SIMPLE | {"nodeSelector": "size > 3"}], "nodeSelector: expected"),
        ([SIMPLE, SIMPLE | {"nodeSelector": "a"}], "--pick"),
    ],
)
def test_a_file_that_cannot_be_understood_prints_no_policy(documents, message):
    result = run(*documents)

    assert (result.exit_code, result.stdout) == (Exit.BAD_POLICY, "")
    assert message in result.stderr


MEASURED = profile(**{TAINTS: {}, LOW: THRESHOLDS | {"metricsUtilization": {"source": "KubernetesMetrics"}}})


@pytest.mark.slow
@pytest.mark.parametrize("values", [{}, {"profiles": [MEASURED]}], ids=["default", "with metrics"])
@pytest.mark.expects_blind("only 0% of 2 Ready nodes")  # no metrics-server runs here, and the move needs none
def test_an_imported_policy_mends_a_pod_of_the_default_scheduler_without_the_extender(values):
    text = run({"deschedulerPolicy": values}).stdout + "enforce: [shop]\n"
    cluster = SimulatedCluster()
    cluster.server.put(node("n1"), deployment("web", namespace="shop", replicas=2, cores=1))
    cluster.run(10)
    cluster.server.put(node("n2"), node("n1") | {"spec": {"taints": [{"key": "retired", "effect": "NoSchedule"}]}})
    cluster.clock.advance(600)
    cluster.descheduler = SimulatedDescheduler(cluster.server, cluster.scraper, policy_file(text), seed=1)

    cluster.run(60)
    cluster.close()

    assert sorted(pod["spec"]["nodeName"] for pod in cluster.server.all("pods")) == ["n1", "n2"]
