"""What a person does on the command line while a descheduler observes, and then while a plan is in force.

The person may read everything, and write nothing but the wish to end a plan.
"""

import json
import os
import subprocess
from pathlib import Path
from typing import Any

from controlplane.observer import AuditedRequest
from launching.cluster_objects import OWN
from launching.services import BAYPLAN
from tests.e2e import doubling
from tests.e2e.plan_sights import reason_of
from tests.e2e.planning import Planning
from tests.e2e.stopping import wait_stopped

RIGHTS = """
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: test-reader}
rules:
- {apiGroups: ["*"], resources: ["*"], verbs: [get, list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: test-reader}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: test-reader}
subjects: [{kind: ServiceAccount, name: default, namespace: SCENE}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: test-ends-plans, namespace: bayplan-system}
rules:
- {apiGroups: [bayplan.dev], resources: [placementplans], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: test-ends-plans, namespace: bayplan-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: test-ends-plans}
subjects: [{kind: ServiceAccount, name: default, namespace: SCENE}]
"""


class Person:
    """Somebody at a terminal of 100 columns, with rights of his own."""

    def __init__(self, plans: Planning, policy: dict[str, Any]) -> None:
        plane, scene = plans.scene.plane, plans.scene.namespace
        plane.kubectl("apply", "-f", "-", given=RIGHTS.replace("SCENE", scene))
        self.user = f"system:serviceaccount:{scene}:default"
        kubeconfig = plane.kubeconfig("person", plane.service_account_token(scene, "default"))
        # Masked namespaces are in no policy's scope.
        own = policy | {"scope": {"schedulerNames": policy["scope"]["schedulerNames"]}}
        chosen = plane.run.write("person-policy.yaml", json.dumps(own))
        self._given = {"KUBECONFIG": str(kubeconfig), "BAYPLAN_POLICY": str(chosen), "COLUMNS": "100"}

    def says(self, *arguments: str) -> str:
        """Give a command and return what it prints."""
        environment = os.environ | self._given
        done = subprocess.run(
            [BAYPLAN, *arguments], env=environment, capture_output=True, text=True, timeout=60, check=False
        )
        assert (done.returncode, done.stderr) == (0, ""), f"{arguments}: {done.stderr}"
        return done.stdout


def test_a_person_looks_at_plans_and_ends_one(plans: Planning, tmp_path: Path) -> None:
    stage = doubling.set_up(plans)
    observing = stage.policy | {"enforce": []}
    observer = plans.plan_for(observing)
    person = Person(plans, observing)
    observed = str(plans.wait_end()["metadata"]["name"])

    assert "2 placed, 2 moved, 0 evicted" in person.says("plan", "solve", "--live", "--no-curve")
    assert f"{observed} │ Observed │ 0/2    │ 0/2   │ 0/0     │ observed" in person.says("plan", "show", observed)
    masked = str(tmp_path / "masked.json")
    person.says("snapshot", "save", masked, "--mask")
    assert "2 placed, 2 moved, 0 evicted" in person.says("plan", "solve", masked, "--no-curve")
    observer.program.stop()
    assert writes(plans, person.user) == []
    assert plans.evicted() == []

    leader = plans.plan_for(stage.policy, moment="stop-after")
    wait_stopped(leader.program)
    said = person.says("plan", "abort", "--reason", "not on a Friday")
    leader.program.resume()

    aborted = plans.wait_phase("Aborted")
    assert reason_of(aborted) == "abort requested: not on a Friday"
    assert said.startswith(f"abort requested: plan {aborted['metadata']['name']} (Evicting) will evict no more pods.")
    assert [(one.verb, one.resource) for one in writes(plans, person.user)] == [("patch", "placementplans")]
    assert len(plans.evicted()) == 1
    plans.wait_released()
    doubling.all_bound(plans, stage.pairs)


def writes(plans: Planning, person: str) -> list[AuditedRequest]:
    """Return what a person has written; fail where Bayplan wrote anything but its own objects, events and evictions."""
    # A review is a question, and stores nothing.
    requests = [one for one in plans.scene.plane.audit.requests() if one.resource != "selfsubjectaccessreviews"]
    ours = [one for one in requests if one.user in plans.rules.users and one.subresource != "eviction"]
    assert ours
    assert [one for one in ours if one.namespace != OWN and one.resource != "events"] == []
    return [one for one in requests if one.user == person]
