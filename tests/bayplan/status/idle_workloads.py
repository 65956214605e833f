"""Workloads that name the second scheduler and have no pods yet."""

TEMPLATES = [  # a kind, and its owner's
    *((kind, None) for kind in ("Deployment", "StatefulSet", "DaemonSet", "CronJob", "Job")),
    ("ReplicaSet", "Rollout"),
    ("ReplicaSet", "Deployment"),
]


def without_pods(kind, owner=None):
    """Return a workload that names the second scheduler."""
    labels, batch = {"app": "web"}, kind.endswith("Job")
    pod = {"schedulerName": "bayplan-scheduler", "containers": [{"name": "web", "image": "web"}]}
    pod["restartPolicy"] = "Never" if batch else "Always"
    spec = {"template": {"metadata": {"labels": labels}, "spec": pod}}
    spec |= {} if batch else {"selector": {"matchLabels": labels}}
    owners = [{"apiVersion": "apps/v1", "kind": owner, "name": "web", "uid": "1"}] * bool(owner)
    return {
        "apiVersion": "batch/v1" if batch else "apps/v1",
        "kind": kind,
        "metadata": {"name": "web", "namespace": "shop", "ownerReferences": owners},
        "spec": {"schedule": "@daily", "jobTemplate": {"spec": spec}} if kind == "CronJob" else spec,
    }
