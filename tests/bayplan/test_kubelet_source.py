"""`signals.source: kubelet` in policies, in the descheduler's loop, and in the commands that cannot read kubelets."""

import json
from contextlib import closing

import pytest
from click.testing import CliRunner

from bayplan.assess import layout
from bayplan.cli import main
from bayplan.exits import Exit
from policies.model.document import PolicyErrors
from policies.model.loading import dump, load, load_preset
from sources.recordings.format import query_digests
from sources.signals.factory import keeps_reader
from tests.descheduler.site import Process, Site
from tests.descheduler.site import policy as enforcing
from tests.raw import raw_dump, raw_node, raw_workload
from tests.sources.http_fake import serve
from tests.sources.kube.connections import kubeconfig
from tests.sources.kubelet.fake import POLICY, SHORT_POLICY, Cgroup, FakeKubelet, FakeKubelets
from tests.stored.running import Cluster


def patched(text):
    return load(f"{SHORT_POLICY}---\nkind: PolicyPatch\n{text}", file="p").policy


def test_short_policy_measures_what_recommended_measures():
    recommended = load_preset("recommended-v2").policy

    for name, signal in recommended.signals.resources.items():
        queries = {*signal.queries()}
        assert POLICY.signals.resources[name].model_dump(exclude=queries) == signal.model_dump(exclude=queries)
    assert query_digests(POLICY).keys() == query_digests(recommended).keys() - {"memory.available"}
    assert load(dump(POLICY), file="p").policy == POLICY


def test_nodes_without_psi_can_go_by_usage():
    resources = patched("signals: {resources: {cpu: {pressure: null, full: 0.85}, io: null}}").signals.resources

    assert ([*resources], resources["cpu"].pressure) == (["cpu", "memory"], None)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("signals: {resources: {cpu: {node: 'sum(up)'}}}", "cpu.node: expected 'usage' with source: kubelet"),
        ("signals: {resources: {memory: {pressure: up}}}", "memory.pressure: expected nothing"),
        ("signals: {resources: {cache: {}}}", "does not measure 'cache', only cpu, memory, io"),
    ],
)
def test_what_the_kubelet_cannot_measure_is_rejected(text, message):
    with pytest.raises(PolicyErrors) as errors:
        patched(text)

    assert message in str(errors.value.problems[0])


def test_history_survives_the_switch_to_enforce():
    assert keeps_reader(POLICY, patched("enforce: [shop]"))
    assert not keeps_reader(POLICY, patched("signals: {kubelet: {insecureSkipVerify: true}}"))


@pytest.mark.slow
@pytest.mark.parametrize("psi", [True, False])
def test_loop_is_blind_until_it_has_history_and_then_relieves_the_hot_node(psi):
    site = Site(policy=enforcing().model_copy(update={"signals": POLICY.signals, "slos": ()}))
    site.add("web", "n1", "rest", "rest")
    hot = FakeKubelet("n1", {"web-0": Cgroup(cores=1.5)}, system=2.3, machine=Cgroup(waits=0.3))
    rest = FakeKubelet("rest", {"web-1": Cgroup(cores=1.5), "web-2": Cgroup(cores=1.5)})
    kubelets = FakeKubelets(hot, FakeKubelet("n2", system=0.1), FakeKubelet("n3", system=0.1), rest)
    for kubelet in kubelets.values():
        kubelet.psi = psi

    class Loop(Process):
        def _signals(self, _loaded, inventory):
            self.inventory = inventory
            return reader

    loop, states = Loop(site, "a"), []
    with closing(kubelets.reader(lambda: loop.inventory, site.policy)) as reader:
        while not site.evictions() and len(states) < 15:
            kubelets.run(15)
            loop.run(after=15)
            states.append(site.server.all("deschedulerreports")[0]["status"])

    assert site.evictions() == ["web-0"]
    assert [one["state"] for one in states] == ["blind"] * 12 + ["acting"]
    assert "not enough history" in str(states[0])
    assert ("estimated from usage" in str(site.server.all("evictionrecords"))) != psi


@pytest.mark.parametrize(
    ("command", "code", "said"),
    [
        ("descheduler run --once --policy", Exit.OK, "leaves out what needs a living process: moves for load"),
        ("policy check --live", Exit.NO_SIGNALS, "the kubelets are read only from a pod"),
        ("record FILE --policy", Exit.USAGE, "the kubelets cannot be recorded"),
    ],
)
def test_command_says_why_it_has_no_signals(tmp_path, command, code, said):
    file = tmp_path / "policy.yaml"
    file.write_text(SHORT_POLICY)
    words = [word.replace("FILE", str(tmp_path / "recording")) for word in command.split()]
    with serve(Cluster()) as server:
        result = CliRunner().invoke(main, [*words, str(file), "--kubeconfig", str(kubeconfig(tmp_path, server.url))])

    assert (result.exit_code, said in " ".join(result.output.split())) == (code, True), result.output


@pytest.mark.parametrize(("most", "value"), [(2, "kubelets:"), (1, "layout: descheduler")])
def test_assess_recommends_the_kubelets_up_to_their_limit(tmp_path, monkeypatch, most, value):
    monkeypatch.setattr(layout, "MAX_NODES", most)
    saved = tmp_path / "saved.json"
    objects = [raw_node("n1"), raw_node("n2"), *raw_workload("web", nodes=("n1", "n2"))]
    saved.write_text(json.dumps(raw_dump(objects)))

    result = CliRunner().invoke(main, ["assess", str(saved), "-ojson"])

    assert value in json.loads(result.stdout)["values"]
