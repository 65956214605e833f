"""A cluster in which a plan must surge a single replica."""

from contextlib import closing

from descheduler.plans.solve.request_solver import PlanSolver
from descheduler.solver.opening import open_solver
from policies.values.workload_kinds import DEPLOYMENT
from simulator.cluster import deployment
from simulator.kube.objects import kind_named, merged
from simulator.kube.writes import is_ready
from tests.descheduler.builders import make_policy
from tests.descheduler.plans.site import Site
from tests.descheduler.surging import PROBE, as_rollout, surge_rights

NEVER = {"metadata": {"annotations": {"bayplan.dev/no-evict": "true"}}}


class Surging(Site):
    """Nodes of one core. `fewest` has the fewest Ready pods that each app has had; `meanwhile` runs once mid-surge."""

    def __init__(self, nodes=2, *, rollouts=False, **plan):
        eviction = {"surge": {"enabled": True}, "readyFor": "3s", "landingTimeout": "20s"}
        eviction["surge"]["argoRollouts"] = self.rollouts = rollouts
        checks = {"minPodAge": "0s"} | plan.pop("eviction", {})
        policy = make_policy(enforce=["*"], eviction=eviction, plan={"trigger": "periodic", "eviction": checks} | plan)
        self.fewest, self.most_detached, self.meanwhile = {}, 0, None
        self.broken_apps = set()
        super().__init__(policy=policy, rights=surge_rights())
        self.node(*(f"n{at + 1}" for at in range(nodes)))

    def gets_ready(self, pod):
        """Let no new pod of a broken app become Ready."""
        return pod["metadata"]["labels"]["app"] not in self.broken_apps

    def deploy(self, app, cpu, *nodes, priority=0, starts_in=0, change=None):
        """Add a Deployment that can surge, with its pods on these nodes, or one pending pod."""
        raw = deployment(app, namespace="default", replicas=len(nodes) or 1, cores=cpu / 1000)
        pod = raw["spec"]["template"]["spec"]
        pod |= {"schedulerName": "bayplan-scheduler", "terminationGracePeriodSeconds": 4, "priority": priority}
        pod["containers"][0] |= merged(PROBE, {"readinessProbe": {"initialDelaySeconds": starts_in}})
        pod["containers"][0]["resources"] = {"requests": {"cpu": f"{cpu}m"}}
        self.server.put(*(as_rollout(raw) if self.rollouts and app == "web" else [merged(raw, change or {})]))
        for made, node in zip(self.pods(app), nodes, strict=False):
            self.server.bind(made["metadata"]["name"], node, "default")
        self.clock.advance(starts_in + 1)
        self.scheduler.step()
        self.fewest |= {app: len(nodes)} if nodes else {}

    def pods(self, app=None):
        """Return the pods that are not terminating."""
        live = (raw for raw in self.server.all("pods", "default") if "deletionTimestamp" not in raw["metadata"])
        return [raw for raw in live if app in {None, raw["metadata"]["labels"]["app"]}]

    def detached(self):
        """Return how many pods are detached."""
        return sum(DEPLOYMENT.mark in raw["metadata"]["labels"] for raw in self.pods())

    def wait(self, seconds):
        """Let time pass, and take note."""
        super().wait(seconds)
        self.fewest = {app: min(least, sum(map(is_ready, self.pods(app)))) for app, least in self.fewest.items()}
        self.most_detached = max(self.most_detached, self.detached())
        if self.meanwhile and self.detached():
            action, self.meanwhile = self.meanwhile, None
            action()

    def attempt(self):
        """Make one attempt with the real solver."""
        self.wait(3)
        self.leader = self.process()
        with closing(open_solver(self.policy.plan, resident=False)) as solver:
            self.leader.planner.solver = PlanSolver(solver=lambda: solver, clock=self.clock)
            return self.leader.attempt()

    def patch(self, resource, key, change):
        """Change an object."""
        with self.server.writing() as writer:
            writer.patch(kind_named(resource), key, change)

    def surges(self):
        """Return the phase and cause of each record's surge."""
        found = (raw["status"].get("surge", {}) for raw in self.server.all("evictionrecords"))
        return sorted((one.get("phase", ""), one.get("cause", "")) for one in found)


def one_move(*, web=None, **plan):
    """`new` fits on n1 once the single replica of `web` has moved to n2."""
    site = Surging(**plan)
    site.deploy("web", 400, "n1", **(web or {}))
    site.deploy("fixed", 500, "n2", change=NEVER)
    site.deploy("new", 700)
    return site
