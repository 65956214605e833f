"""What each account of each installation can and cannot do on a real API server. The table is in rights/rows.py."""

import pytest
import yaml

from controlplane.waiting import wait_until
from extender.waiting.requeue import ANNOTATION
from simulator.kube.objects import merged
from tests.e2e.charts import CHART, NEW_READS, RELEASE, chart_of, helm
from tests.e2e.rights.rows import DEVICE_ROWS, OWN, ROWS, SHOP, Row
from tests.e2e.rights.samples import ADMISSION, named
from tests.e2e.rights.server import rights_server
from tests.e2e.versions import DEVICES, ENROLMENT
from tests.manifests import NAMESPACE

pytestmark = pytest.mark.together

TABLE = ROWS | (DEVICE_ROWS if DEVICES.present else {})
ENFORCE = "enforce={*}"
IN_SHOP = f"{ENFORCE},policy.scope.namespaces.include={{shop}}"
ALL = "layout=base,kubelets=verified,consolidation.enabled=true,policy.plan.nominate=true,policy.plan.keeper=true"
OF_ALL = "extends kubelets surge enrolment drains self-signed consolidation nominate"
OF_V2 = "surge drains self-signed"
NO_DRAINS = "drains.enabled=false"
# The values, and the traits by which the table's rows tell installations apart.
BY_HELM = {
    "defaults": ("", OF_V2),
    "paper": ("layout=base,preset=paper", "extends"),
    "all, observing": (ALL, OF_ALL),
    "all, enforcing": (f"{ALL},{ENFORCE},policy.plan.consolidation.mode=enforce", f"{OF_ALL} enforce everywhere"),
    "service, scoped": (f"layout=service,{NO_DRAINS},{IN_SHOP}", "extends surge enforce"),
    "control-plane-host": ("layout=control-plane-host", f"{OF_V2} extends"),
    "descheduler, enforcing": (
        f"layout=descheduler,{NO_DRAINS},policy.eviction.surge.enabled=false,{ENFORCE}",
        "enforce everywhere",
    ),
    "webhook, cert-manager": (f"steering.certManager=true,{NO_DRAINS}", "surge"),
    "webhook, gates, scoped": (f"steering.gates=true,{NO_DRAINS},{IN_SHOP}", "surge gates self-signed enforce"),
}
SAMPLES = "layout=control-plane-host,extender.nominate=true"
OF_SAMPLES = f"{OF_V2} extends samples"
BY_LIST = {
    "samples, empty": (f"{SAMPLES},enforce={{}}", OF_SAMPLES),
    "samples, one": (f"{SAMPLES},enforce={{shop}}", f"{OF_SAMPLES} enforce"),
    "samples, everywhere": (f"{SAMPLES},{ENFORCE}", f"{OF_SAMPLES} enforce everywhere"),
    "one": (f"{ALL},enforce={{shop}}", f"{OF_ALL} enforce"),
    "everywhere": (ENFORCE, f"{OF_V2} enforce everywhere"),
    "only drains": (f"{ALL},drains.enforce={{*}}", f"{OF_ALL} drains-everywhere"),
    "drains everywhere, and add-ons": ("drains.enforce={*,kube-system}", f"{OF_V2} drains-everywhere add-ons"),
    "add-ons, scoped": (f"{IN_SHOP},drains.enforce={{kube-system}}", f"{OF_V2} enforce add-ons"),
}


@pytest.fixture(scope="module")
def server(binaries):
    with rights_server(binaries) as started:
        yield started


@pytest.fixture(scope="module")
def released_chart(tmp_path_factory):
    return chart_of(RELEASE, tmp_path_factory.mktemp("released"))


def by_helm(values, chart=CHART, *, hook=None):
    text = helm("template", "bayplan", chart, "--kube-version=v1.37.2", f"--set={values}")
    found = filter(None, yaml.load_all(text, yaml.CSafeLoader))
    return [raw for raw in found if raw["metadata"].get("annotations", {}).get("helm.sh/hook") == hook]


def check_table(server, objects, traits, rows=TABLE):
    """Compare every account's answers with the table, and return the pairs of account and row that pass."""
    answers = {(one, name): server.ask(one, TABLE[name]) for one in server.install(objects) for name in rows}
    wrong = [
        f"{account} cannot {name}: {why}" if why else f"{account} can {name}"
        for (account, name), why in answers.items()
        if TABLE[name].admits(account, set(traits.split())) == bool(why)
    ]
    assert answers
    assert not wrong, "\n".join(wrong)
    return [pair for pair, why in answers.items() if not why]


@pytest.mark.parametrize("name", BY_HELM)
def test_helm_grants_what_the_table_says_and_no_more_than_the_last_release(server, released_chart, name):
    values, traits = BY_HELM[name]

    allowed = check_table(server, by_helm(values), traits)

    server.install(by_helm(f"preset=recommended-v2,layout=webhook,enforce={{}},{values}", released_chart))
    gained = {(account, row) for account, row in allowed if server.ask(account, TABLE[row])}
    assert gained <= {(account, "list Services") for account, *read in NEW_READS if "services" in read}


@pytest.mark.parametrize("name", BY_LIST)
def test_rights_follow_the_list(server, name):
    values, traits = BY_LIST[name]

    check_table(server, by_helm(values), traits)


@pytest.mark.parametrize(
    ("values", "traits"), [("", ""), (f"{ALL},{ENFORCE}", "enforce everywhere"), BY_LIST["add-ons, scoped"]]
)
def test_hooks_can_only_undo(server, values, traits):
    # The admission policy of surges has one rule for the descheduler and its hook.
    rows = TABLE.keys() - {"rescue an enrolled pod"}

    check_table(server, by_helm(values, hook="post-delete"), traits, rows)


@pytest.fixture
def stamping(server):
    """Have admission label and annotate every write to Bayplan's own objects, to Events and to a pod's status."""
    api, kinds = server.plane.admin, ["pods", "pods/status", "secrets", "leases", "events", "evictionholds"]
    rule = {"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["CREATE", "UPDATE"], "resources": kinds}
    applies = f"request.namespace == '{NAMESPACE}' || request.kind.kind != 'Pod' || has(request.subResource)"
    patches = [
        f"has(object.metadata.{part}) ? [JSONPatch{{op: 'add', path: '/metadata/{part}/stamp', value: 'new'}}] : "
        f"[JSONPatch{{op: 'add', path: '/metadata/{part}', value: {{'stamp': 'new'}}}}]"
        for part in ("labels", "annotations")
    ]
    policy = {
        "matchConstraints": {"resourceRules": [rule]},
        "matchConditions": [{"name": "applies", "expression": f"request.dryRun && ({applies})"}],
        "reinvocationPolicy": "Never",
        "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": one}} for one in patches],
    }
    specs = {"mutatingadmissionpolicies": policy, "mutatingadmissionpolicybindings": {"policyName": "stamp"}}
    server.plane.kubectl("annotate", "secret/bayplan-webhook-tls", "-n", NAMESPACE, "--overwrite", "stamp=old")

    def stamps():
        path, kind = f"{SHOP}/pods/waiting/status", "application/merge-patch+json"
        return "stamp" in api.call("PATCH", path, {}, content_type=kind, dryRun="All")["metadata"]["labels"]

    for plural, spec in specs.items():
        api.create(f"{ADMISSION}/{plural}", named("stamp", spec=spec))
    wait_until(stamps, "the stamps")
    yield
    for plural in specs:
        api.delete(f"{ADMISSION}/{plural}/stamp")
    wait_until(lambda: not stamps(), "the stamps to end")


@pytest.mark.needs(ENROLMENT)
@pytest.mark.usefixtures("stamping")
@pytest.mark.parametrize("name", ["all, enforcing", "webhook, gates, scoped"])
def test_labels_and_annotations_from_admission_change_no_answer(server, name):
    values, traits = BY_HELM[name]

    check_table(server, by_helm(values), traits)


def manager_of(label, **more):
    """Return an entry of managedFields."""
    entry = {"manager": label, "operation": "Update", "apiVersion": "v1", "fieldsType": "FieldsV1"}
    return entry | {"fieldsV1": {"f:metadata": {"f:labels": {f"f:{label}": {}}}}} | more


def test_callers_own_managed_fields_hide_no_label(server):
    """For an entry that it cannot use, the API server may keep the entries of the write before."""
    server.install(by_helm(ALL))
    for account, path, write in (
        ("scheduler", f"{OWN}/pods/bayplan-scheduler-0", lambda it: {"metadata": {"annotations": {ANNOTATION: it}}}),
        ("webhook", f"{OWN}/secrets/bayplan-webhook-tls", lambda it: {"data": {"tls.crt": it}}),
        ("scheduler", f"{SHOP}/pods/waiting/status", lambda it: {"status": {"nominatedNodeName": it}}),
    ):
        server.plane.admin.patch(path, write("last"))
        bodies = [write("next")]
        for version in ("v1", "v2", "not/a/version"):
            metadata = {"labels": {"a": "b"}, "managedFields": [manager_of("a", apiVersion=version)]}
            bodies.append(merged(write("next"), {"metadata": metadata}))

        refused = [bool(server.ask(f"bayplan-{account}", Row("", "PATCH", path, one))) for one in bodies]
        server.plane.admin.patch(path, write(None))

        assert refused == [False, True, True, True], path


def test_merged_managed_fields_hide_no_label(server):
    server.install(by_helm(f"{ALL},{ENFORCE}"))
    api, path = server.plane.admin, f"{SHOP}/pods/waiting"
    entries = api.get(path)["metadata"]["managedFields"]
    later = [manager_of(f"label-{number}", time="2999-01-01T00:00:00Z") for number in range(10)]
    api.patch(path, {"metadata": {"managedFields": later}})
    nominated = {"status": {"nominatedNodeName": "calm"}}
    rows = [Row("", "PATCH", f"{path}/status", nominated | more) for more in ({}, {"metadata": {"labels": {"a": "b"}}})]

    refused = [[bool(server.ask(f"bayplan-{one}", row)) for row in rows] for one in ("scheduler", "descheduler")]
    api.patch(path, {"metadata": {"managedFields": entries}})

    assert refused == [[False, True], [False, True]]


def test_token_of_no_pod_is_kept_to_heartbeats_and_its_accounts_pods(server):
    server.install(by_helm("layout=base"))
    rows = ("wake pods", "renew its extender heartbeat", "change its image", "end a pause")

    with server.plane.connect(server.plane.service_account_token(NAMESPACE, "bayplan-scheduler")) as api:
        allowed = tuple(name for name in rows if not server.refusal(api, TABLE[name], "bayplan-scheduler-0"))
        assert allowed == rows[:2]
        assert "only its own pod" in server.refusal(api, TABLE["wake pods"], "bayplan-descheduler-0")


def test_charts_admission_policies_refuse_nobody_else_even_of_a_similar_name(server):
    other = "bayplan-descheduler-and-bayplan-scheduler-and-bayplan-webhook-deployer"
    server.plane.kubectl(
        "create", "clusterrolebinding", "other", "--clusterrole=cluster-admin", f"--serviceaccount={NAMESPACE}:{other}"
    )
    server.install(by_helm(ALL))

    assert {name: why for name, row in TABLE.items() if (why := server.ask(other, row))} == {}
