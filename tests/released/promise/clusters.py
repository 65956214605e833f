"""Seeded clusters in which nothing passes by waiting, as objects of the API with their measured use.

A cluster consists of cases. Each has a namespace, a hot node, and a cool node that alone could take the pod `app-0`,
which causes the load. A trait gives Bayplan a possible reason to leave that pod alone.
"""

import copy
import random
from functools import cache

from simulator.kube.objects import merged

OLD = "2020-01-01T00:00:00Z"
HOSTNAME, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
HOLD = {"key": "dedicated", "value": "other", "effect": "NoSchedule"}
AUTOSCALER, DESCHEDULER = "cluster-autoscaler.kubernetes.io", "descheduler.alpha.kubernetes.io"
SCRATCH = {"name": "tmp", "emptyDir": {}}
TMP = "/tmp"  # noqa: S108  # in a container
SEED, PAIRS = 1, 12


def raw(api_version, kind, name, namespace=None, *, owner=None, labels=None, **more):
    meta = {"name": name, "uid": f"{namespace}-{kind}-{name}", "creationTimestamp": OLD, "generation": 1}
    meta |= {"labels": dict(labels or {})} | ({"namespace": namespace} if namespace else {})
    if owner:
        reference = {key: owner[key] for key in ("apiVersion", "kind")} | {"controller": True}
        meta["ownerReferences"] = [reference | {key: owner["metadata"][key] for key in ("name", "uid")}]
    return {"apiVersion": api_version, "kind": kind, "metadata": meta, **more}


def true(*kinds):
    return [{"type": kind, "status": "True", "lastTransitionTime": OLD} for kind in kinds]


def node(name, **labels):
    room = {"cpu": "4", "memory": "16Gi", "pods": "110"}
    status = {"allocatable": room, "capacity": room, "conditions": true("Ready")}
    return raw("v1", "Node", name, labels={HOSTNAME: name, ZONE: name, **labels}, spec={}, status=status)


def container(cpu="500m", **more):
    requests = {"cpu": cpu, "memory": "64Mi"}
    probe = {"tcpSocket": {"port": 80}}
    return {"name": "main", "image": "app", "resources": {"requests": requests}, "readinessProbe": probe} | more


def change(one, patch):
    one.update(merged(one, patch))


class Case:
    """Two nodes and four replicas, of which only `app-0` is on the hot node; `cores` is the use by node and pod."""

    def __init__(self, name):
        self.name = name
        self.hot, self.cool = node(f"{name}-hot", case=name), node(f"{name}-cool", case=name)
        self.objects = [raw("v1", "Namespace", name), self.hot, self.cool]
        self.cores = {f"{name}-hot": 4.8, f"{name}-cool": 0.4}
        self.controllers, self.pods = self.workload("app", [self.hot, *[self.cool] * 3])
        self.pod = self.pods[0]
        self.cores[f"{name}/app-0"] = 1.6

    def workload(self, name, nodes, **spec):
        """Add a Deployment with a pod on each node; return its controllers and pods."""
        labels, count = {"app": name}, len(nodes)
        usual = {"schedulerName": "bayplan-scheduler", "nodeSelector": {"case": self.name}, "containers": [container()]}
        template = {"metadata": {"labels": labels}, "spec": usual | spec}
        counts = dict.fromkeys(("replicas", "updatedReplicas", "readyReplicas", "availableReplicas"), count)
        body = {"spec": {"replicas": count, "selector": {"matchLabels": labels}, "template": template}}
        body["status"] = {"observedGeneration": 1, **counts}
        deployment = raw("apps/v1", "Deployment", name, self.name, **copy.deepcopy(body))
        replica_set = raw("apps/v1", "ReplicaSet", name, self.name, owner=deployment, **copy.deepcopy(body))
        pods = []
        for index, host in enumerate(nodes):
            status = {"phase": "Running", "startTime": OLD, "conditions": true("PodScheduled", "Ready")}
            bound = copy.deepcopy(template["spec"]) | {"nodeName": host["metadata"]["name"]}
            head = ("v1", "Pod", f"{name}-{index}", self.name)
            pods.append(raw(*head, owner=replica_set, labels=labels, spec=bound, status=status))
            self.cores[f"{self.name}/{name}-{index}"] = 0.0
        self.objects += [deployment, replica_set, *pods]
        return [deployment, replica_set], pods

    def everywhere(self, patch):
        """Change the pods and their templates."""
        self.in_templates(patch)
        for pod in self.pods:
            change(pod, patch)

    def in_templates(self, patch):
        """Change the templates only."""
        for one in self.controllers:
            change(one, {"spec": {"template": patch}})

    def own(self, api_version, kind):
        """Hand the pods to a controller of another kind."""
        owner = raw(
            api_version, kind, "app", self.name, **{key: self.controllers[0][key] for key in ("spec", "status")}
        )
        owner = merged(owner, {"status": {"currentRevision": "r1", "updateRevision": "r1"}})
        self.objects = [one for one in self.objects if one not in self.controllers]
        self.objects += [owner] if api_version == "apps/v1" else []  # other kinds are not read
        self.controllers = [owner]
        for pod in self.pods:
            pod["metadata"]["ownerReferences"] = raw("", "", "", owner=owner)["metadata"]["ownerReferences"]
            pod["metadata"]["labels"]["controller-revision-hash"] = "r1"

    def replicas(self, count):
        """Scale `app` down."""
        self.objects = [one for one in self.objects if one not in self.pods[count:]]
        for one in self.controllers:
            counts = {key: count for key in one["status"] if key.lower().endswith("replicas")}
            change(one, {"spec": {"replicas": count}, "status": counts})

    def claim(self, **volume):
        """Give the pods a claim, bound to such a volume."""
        bound = {"volumeName": self.name, "accessModes": ["ReadWriteOnce"]}
        self.objects.append(
            raw("v1", "PersistentVolumeClaim", "data", self.name, spec=bound, status={"phase": "Bound"})
        )
        self.objects.append(raw("v1", "PersistentVolume", self.name, spec=volume))
        self.everywhere({"spec": {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]}})

    def only_on_hot(self, key):
        """Return a node selector for the hot node."""
        term = {"key": key, "operator": "In", "values": [self.hot["metadata"]["name"]]}
        return {"nodeSelectorTerms": [{"matchExpressions": [term]}]}

    def fill_cool(self, **spec):
        """Add and return a pod that leaves no room on the cool node."""
        return self.workload("filler", [self.cool], **{"containers": [container("2800m")]} | spec)[1][0]


def spec(**fields):
    return lambda case: case.everywhere({"spec": fields})


def annotated(key, value, on="pod"):
    def apply(case):
        one = case.controllers[0] if on == "workload" else getattr(case, on)
        change(one, {"metadata": {"annotations": {key: value}}})

    return apply


def cool(patch):
    return lambda case: change(case.cool, patch)


def mounted(volume, path):
    return spec(volumes=[volume], containers=[container(volumeMounts=[{"name": volume["name"], "mountPath": path}])])


def both(*traits):
    return lambda case: [trait(case) for trait in traits]


def using(cores, name):
    return lambda case: case.cores.update({name.format(case.name): cores})


def budget(case):
    status = {"observedGeneration": 1, "disruptionsAllowed": 0, "currentHealthy": 4, "desiredHealthy": 4}
    rule = {"maxUnavailable": 0, "selector": {"matchLabels": {"app": "app"}}}
    case.objects.append(raw("policy/v1", "PodDisruptionBudget", "app", case.name, spec=rule, status=status))


def required(kind, app):
    term = {"topologyKey": HOSTNAME, "labelSelector": {"matchLabels": {"app": app}}}
    return {"affinity": {kind: {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}}


def pinned(case):
    affinity = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": case.only_on_hot(HOSTNAME)}}
    return {"spec": {"affinity": affinity}}


def nominated(case):
    status = {"phase": "Pending", "conditions": [], "nominatedNodeName": f"{case.name}-cool"}
    return {"spec": {"nodeName": None}, "status": status}


SOFT = {"effect": "PreferNoSchedule"}
SHRINKING = {"containerStatuses": [{"name": "main", "ready": True, "resources": {"requests": {"cpu": "2800m"}}}]}
SPREAD = {"maxSkew": 1, "topologyKey": HOSTNAME, "whenUnsatisfiable": "DoNotSchedule"}
TRAITS = {
    "plain": lambda _: None,
    # The pod and its owner.
    "bare": lambda case: case.pod["metadata"].pop("ownerReferences", None),
    "static": annotated("kubernetes.io/config.mirror", "1"),
    "daemon": lambda case: case.own("apps/v1", "DaemonSet"),
    "job": lambda case: case.own("batch/v1", "Job"),
    "stateful": lambda case: case.own("apps/v1", "StatefulSet"),
    "custom-owner": lambda case: case.own("example.com/v1", "Database"),
    "critical": spec(priorityClassName="system-cluster-critical", priority=2_000_000_000),
    "other-scheduler": spec(schedulerName="default-scheduler"),
    "one-replica": lambda case: case.replicas(1),
    "two-replicas": lambda case: case.replicas(2),
    "paused-rollout": lambda case: change(case.controllers[0], {"spec": {"paused": True}}),
    "unready-siblings": lambda case: [change(pod, {"status": {"conditions": []}}) for pod in case.pods[2:]],
    "budget": budget,
    "gang": lambda case: case.everywhere({"metadata": {"labels": {"scheduling.x-k8s.io/pod-group": "gang"}}}),
    "negative": spec(priority=-1),
    "small": using(0.1, "{}/app-0"),
    # Annotations.
    "veto": annotated("bayplan.dev/no-evict", "true"),
    "veto-on-workload": annotated("bayplan.dev/no-evict", "true", "workload"),
    "veto-on-node": annotated("karpenter.sh/do-not-disrupt", "true", "hot"),
    "veto-mistyped": annotated("karpenter.sh/do-not-disrupt", "yes"),
    "preference": annotated(f"{DESCHEDULER}/prefer-no-eviction", "true"),
    "unsafe": annotated(f"{AUTOSCALER}/safe-to-evict", "false"),
    "evict-with-data": both(annotated(f"{DESCHEDULER}/evict", "true"), mounted(SCRATCH, "/data")),
    "permits-false": annotated("bayplan.dev/no-evict", "false"),
    "permits-expired": annotated("karpenter.sh/do-not-disrupt", "4h"),
    "permits-evict": annotated(f"{DESCHEDULER}/evict", "true"),
    "permits-safe": both(annotated(f"{AUTOSCALER}/safe-to-evict", "true"), mounted(SCRATCH, "/data")),
    # Data and devices.
    "tmp": mounted(SCRATCH, TMP),
    "data": mounted(SCRATCH, "/data"),
    "memory-volume": mounted({"name": "tmp", "emptyDir": {"medium": "Memory"}}, "/data"),
    "host-path": mounted({"name": "host", "hostPath": {"path": "/srv"}}, TMP),
    "inline-volume": mounted({"name": "inline", "csi": {"driver": "example.com"}}, "/data"),
    "claim": lambda case: case.claim(nfs={"server": "files", "path": "/"}),
    "local-claim": lambda case: case.claim(local={"path": "/d"}, nodeAffinity={"required": case.only_on_hot(HOSTNAME)}),
    "zonal-claim": lambda case: case.claim(nodeAffinity={"required": case.only_on_hot(ZONE)}),
    "device": spec(resourceClaims=[{"name": "gpu", "resourceClaimName": "gpu"}]),
    # The destination.
    "full": lambda case: case.fill_cool(),
    "full-of-batch": lambda case: case.fill_cool(priority=-1),
    "full-of-leavers": lambda case: change(case.fill_cool(), {"metadata": {"deletionTimestamp": OLD}}),
    "full-of-unstarted": lambda case: change(case.fill_cool(), {"status": {"phase": "Pending", "conditions": []}}),
    "full-of-nominated": lambda case: change(case.fill_cool(), nominated(case)),
    "full-of-shrinking": lambda case: change(case.fill_cool(containers=[container()]), {"status": SHRINKING}),
    "outranks": both(spec(priority=1000), lambda case: case.fill_cool()),
    "warm": using(3.4, "{}-cool"),
    "unmeasured": lambda case: case.cores.pop(f"{case.name}-cool", None),
    "cordoned": cool({"spec": {"unschedulable": True}}),
    "tainted": cool({"spec": {"taints": [HOLD]}}),
    "pod-tolerates": both(
        cool({"spec": {"taints": [HOLD]}}), lambda case: change(case.pod, {"spec": {"tolerations": [HOLD]}})
    ),
    "template-tolerates": both(
        cool({"spec": {"taints": [HOLD]}}), lambda case: case.in_templates({"spec": {"tolerations": [HOLD]}})
    ),
    "pinned": lambda case: case.everywhere(pinned(case)),
    "pod-pinned": lambda case: change(case.pod, pinned(case)),
    "pod-selects": lambda case: change(case.pod, {"spec": {"nodeSelector": {HOSTNAME: f"{case.name}-hot"}}}),
    "pod-is-larger": lambda case: change(case.pod, {"spec": {"containers": [container("3500m")]}}),
    "init-is-larger": spec(initContainers=[container("3500m", name="init")]),
    "sidecar-is-larger": spec(initContainers=[container("2800m", name="proxy", restartPolicy="Always")]),
    "whole-is-larger": spec(resources={"requests": {"cpu": "3500m"}}),
    "overhead": spec(overhead={"cpu": "2800m"}),
    "cool-is-leaving": cool({"spec": {"taints": [{"key": "DeletionCandidateOfClusterAutoscaler", **SOFT}]}}),
    "cool-has-pressure": cool({"status": {"conditions": true("Ready", "MemoryPressure")}}),
    "cool-is-discouraged": cool({"spec": {"taints": [HOLD | SOFT]}}),
    "compares-taint": both(
        cool({"spec": {"taints": [HOLD | {"value": "5"}]}}), spec(tolerations=[HOLD | {"operator": "Gt", "value": "1"}])
    ),
    "gpu": spec(containers=[container(resources={"requests": {"example.com/gpu": "1"}})]),
    "host-port": spec(containers=[container(ports=[{"containerPort": 80, "hostPort": 80}])]),
    "apart": spec(**required("podAntiAffinity", "app")),
    "beside": both(spec(**required("podAffinity", "cache")), lambda case: case.workload("cache", [case.hot])),
    "spread": spec(topologySpreadConstraints=[SPREAD | {"labelSelector": {"matchLabels": {"app": "app"}}}]),
    "spread-by-revision": spec(
        topologySpreadConstraints=[SPREAD | {"labelSelector": {}, "matchLabelKeys": ["app"], "minDomains": 3}]
    ),
    # The source.
    "source-cordoned": lambda case: change(case.hot, {"spec": {"unschedulable": True}}),
    "source-tainted": lambda case: change(case.hot, {"spec": {"taints": [HOLD]}}),
    "source-windows": both(
        lambda case: change(case.hot, {"metadata": {"labels": {"kubernetes.io/os": "windows"}}}),
        lambda case: change(case.hot, {"spec": {"taints": [HOLD]}}),
        lambda case: case.cores.pop(f"{case.name}-hot", None),
    ),
}
SPARE = {"priority": -10, "terminationGracePeriodSeconds": 0}
PAUSE = "registry.k8s.io/pause:3.10"
# These need a cluster of their own: any other pod of so low a priority would keep them from counting as placeholders.
PLACEHOLDERS = {
    "placeholder": spec(**SPARE, containers=[container(image=PAUSE)]),
    "full-of-placeholders": lambda case: case.fill_cool(**SPARE, containers=[container("2800m", image=PAUSE)]),
    "full-of-idlers": lambda case: case.fill_cool(**SPARE),
}
UNMEASURED = {
    "fargate": {"eks.amazonaws.com/compute-type": "fargate"},
    "virtual": {"type": "virtual-kubelet"},
    "windows": {"kubernetes.io/os": "windows"},
}


def case_of(*traits):
    case = Case("-and-".join(traits))
    for name in traits:
        (TRAITS | PLACEHOLDERS)[name](case)
    return case


@cache
def clusters():
    """Return the cases of each cluster by its name."""
    chance = random.Random(SEED)
    drawn = sorted({tuple(chance.sample([*TRAITS][1:], 2)) for _ in range(PAIRS)})
    mixed = Case("beside-unmeasured-nodes")
    mixed.objects += [node(name, **labels) for name, labels in UNMEASURED.items()]
    return {
        "traits": [case_of(*traits) for traits in (*zip(TRAITS), *drawn)],
        "placeholders": [*map(case_of, PLACEHOLDERS)],
        "mixed": [mixed],
    }


def names():
    """Return the names of all cases."""
    return " ".join(case.name for cases in clusters().values() for case in cases)
