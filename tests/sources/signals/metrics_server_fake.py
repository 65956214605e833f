"""One node with its metrics-server, on the in-memory API server."""

from contextlib import closing

from policies.model.loading import load
from policies.values.pods import Owner, Pod
from sources.kube.api import ApiResponse, ServerError
from sources.kube.decode.fields import rfc3339
from sources.metrics_server.past import UsagePast
from sources.signals.factory import open_signals
from sources.signals.reader import Inventory, TraceScope
from tests.builders import make_node

AT = 1_800_000_000.0


def policy_of(signals=""):
    return load(f"{{preset: recommended-v2, signals: {{source: metrics-server, {signals}}}}}", file="-").policy


POLICY = policy_of()


class Metrics:
    """A node of 4 cores and 8 GiB, its metrics-server, and a reader. Each pod has 1 GiB."""

    def __init__(self, **cores):
        self.cores, self.elsewhere, self.node = cores, {}, make_node("n1")
        self.now, self.resolution, self.ahead, self.system = AT, 15, 0, 0
        self.asked, self.failing, self.past = [], "nothing", UsagePast()
        self.wanted, self.others = None, ()  # the pods to read, and idle nodes
        self.lost_scrapes = ()  # their times
        self.open(POLICY)

    def open(self, policy):
        """Take a new reader, as after a reload."""
        with closing(open_signals(policy, self._inventory, api=self, past=self.past)) as self.reader:
            pass  # only the Prometheus beside it is closed

    def run(self, seconds):
        """Poll in every step, and return the last history."""
        for _ in range(seconds // 15):
            self.now += 15
            history = self.reader.history(self.now, span=POLICY.history_span)
        return history

    def request(self, _method, path, *, query, **_):
        """Answer a list."""
        name = query.get("fieldSelector", "").partition("=")[2]
        self.asked.append(name or path.partition("v1beta1/")[2])
        if path.endswith(self.failing):
            raise ServerError(503)
        head = {
            "timestamp": rfc3339(self.now - self.now % self.resolution + self.ahead),
            "window": f"{self.resolution}s",
        }
        # metrics-server has a rate only if its last two scrapes have both worked.
        if any(0 <= self.now - lost < 2 * self.resolution for lost in self.lost_scrapes):
            return ApiResponse(200, {"items": []})
        if path.endswith("nodes"):
            usage = {"cpu": str(sum(self.cores.values())), "memory": f"{len(self.cores) + self.system}Gi"}
            nodes = {"n1": usage} | {one: {"cpu": "0", "memory": "0"} for one in self.others}
            return ApiResponse(
                200,
                {"metadata": {}, "items": [head | {"metadata": {"name": one}, "usage": nodes[one]} for one in nodes]},
            )
        items = [
            head
            | {
                "metadata": {"namespace": "default", "name": pod},
                "containers": [{"usage": {"cpu": str(cores), "memory": "1048576Ki"}}],
            }
            for pod, cores in (self.cores | self.elsewhere).items()
            if name in {"", pod}
        ]
        return ApiResponse(200, {"items": items})

    def _inventory(self):
        places = dict.fromkeys(self.cores, "n1") | dict.fromkeys(self.elsewhere, "n2")
        pods, nodes = [*map(pod_on, places, places.values(), strict=False)], {"n1": self.node, "n2": make_node("n2")}
        return Inventory(nodes=nodes, pods=self.wanted, bound=lambda: pods, traces=TraceScope(nodes={"n1"}, pods=()))


def pod_on(name, node):
    return Pod(
        namespace="default",
        name=name,
        uid=name,
        node=node,
        owner=Owner(kind="StatefulSet", name=name.partition("-")[0]),
    )
