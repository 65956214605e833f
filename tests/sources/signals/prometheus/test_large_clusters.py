"""A real Prometheus gives the same answers to the rewritten and split queries as to the policy's."""

import itertools
import re
import threading
import time
from contextlib import closing
from hashlib import sha256

import pytest
from pydantic.alias_generators import to_snake

from bench.loads.remote_write import encode_samples, receiving_prometheus, write
from controlplane.processes import RunSandbox
from sources.prometheus.client import PrometheusSource
from sources.prometheus.responses import QueryRefused, SourceTimedOut, Span
from sources.signals.prometheus.large_clusters import SparingSource
from sources.signals.prometheus.narrowing import only_for
from sources.signals.queries import CLUSTER_LABELS, all_queries, duplicate_objects_query, selectors
from sources.signals.reader import Inventory
from tests.latency_objectives import policy_with
from tests.policies.preset_queries import CASES
from tests.sources.signals.source_fake import FakeSource

pytestmark = [pytest.mark.promtool, pytest.mark.slow]
START, END = 1_700_000_100, 1200
SUMS = ("memory.node", "memory.cache", "cpu.workload", "cpu.history")
GAUGES = ("container_memory_working_set_bytes", "container_memory_total_active_file_bytes")
ALWAYS, NEVER = (0, END), (0, 0)
SITES = itertools.count()
FALLBACK = 'container!="POD"'


class Site(PrometheusSource):
    """The series of one test, which a selector keeps apart. `before` sees each query."""

    def __init__(self, url, **signals):
        self.name, self.asked, self.before = str(next(SITES)), [], lambda _: None
        settings = {"url": url, "selector": f'site="{self.name}"', "timeout": "14s"}
        self.policy = policy_with(signals={"prometheus": settings, **signals})
        self.queries, self._unsent = all_queries(self.policy), []
        super().__init__(self.policy.signals.prometheus)

    def instant(self, query, at):
        """Note the query, and run it."""
        self.asked.append(query)
        self.before(query)
        return super().instant(query, at)

    def add(self, metric, labels, samples):
        """Add a series."""
        if encoded := encode_samples((START + at, value) for at, value in samples):
            self._unsent.append((labels | {"__name__": metric, "site": self.name}, encoded))

    def cgroup(self, labels, size, during):
        """Add the rows of a cgroup."""
        times = range(*during, 15)
        self.add("container_cpu_usage_seconds_total", labels, ((at, size * (at + 9000)) for at in times))
        for metric in GAUGES:
            self.add(metric, labels, ((at, size * 1000) for at in times))

    def node(self, number, pods=None, *, up=ALWAYS, own=None, root=NEVER, sandbox=NEVER, machine=None):  # noqa: PLR0913
        """Add a node. The keywords say from when to when each kind of row exists."""
        node = {"node": f"n{number}", "instance": f"10.0.0.{number}:10250"}
        self.add("machine_memory_bytes", node, ((at, 8) for at in range(*(machine or up), 15)))
        idle = {"instance": f"10.0.0.{number}:9100", "cpu": "0", "mode": "idle"}
        self.add("node_cpu_seconds_total", idle, ((at, at * number / 100) for at in range(*up, 15)))
        self.cgroup(node | {"id": "/kubelet/kubepods"}, 500, root)
        self.cgroup(node | {"id": "/system.slice"}, 7, up)
        for size, name in enumerate(pods or [f"shop/web-{number}", f"shop/db-{number}"], start=number + 1):
            pod = node | dict(zip(("namespace", "pod"), name.split("/"), strict=True))
            self.cgroup(pod, size, own.get(name, up) if isinstance(own, dict) else own or up)
            self.cgroup(pod | {"image": "pause"}, 0.001, sandbox)
            self.cgroup(pod | {"container": "main", "image": "app"}, size, up)

    def sparing(self, nodes):
        """Write the series, and return a source that believes in so many nodes."""
        if self._unsent:
            write(self.url, self._unsent)
            self._unsent = []
        self.inventory = Inventory(nodes=dict.fromkeys(map(str, range(nodes))))
        return SparingSource(self, self.policy.signals, lambda: self.inventory)

    def compare(self, source, query, at):
        """Check that the answer is that to the query as written, and return what was asked for it."""
        expected = values(super().instant(query, START + at))
        self.asked = []
        assert values(source.instant(query, START + at)) == expected != [], f"at {at}: {query}"
        return self.asked


def values(answer):
    return sorted((sorted(one.labels.items()), [round(value, 6) for value in one.values]) for one in answer)


@pytest.fixture(scope="module")
def url():
    with RunSandbox() as run, receiving_prometheus(run) as prometheus:
        yield prometheus.url


@pytest.fixture
def site(url):
    with closing(Site(url)) as made:
        yield made


def expanded(notation):
    """Yield the samples of promtool's notation."""
    found = []
    for word in notation.split():
        first, gain, count = re.fullmatch(r"([^+x]+)(?:\+([^x]+))?(?:x(\d+))?", word).groups(0)
        if first in {"_", "stale"}:
            found += [None] * int(count or 1)
        else:
            found += [float(first) + step * float(gain) for step in range(int(count) + 1)]
    return [(15 * step, value) for step, value in enumerate(found) if value is not None]


OF_PODS = [one for one in CASES if one["query"][0] == "recommended-v2" and "pod=" in str(one["series"])]


@pytest.mark.parametrize("case", [one for one in OF_PODS if "pressure" not in str(one)], ids=lambda one: one["name"])
def test_the_cases_of_the_presets_read_the_same(site, case):
    for text, notation in case["series"].items():
        labels = dict(re.findall(r'(\w+)="([^"]*)"', text))
        site.add(text.partition("{")[0], labels, expanded(notation))
    for number in range(10, 13):
        site.node(number)
    source, (_, resource, field) = site.sparing(600), case["query"]

    for at in (62, 122, 182):
        site.compare(source, site.queries[f"{resource}.{to_snake(field)}"], at)


@pytest.mark.parametrize("root", [NEVER, ALWAYS])
@pytest.mark.parametrize("name", SUMS)
def test_fallbacks_that_add_nothing_are_not_asked(site, name, root):
    for number in range(20):
        site.node(number, root=root, up=(0, 300))
    source = site.sparing(20)

    first, _, later = (" ".join(site.compare(source, site.queries[name], at)) for at in (62, 122, 182))

    assert (first.count(FALLBACK), first.count('container=""')) == (1, 1)  # a single run pays for no survey
    assert FALLBACK not in later
    assert 'pod!=""' not in first + later
    assert ('container=""' in later) == (root == NEVER or name.startswith("cpu"))


CHANGES = {
    "no rows of pods": {"own": NEVER},
    "no row of one pod": {"own": {"shop/web-0": NEVER}},
    "only the sandboxes' rows": {"own": NEVER, "sandbox": ALWAYS},
    "joins without rows of pods": {"own": NEVER, "up": (195, END)},
    "joins": {"up": (195, END)},
    "rows of pods end": {"own": (0, 210)},
    "rows of pods end one by one": {"own": {"shop/web-0": (0, 180), "shop/db-0": (0, 195)}},
    "rows of pods end, but not the sandboxes'": {"own": (0, 210), "sandbox": ALWAYS},
    "rows of pods end on an unlisted kubelet": {"own": (0, 210), "machine": NEVER},
    "rows of pods begin": {"own": (210, END)},
    "the row of all pods ends": {"root": (0, 210)},
}


@pytest.mark.parametrize("change", CHANGES)
@pytest.mark.parametrize("changed", [1, 8], ids=["one node", "all nodes"])
def test_no_node_is_undercounted(site, change, changed):
    for number in range(9):
        site.node(number, **(CHANGES[change] if number < changed else {}))
    source = site.sparing(20)

    for at, name in itertools.product((62, 122, 170, 230, 290), ("cpu.workload", "memory.node")):
        site.compare(source, site.queries[name], at)


def test_a_node_without_the_row_that_the_others_have_is_summed(site):
    for number in range(20):
        site.node(number, up=(0, 400), root={0: NEVER, 1: (0, 150)}.get(number, ALWAYS))
    source = site.sparing(20)

    for at in (62, 122, 182, 242):
        site.compare(source, site.queries["memory.node"], at)


def test_one_pod_that_loses_its_row_is_found_by_the_next_survey(site):
    site.node(0, own={"shop/web-0": (0, 210)})
    source = site.sparing(20)

    for at in (62, 122, 722):
        site.compare(source, site.queries["cpu.workload"], at)


def test_a_moment_before_the_survey_has_all_fallbacks(site):
    site.node(0, own=(300, END))
    source = site.sparing(20)

    for at in (62, 602, 182):
        site.compare(source, site.queries["cpu.history"], at)


def test_pods_without_the_label_namespace_count(site):
    site.node(0, ["/web-0", "shop/db-0"])

    site.compare(site.sparing(20), site.queries["memory.node"], 62)


@pytest.fixture(scope="module")
def crowd(url):
    with closing(Site(url, calmStep="0s")) as made:  # so that no fallback is left out
        for number in range(12):
            pods = [f"huge/api-{one}-{number}" for one in "defghijk"] + [f"team-{number}/web-0", f"all/agent-{number}"]
            made.node(number, [*pods, f"huge/api-{'bcdfghjklmnp'[number] * 5}"], up=(0, 300))
        yield made


@pytest.fixture
def large(crowd):
    crowd.before = lambda _: None
    return crowd, crowd.sparing(1000)


@pytest.mark.parametrize("name", [*SUMS, "cpu.node", "cpu.pod", "memory.pod", "cpu.pod_age"])
def test_parts_give_the_answer_of_the_whole(large, name):
    (site, source), span = large, Span(start=START + 92, end=START + 122, step=15)
    query = site.queries[name]

    site.compare(source, query, 62)
    parts = site.compare(source, query, 122)

    assert len(parts) >= 4
    assert all(one.count(FALLBACK) == query.count(FALLBACK) for one in parts)  # the policy has no calmStep
    assert values(source.range(query, span)) == values(site.range(query, span))


def test_a_huge_namespace_is_split_and_a_cut_workload_asked_again(large):
    site, source = large

    parts = site.compare(source, site.queries["cpu.history"], 62)

    assert sum('namespace="huge",pod=~' in one for one in parts) >= 4
    assert 'pod=~"api[^-]*' in parts[-1]


def test_parts_cover_nodes_and_namespaces_that_came_later(site):
    for number in range(6):
        site.node(number, [f"team-{number}/web-0", "team-2/db-0"], up=ALWAYS if number in {2, 4} else (90, END))
    source = site.sparing(1000)

    for at, name in itertools.product((62, 182), ("cpu.node", "cpu.workload")):
        assert len(site.compare(source, site.queries[name], at)) > 1


def test_a_long_list_of_pods_is_split(large):
    site, source = large
    pods, texts = ["all/agent-0", *(f"all/{sha256(bytes(one)).hexdigest() * 2}" for one in range(4999))], []
    only_for(pods, texts.append, name="cpu.pod", policy=site.policy, inventory=site.inventory)(
        site.queries["cpu.pod_age"]
    )

    assert max(map(len, site.compare(source, texts[0], 62))) < len(texts[0]) / 2


def test_the_search_for_other_clusters_is_split(site):
    for number in range(6):
        site.node(number)
    other = {"instance": "10.0.0.3:9100", "cpu": "0", "mode": "idle", "cluster": "other"}
    site.add("node_cpu_seconds_total", other, [(60, 1)])
    query = duplicate_objects_query(selectors(site.queries["cpu.node"])[0], ("node", "instance"), by=CLUSTER_LABELS)

    assert sum("instance=~" in one for one in site.compare(site.sparing(1000), query, 62)) == 6


def test_a_query_that_mixes_nodes_is_not_split(large):
    site, source = large
    query = f"topk(1, {site.queries['cpu.node']})"

    assert site.compare(source, query, 62) == [query]


def test_few_parts_are_open_at_a_time(large):
    (site, source), waiting, seen = large, [], []
    overlapped = threading.Event()

    def wait(query):
        waiting.append(query)
        seen.append(len(waiting))
        if len(waiting) > 1:
            overlapped.set()
        if "instance=~" in query:  # a part waits until a second one is open
            assert overlapped.wait(20)
        time.sleep(0.05)  # gives one part too many the chance to show
        waiting.pop()

    site.before = wait
    threads = [threading.Thread(target=source.instant, args=(site.queries["cpu.node"], START + 62)) for _ in range(3)]
    for one in threads:
        one.start()
    for one in threads:
        one.join()

    assert 1 < max(seen) <= 3


def failing(error, *, at="instance=~"):
    def check(query):
        if at in query:
            raise error

    return check


@pytest.mark.parametrize("error", [SourceTimedOut("late"), QueryRefused(503, "query timed out")])
def test_a_late_part_fails_the_query_and_makes_parts_smaller(large, error):
    site, source = large
    query = site.queries["cpu.node"]
    before = len(site.compare(source, query, 62))

    site.before, site.asked = failing(error), []
    with pytest.raises(type(error)):
        source.instant(query, START + 62)
    tried, site.before = len(site.asked), lambda _: None

    assert tried <= 3
    assert len(site.compare(source, query, 62)) > before


@pytest.mark.parametrize("name", ["cpu.node", "memory.node"])
def test_the_other_parts_still_answer_for_their_nodes(large, name):
    site, source = large
    query = site.queries[name]
    for at in (17, 62):  # the second is answered by the short form
        site.compare(source, query, at)
    whole, parts = values(source.instant(query, START + 62)), itertools.count()

    def fail_first_part(text):
        if 'instance=~"' in text and next(parts) == 0:
            raise QueryRefused(503, "busy")

    site.before = fail_first_part
    with pytest.raises(QueryRefused) as failure:
        source.instant(query, START + 62)

    answered = values(failure.value.answered)
    assert len(whole) / 2 <= len(answered) < len(whole)
    assert all(series in whole for series in answered)


def test_a_late_survey_costs_no_reading_and_is_not_repeated_soon(site):
    site.node(0)
    source, site.before = site.sparing(20), failing(SourceTimedOut("late"), at="machine_memory_bytes")

    asked = [len(site.compare(source, site.queries["cpu.workload"], at)) for at in (62, 122, 182)]

    assert asked[1:] == [2, 1]


def test_a_server_that_refuses_parts_gets_the_query_as_written(large):
    site, source = large
    site.before, query = failing(QueryRefused(400, "no")), site.queries["cpu.node"]

    site.compare(source, query, 62)

    assert site.compare(source, query, 122) == [query]


def test_a_server_that_fails_the_trial_gets_queries_as_written():
    policy, inventory = policy_with(), Inventory(nodes=dict.fromkeys(map(str, range(1000))))
    query = all_queries(policy)["memory.node"]
    server = FakeSource(**{query: [({"node": "1"}, 5)]})
    source = SparingSource(server, policy.signals, lambda: inventory)

    assert [len(source.instant(query, at)) for at in (0, 60)] == [1, 1]
    assert server.asked[1:] == [query, query]
