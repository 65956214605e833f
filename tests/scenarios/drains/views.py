"""What people see of a drain: its Events, its preview and the output of commands."""

import json

from click.testing import CliRunner

from bayplan.cli import main
from policies.drains.preview import DrainPreviewer
from policies.eviction.context import EvictionContext
from policies.model.loading import dump, load
from simulator.services import OWN
from sources.kube.api import ApiResponse
from tests.bayplan.status.installation import DEPLOYMENT, listed
from tests.scenarios.drains.site import POLICY

_NO_SIGNALS = load(json.dumps(POLICY), file="policy.yaml").policy


def told(site, kind="Deployment"):
    events = (one for one in site.server.all("events") if one["involvedObject"]["kind"] == kind)
    return {one["reason"]: one["message"] for one in events}


def preview(cluster, policy=None, **how):
    context = EvictionContext(cluster=cluster, policy=policy or _NO_SIGNALS, observing=False)
    previewer = DrainPreviewer(context, occupancy=context.new_occupancy(), **how)
    return [previewer.preview(pod) for pod in cluster.pods.values() if pod.node != "n2"]


class Desk:
    """Runs commands against a site. A path with a word of `failures` fails."""

    def __init__(self, site):
        self.site, self.failures = site, {}

    def request(self, method, path, **options):
        """Answer as the site's API server, with the objects of an installation."""
        for word, failure in self.failures.items():
            if word in path:
                raise failure
        if path == "/version" or "configmaps" in path:
            return ApiResponse(200, {"data": {"policy.yaml": dump(self.site.policy.current.policy)}})
        if path.endswith(f"{OWN}/deployments"):
            return ApiResponse(200, listed(DEPLOYMENT))
        if path.endswith("/serviceaccounts"):
            return ApiResponse(200, listed({"metadata": {"name": "bayplan-descheduler", "namespace": OWN}}))
        return self.site.server.request(method, path, **options)

    def __call__(self, command):
        """Return a command's output, without its padding."""
        result = CliRunner().invoke(main, command.split(), catch_exceptions=False)
        assert result.exit_code == 0, result.output
        if "-ojson" in command:
            return json.loads(result.stdout)
        return "\n".join(" ".join(line.split()) for line in result.output.splitlines())
