"""Runs `bayplan explain`, and plays the API server that it asks."""

from click.testing import CliRunner

from bayplan.cli import main
from sources.kube.api import ApiResponse, Forbidden
from tests.descheduler.site import Site

OWN = "bayplan-system"
POLICY = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
enforce: ["*"]
signals:
  prometheus: {url: "http://prometheus.monitoring:9090"}
  resources: {cpu: {node: a, age: b, pod: c, podAge: d, podPer: allocatable, additive: true}}
plan: {solver: repaired, timeLimit: 5s}
"""


def explain(*arguments, code=0):
    result = CliRunner().invoke(main, ["explain", *arguments], catch_exceptions=False)
    assert result.exit_code == code, result.output
    return result.output


class Api:
    """The simulated API server, with scripted answers for paths that contain a word."""

    def __init__(self):
        self.server, self.asked = Site(place=lambda _pod: None).server, []
        self.answers = {"configmaps": {"data": {"policy.yaml": POLICY}}, "services": Forbidden(403), "events": {}}

    def request(self, method, path, **options):
        """Answer a read."""
        assert method == "GET" or path.endswith("subjectaccessreviews")  # a review stores nothing
        self.asked.append((path, options.get("query") or {}))
        found = next((one for word, one in self.answers.items() if word in path), None)
        if isinstance(found, Exception):
            raise found
        found = found(options["body"]) if callable(found) else found
        return self.server.request(method, path, **options) if found is None else ApiResponse(200, found)
