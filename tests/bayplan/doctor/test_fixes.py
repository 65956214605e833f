"""Following the doctor's fixes leaves no finding. Each fix is carried out from its printed text.

Fixes that only say where to look (logs, events) change nothing; tests/e2e/test_doctor.py follows those for rights.
"""

import copy
import itertools
import re

import pytest
import yaml

from bayplan.doctor.command import CHECKS, diagnose
from bayplan.doctor.scheduling.pods import check_evictable
from bayplan.doctor.scheduling.sampling import check_sampling
from bayplan.installation.reader import InstallationReader
from policies.model.loading import load
from policies.values.pods import MOVE_FOR_LOAD
from policies.values.surges import SURGE
from simulator.kube.objects import merged
from tests.bayplan.fake_installation import ACTING, FRESH, NONE_ALLOWED, PLANS, FakeInstallation
from tests.manifests import DEPLOY, FILES, NAMESPACE, component, documents, identity, rendered
from tests.raw import raw_node, raw_pdb, raw_server, raw_workload

RESERVING = {"plan": {"violations": True}, "rules": {"podAntiAffinity": {}}}
EXPECTED = r".* signals.resources: empty.*|.* that the kube-scheduler needs:(\n.*)*"
QUICK_CALL = "".join(f'bayplan_extender_request_seconds_bucket{{verb="filter",le="{le}"}} 1\n' for le in (0.01, "+Inf"))


class Operator(FakeInstallation):
    """An installation whose services take up each change at once, and an operator who does as the doctor says."""

    def __init__(self, layout="base", **policy):
        super().__init__(layout, **policy)
        self.layout, self.metrics = layout, FRESH + QUICK_CALL
        self.config = None if layout == "base" else DEPLOY / "recipes" / layout / "scheduler-configuration.yaml"
        if layout != "base":
            self.pod["metadata"]["labels"]["app.kubernetes.io/component"] = "extender"

    def findings(self, *skip, single_runs=False):
        """Return the findings, except that the fake has no signals and lacks kube-scheduler's built-in roles.

        The note on what the CronJob leaves out counts only with `single_runs`.
        """
        site = InstallationReader(self, NAMESPACE, get_page=self._page, scheduler_config=self.config)
        found = [
            one for _, one in diagnose(site, skip=skip).findings if single_runs or "CronJob leaves" not in one.seen
        ]
        return [one for one in found if not re.fullmatch(EXPECTED, one.seen) and "no action" not in one.fix]

    def follow(self, fix, *, alternative=False):
        """Carry out the steps of a fix, or those of its alternative."""
        steps = [line for line in fix.splitlines() if re.match(r"or\b", line) is None or alternative]
        for step in steps[-1:] if alternative else steps:
            actions = [(action, found) for pattern, action in STEPS.items() for found in re.finditer(pattern, step)]
            assert actions, f"cannot follow: {step}"
            for action, found in actions:
                action(self, *found.groups())

    def set_policy(self, path, value):
        """Change a field of the policy."""
        data, change = self.named("ConfigMap", "bayplan-policy")["data"], yaml.safe_load(value)
        for key in reversed(path.split(".")):
            change = {key: change}
        data["policy.yaml"] = yaml.safe_dump(merged(yaml.safe_load(data["policy.yaml"]), change))
        loaded = load(data["policy.yaml"], file="")
        self.readyz["policyHash"] = self.run["policyHash"] = loaded.hash
        self.restrict_as(loaded.policy)

    def patch_pods(self, change, first="default/"):
        """Change the pods in the namespace of a pod, and their templates."""
        changes = {"Pod": change, "ReplicaSet": {"spec": {"template": change}}}
        for raw in self.objects:
            if raw["kind"] in changes and raw["metadata"]["namespace"] == first.partition("/")[0]:
                raw.update(merged(raw, changes[raw["kind"]]))

    def set_scheduler(self, key, value):
        """Change a field of kube-scheduler's configuration or of its extender; "null" removes it."""
        data = next(raw["data"] for raw in self.objects if "config.yaml" in raw.get("data", ()))
        config = yaml.safe_load(data["config.yaml"])
        (config if key in config else config["extenders"][0])[key] = yaml.safe_load(value)
        data["config.yaml"] = yaml.safe_dump(config)

    def apply(self, objects):
        """Create the objects that are missing."""
        present = {identity(raw) for raw in self.objects}
        for raw in copy.deepcopy([raw for raw in objects if identity(raw) not in present]):
            raw["metadata"]["creationTimestamp"] = self.pod["metadata"]["creationTimestamp"]
            self.objects.append(raw)

    def delete(self, kind, name):
        """Delete an object."""
        self.objects[:] = [
            raw for raw in self.objects if (raw["kind"].lower(), raw["metadata"]["name"]) != (kind, name)
        ]

    def scale(self, replicas):
        """Change the number of the workload's replicas."""
        self.objects[:] = [raw for raw in self.objects if not raw["metadata"]["name"].startswith("web")]
        self.objects += raw_workload(nodes=["n1"] * replicas)

    def add_loop(self):
        """Add the descheduler's Deployment with a running pod; `kubectl apply` leaves the CronJob."""
        self.apply(documents(FILES / "components/descheduler-deployment/deployment.yaml"))
        pod = merged(self.pod, {"metadata": {"name": "loop", "labels": {"app.kubernetes.io/component": "descheduler"}}})
        self.objects.append(merged(pod, {"metadata": {"uid": "loop"}, "spec": {"containers": [{"name": "loop"}]}}))


STEPS = {
    r"write `(\w+): ([^`]+)` under `policy.(\S+)` into values.yaml": lambda it, key, value, section: it.set_policy(
        f"{section}.{key}", value
    ),
    r"add `(\S+)` to `policy.(scope\S+)`": lambda it, name, path: it.set_policy(path, f"[other, {name}]"),
    r"set `schedulerName: (\S+)` in the pod templates of ([\w/-]+)": lambda it, name, first: it.patch_pods(
        {"spec": {"schedulerName": name}}, first
    ),
    r"correct these settings": lambda _: None,  # another finding must say how
    r"run more replicas$": lambda it: it.scale(3),
    r"add labels that match": lambda it: it.patch_pods({"metadata": {"labels": {"tier": "web"}}}),
    r"run a workload in a namespace that `scope.namespaces` covers": lambda it: it.objects.extend(
        raw_workload("new", nodes=["n1"] * 3, namespace="shop")
    ),
    r"lower `policy.(\S+minReadyReplicas)`": lambda it, path: it.set_policy(path, "1"),
    r"lower `policy.(\S+minPodAge)`": lambda it, path: it.set_policy(path, "10m"),
    r"raise `policy.(plan.maxGrace)`": lambda it, path: it.set_policy(path, "1m"),
    r"`max` in `policy.(\S+)` in values.yaml to 1": lambda it, path: it.set_policy(
        path, "[{scope: cluster, max: 1, window: 10m}]"
    ),
    r"let the budgets allow": lambda it: it.named("PodDisruptionBudget", "web").update(raw_pdb()),
    r"config.yaml, set `(\w+): ([^`]+)`": Operator.set_scheduler,
    r"config.yaml, remove `(\w+)`": lambda it, key: it.set_scheduler(key, "null"),
    r"a urlPrefix that ends in (\S+);": lambda it, end: it.set_scheduler("urlPrefix", f"http://127.0.0.1{end}"),
    r"restart the extender": lambda it: setattr(it, "metrics", FRESH + QUICK_CALL),
    r"let the chart restore it": lambda it: it.apply(rendered(it.layout)),
    r"`nominate: true` under `policy.plan`": lambda it: it.apply(component("plan-nominate")),
    r"descheduler continuously": Operator.add_loop,
    r"delete (cronjob)/(\S+)": Operator.delete,
    r"scale deployment/(\S+) --replicas=2": lambda it, name: it.named("Deployment", name)["spec"].update(replicas=2),
    r"patch cronjob/(\S+) -p '(.*)'": lambda it, name, patch: it.named("CronJob", name)["spec"].update(
        yaml.safe_load(patch)["spec"]
    ),
}


def assert_one_round_mends(operator, *skip, alternative=False):
    findings = operator.findings(*skip)
    assert findings

    for finding in findings:
        operator.follow(finding.fix, alternative=alternative)

    assert operator.findings(*skip) == [], findings


@pytest.mark.parametrize(
    ("replicas", "recreate", "needed"), [(1, False, {SURGE, MOVE_FOR_LOAD}), (3, True, {MOVE_FOR_LOAD})]
)
def test_annotations_are_the_whole_fix_for_an_unmeasured_worker(replicas, recreate, needed):
    operator = Operator(**ACTING, eviction={"onlySafeMoves": True, "surge": {"enabled": True}})
    operator.objects[:] = [raw for raw in operator.objects if not raw["metadata"]["name"].startswith("web")]
    operator.objects += [raw for raw in raw_server(nodes=["n1"] * replicas) if raw["kind"] != "Service"]
    workload = operator.named("Deployment", "web")
    workload["spec"]["strategy"] = {"type": "Recreate" if recreate else "RollingUpdate"}

    (finding,) = check_evictable(InstallationReader(operator, NAMESPACE, get_page=operator._page))
    workload["metadata"]["annotations"] = dict.fromkeys(needed, "true")

    assert {key for key in (SURGE, MOVE_FOR_LOAD) if key in finding.fix} == needed
    assert "more replicas" not in finding.fix
    assert [*check_evictable(InstallationReader(operator, NAMESPACE, get_page=operator._page))] == []


OURS, STOCK = "bayplan-scheduler", "default-scheduler"
SCOPES = {
    "all": {},
    "covered": {"namespaces": {"include": ["default"]}},
    "other-namespace": {"namespaces": {"include": ["other"]}},
    "other-labels": {"podSelector": {"matchLabels": {"tier": "web"}}},
}


@pytest.mark.slow
@pytest.mark.parametrize("scope", SCOPES)
@pytest.mark.parametrize(("layout", "extended"), [("base", OURS), ("service", STOCK)])
def test_fixes_for_scope_agree_with_each_other(layout, extended, scope):
    for names, used, enforce in itertools.product(([OURS], [STOCK], [STOCK, OURS]), (OURS, STOCK), ([], ["*"])):
        if names == [extended] == [used] and scope in {"all", "covered"}:
            continue  # healthy
        operator = Operator(layout, scope=SCOPES[scope] | {"schedulerNames": names}, enforce=enforce)
        operator.patch_pods({"spec": {"schedulerName": used}})

        assert_one_round_mends(operator, *set(CHECKS) - {"policy", "scope", "eviction"})


@pytest.mark.parametrize(("enforce", "then"), [(["*"], ""), ([], ", then add default to `enforce` in values.yaml")])
def test_scope_is_never_widened_to_a_scheduler_without_the_extender(enforce, then):
    operator = Operator(enforce=enforce)
    operator.patch_pods({"spec": {"schedulerName": STOCK}})

    (finding,) = operator.findings("scope")

    assert finding.fix.removeprefix("before you enforce, ") == (
        "set `schedulerName: bayplan-scheduler` in the pod templates of default/web-0; "
        "or write `enrolment: true` under `policy.scope` into values.yaml "
        f"(docs/setup/layouts.md#a-second-scheduler){then}"
    )


@pytest.mark.slow
def test_pods_that_may_take_reserved_room_are_moved_to_our_scheduler():
    operator = Operator(**ACTING, **RESERVING)
    operator.objects += raw_workload("other", namespace="shop", scheduler_name=STOCK)

    assert "may take the capacity that a plan reserves" in operator.report("scope")
    assert_one_round_mends(operator)


@pytest.mark.slow
@pytest.mark.parametrize(("enforce", "severity"), [([], "note"), (["*"], "warning")])
def test_reserved_room_is_at_risk_only_while_enforcing(enforce, severity):
    operator = Operator(enforce=enforce, **RESERVING)
    operator.objects += raw_workload("other", namespace="shop", scheduler_name=STOCK)

    assert [one.severity for one in operator.findings() if "may take the capacity" in one.seen] == [severity]


def test_unknown_scheduler_configuration_gives_both_ways():
    operator = Operator("service", **ACTING)
    operator.patch_pods({"spec": {"schedulerName": STOCK}})

    assert "fix: if default-scheduler calls the extender, write `schedulerNames" in operator.report("eviction")


@pytest.mark.slow
@pytest.mark.parametrize(
    "policy",
    [
        {"eviction": {"paused": True}},
        {"eviction": {"minReadyReplicas": 9}},
        {"eviction": {"minPodAge": "100000h"}},
        {"eviction": NONE_ALLOWED},
        {"eviction": NONE_ALLOWED | {"minReadyReplicas": 9}, "scope": SCOPES["other-namespace"]},
        {"plan": {"trigger": "periodic", "maxGrace": "1s", "eviction": {"minReadyReplicas": 9}}},
        {"scope": {"namespaces": {"exclude": ["default"]}}},
    ],
    ids=str,
)
def test_fixes_of_the_policy(policy):
    assert_one_round_mends(Operator(**policy))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("key", "value"),
    [
        ("ignorable", "false"),
        ("nodeCacheCapable", "false"),
        ("preemptVerb", "null"),
        ("bindVerb", "bind"),
        ("managedResources", "[{name: example.invalid/gpu}]"),
        ("urlPrefix", "http://127.0.0.1:9/other"),
        ("httpTimeout", "1ms"),
    ],
)
def test_fixes_of_the_scheduler_configuration(key, value):
    operator = Operator()
    operator.set_scheduler(key, value)

    assert_one_round_mends(operator)


@pytest.mark.slow
@pytest.mark.parametrize("alternative", [False, True])
def test_both_fixes_for_sampled_nodes(alternative):
    operator = Operator(**PLANS, steering={"reserveDestination": False})  # so that only plans need their nodes
    operator.objects += [raw_node(f"more-{number}") for number in range(120)]
    operator.set_scheduler("percentageOfNodesToScore", "95")

    assert_one_round_mends(operator, "clocks", "size", alternative=alternative)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("percentage", "mode", "harm"), [("1", "off", ""), ("95", "off", "may miss"), ("1", "enforce", "consolidation")]
)
def test_extender_copes_with_only_samples_of_100_without_consolidation(percentage, mode, harm):
    operator = Operator(**ACTING, plan={"consolidation": {"mode": mode}})
    operator.objects += [raw_node(f"more-{number}") for number in range(120)]
    operator.set_scheduler("percentageOfNodesToScore", percentage)

    found = check_sampling(InstallationReader(operator, NAMESPACE, get_page=None))

    assert [harm in one.seen for one in found] == [True] * bool(harm)


FAULTS = {
    "no CRD": lambda it: it.delete("customresourcedefinition", "planslots.bayplan.dev"),
    "no account": lambda it: it.delete("serviceaccount", "bayplan-descheduler"),
    "suspended": lambda it: it.named("CronJob", "bayplan-descheduler")["spec"].update(suspend=True),
    "scaled to 0": lambda it: it.named("Deployment", "bayplan-scheduler")["spec"].update(replicas=0),
    "single replica": lambda it: it.scale(1),
    "closed budget": lambda it: it.objects.append(
        raw_pdb(allowed=0, spec={"minAvailable": 3}, status={"currentHealthy": 3, "desiredHealthy": 3})
    ),
    "very slow": lambda it: setattr(it, "metrics", FRESH + QUICK_CALL.replace('"+Inf"} 1', '"+Inf"} 9')),
}


@pytest.mark.slow
@pytest.mark.parametrize("fault", FAULTS)
def test_fixes_of_objects(fault):
    operator = Operator()
    FAULTS[fault](operator)

    assert_one_round_mends(operator)


def test_fix_for_what_single_runs_leave_out():
    operator = Operator(**PLANS)
    assert "note [policy] A CronJob leaves out" in operator.report("policy")

    operator.follow(next(one.fix for one in operator.findings(single_runs=True) if "A CronJob leaves" in one.seen))

    assert operator.findings(single_runs=True) == []
