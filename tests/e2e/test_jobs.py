"""Follows each page of docs/tasks/ and the page on upgrades, and compares their samples with the real output."""

import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from controlplane.waiting import wait_until
from policies.model.loading import load
from tests import upgrade_page
from tests.e2e.hosting.cluster import SHOP
from tests.e2e.hosting.hurrying import Hurry
from tests.e2e.hosting.installation import Installation
from tests.e2e.hosting.troubles import TROUBLES, bring_about, jobs_cluster
from tests.e2e.versions import ENROLMENT
from tests.manifests import NAMESPACE
from tests.nodes import guide
from tests.samples import ValuesEdit, sections_in, steps_in

pytestmark = [pytest.mark.long_installation, pytest.mark.needs(ENROLMENT), pytest.mark.timeout(1800)]

READS_ONLY = re.compile(r"bayplan (status|doctor|explain|plan)|kubectl .*\bget ")
WATCHES_A_MOVE = re.compile(r"kubectl -n shop get pods")  # a hurried move could be over between two looks
ASSESS = guide.quick_start()[0]
INSTALL = guide.quick_start()[1]
APPLY = upgrade_page.command(upgrade_page.UPGRADE, "helm upgrade")
OFF = "Turn it off"
# Where these workloads run after each job. All others must stay where they were.
CURES = {
    guide.PROTECT: {"encoder": (4,)},
    guide.MEND: {"cart": (3, 3, 4)},
    guide.RELIEVE: {"encoder": (4,)},
    guide.DRAIN: {"checkout": (4,)},
    guide.MAKE_ROOM: {"web": (1, 2), "trainer": (4,)},
    guide.FEWER_NODES: {"mailer": (2,)},
}


@pytest.fixture
def reader(binaries, tmp_path):
    with jobs_cluster(binaries) as cluster:
        yield Reader(Installation(cluster, guide.Checkout(tmp_path, cluster.plane)))


def test_placement_overload_and_a_drain_in_turn(reader):
    reader.do(guide.MEND)
    reader.do(guide.RELIEVE)
    reader.do(guide.DRAIN)


def test_room_and_removal_in_turn(reader):
    reader.assess += " --layout base"  # the extender reserves the room
    reader.do(guide.MAKE_ROOM)
    reader.remove()


def test_fewer_nodes_need_no_other_job(reader):
    reader.do(guide.FEWER_NODES)


def test_a_service_is_protected_by_one_annotation(binaries, tmp_path):
    with jobs_cluster(binaries, monitored=True) as cluster:
        bring_about(cluster, guide.PROTECT)
        with cluster.prometheus():
            Reader(Installation(cluster, guide.Checkout(tmp_path, cluster.plane)), patience=300).cure(guide.PROTECT)


def test_descheduler_alone_is_upgraded_and_rolled_back(reader):
    bring_about(reader.cluster, guide.DRAIN)
    reader.checkout.run(f"{ASSESS} --layout descheduler", INSTALL)
    reader.checkout.enforce()
    reader.upgrade()
    wait_until(lambda: "No problems found." in reader.checkout.attempt("bayplan doctor")[1], "a clean doctor")


def test_jobs_add_up_if_none_is_turned_off(reader):
    for job in (guide.DRAIN, guide.RELIEVE, guide.MAKE_ROOM, guide.MEND, guide.FEWER_NODES):
        reader.do(job, turn_off=False)
    assert reader.cluster.kubelets.running("webhook")
    reader.upgrade()
    reader.remove()


class Reader:
    """Somebody who types what the pages say."""

    def __init__(self, installation, patience=180):
        self.assess = ASSESS
        self.cluster = installation.cluster
        self.checkout = installation.checkout
        self._installation = installation
        self._hurry = Hurry(installation)
        self._patience = patience
        self._values = self.checkout.folder / "values.yaml"
        self._kept_values = None  # until the first page has been followed

    def do(self, job, *, turn_off=True):
        """Bring about a job's trouble, and follow its page."""
        if self._kept_values is not None:
            self._observe()
        bring_about(self.cluster, job)
        self.cure(job, turn_off=turn_off)

    def cure(self, job, *, turn_off=True):
        """Follow a page's numbered steps, which must cure the trouble, and then try what its other sections offer."""
        if self._kept_values is None:
            self._apply(self.assess, INSTALL)
        sections = sections_in(guide.section(job))
        steps = [heading for heading in sections if heading[0].isdigit()]
        for heading in steps:
            self._follow(sections.pop(heading))
        self._check_cured(job)
        self._kept_values = self._values.read_text()
        for heading, section in sections.items():
            if heading != OFF:
                self._follow(section)
            elif turn_off:
                self._follow(section)
                self._check_off(job)

    def upgrade(self):
        """Upgrade to another tag and roll back. The policy must stay as it is."""
        policy = self._policy()
        old_tags = self._tags()
        tags_after = {
            upgrade_page.PREPARE: old_tags,
            upgrade_page.UPGRADE: {"NEW_TAG"},
            upgrade_page.VERIFY: {"NEW_TAG"},
            upgrade_page.ROLL_BACK: old_tags,
        }
        for heading, tags in tags_after.items():
            self._follow(upgrade_page.SECTIONS[heading])
            assert self._policy() == policy
            assert self._tags() == tags

    def remove(self):
        """Remove Bayplan, and install it again. The shop's pods must not notice."""
        policy = self._policy()
        pods = self._get("pods", "-n", SHOP)
        for heading in (upgrade_page.SAVE, upgrade_page.WITH_HELM, upgrade_page.CHECK):
            self._follow(upgrade_page.SECTIONS[heading])
        kinds = self.cluster.plane.kubectl("api-resources", "--verbs=deletecollection", "-o", "name").split()
        kept = ",".join(kind for kind in kinds if not kind.startswith("events"))
        assert [name for name in self._get(kept, "-A") if "bayplan" in name] == []

        self._follow(upgrade_page.SECTIONS[upgrade_page.REINSTALL], apply_by=INSTALL)
        before, after = (load(text, file="policy.yaml").policy for text in (policy, self._policy()))
        assert after.model_dump(exclude={"enforce"}) == before.model_dump(exclude={"enforce"})
        assert not after.acts
        assert self._get("pods", "-n", SHOP) == pods

    def _apply(self, *commands):
        printed = self._installation.upgrade(*commands)
        self.checkout.run(upgrade_page.command(upgrade_page.VERIFY, "rollout status"))
        self._installation.wait_for_policy()
        return printed

    def _observe(self):
        """Keep only what the numbered steps of earlier pages have set, and empty the list."""
        self._values.write_text(self._kept_values)
        self.checkout.edit_values("enforce: []")
        self._apply(APPLY)
        self._check_denied(f"create pods --subresource=eviction -n {SHOP}")

    def _follow(self, section, apply_by=APPLY):
        """Take a section's steps. If it edits the values and shows no command that applies them, run `apply_by`."""
        has_edits_to_apply = False
        for step in steps_in(section):
            if isinstance(step, ValuesEdit):
                if not step.needs_extender or self.cluster.kubelets.running("extender"):
                    self.checkout.edit_values(step.text)
                    has_edits_to_apply = True
            elif step.command == APPLY:
                assert step.matches(self._apply(APPLY)), step
                has_edits_to_apply = False
            elif READS_ONLY.match(step.command):
                self._look(step)
            else:
                self._change(step)
        if has_edits_to_apply:
            self._apply(apply_by)

    def _look(self, sample):
        """Repeat a command until it shows the sample. It must succeed, unless the sample is an error."""

        def is_shown():
            code, printed = self.checkout.attempt(sample.command)
            if sample.matches(printed) and bool(code) == printed.startswith("Error:"):
                return True
            if not WATCHES_A_MOVE.match(sample.command):
                self._hurry.age()
            self._hurry.run_cron_job()
            return False

        wait_until(is_shown, sample.command, timeout=self._patience, interval=3, seen=self._installation.log_tails)

    def _change(self, sample):
        with ThreadPoolExecutor(1) as pool:
            running = pool.submit(self.checkout.run, sample.command)
            if sample.command.startswith("kubectl drain"):
                self._installation.wait(lambda: self._hurry.age() or running.done(), "the drain")
        assert sample.matches(running.result()), sample

    def _check_cured(self, job):
        wanted = {one.app: sorted(f"node-{at}" for at in CURES[job].get(one.app, one.workers)) for one in TROUBLES[job]}

        def places():
            self._hurry.age()
            return {one.app: self.cluster.nodes_of(one.namespace, one.app) for one in TROUBLES[job]}

        wait_until(lambda: places() == wanted, str(wanted), interval=0.5, seen=places)

    def _check_denied(self, right):
        account = f"--as=system:serviceaccount:{NAMESPACE}:bayplan-descheduler"
        assert self.checkout.attempt(f"kubectl auth can-i {right} {account}") == (1, "no\n")

    def _check_off(self, job):
        policy = load(self._policy(), file="policy.yaml").policy
        assert policy.acts_in(SHOP), "the other jobs go on"
        assert (policy.plan.trigger == "off") == (job == guide.MAKE_ROOM)
        assert (self._get("validatingwebhookconfigurations") == []) == (job == guide.DRAIN)
        self._check_denied("patch nodes -A")
        assert "bayplan" not in self.cluster.plane.kubectl("get", "nodes", "-o", "jsonpath={..taints}")

    def _get(self, *what):
        return self.cluster.plane.kubectl("get", *what, "-o", "name").split()

    def _policy(self):
        return self._installation.policy_text()

    def _tags(self):
        images = self.cluster.plane.kubectl("-n", NAMESPACE, "get", "cronjobs,deployments", "-o", "jsonpath={..image}")
        return {*re.findall(r"/bayplan-\w+:(\S+)", images)}
