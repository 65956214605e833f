"""Runs kubernetes-sigs/descheduler under the account and rights of its own manifests."""

import json
from typing import Final

from controlplane.cluster import ControlPlane
from controlplane.evictors import software
from controlplane.objects import Object
from controlplane.processes import Command, ProgramError

_ACCOUNT: Final = "descheduler-sa"


def run_once(plane: ControlPlane, policy: Object) -> None:
    """Run one cycle, as its CronJob does.

    Raises:
        ProgramError: it failed.
    """
    plane.kubectl("apply", "-f", str(software.current() / "descheduler-rbac.yaml"))
    kubeconfig = plane.kubeconfig(_ACCOUNT, plane.service_account_token("kube-system", _ACCOUNT))
    text = json.dumps({"apiVersion": "descheduler/v1alpha2", "kind": "DeschedulerPolicy"} | policy)
    arguments = [
        str(software.current() / "sigs-descheduler"),
        f"--client-connection-kubeconfig={kubeconfig}",
        f"--policy-config-file={plane.run.write('sigs-descheduler.json', text)}",
        "--secure-port=0",
    ]
    with plane.run.program(Command(name="sigs-descheduler", arguments=arguments)) as program:
        if status := program.wait_ended(timeout=120):
            raise ProgramError(f"the descheduler exited with status {status}:\n{program.tail()}")
