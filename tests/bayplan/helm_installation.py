"""A fake installation that Helm made."""

from bayplan.installation.reader import InstallationReader
from sources.kube.api import ApiResponse, Forbidden, NotFound
from tests.bayplan.fake_installation import FakeInstallation
from tests.builders import NOW
from tests.manifests import NAMESPACE


class Fake(FakeInstallation):
    """Also has a version, and may serve metrics-server's API."""

    version, has_metrics = "v1.37.0", False

    def request(self, method, path, **options):
        """Answer a GET or a review."""
        if path == "/version" or (self.has_metrics and "metrics.k8s.io" in path):
            return ApiResponse(200, {"gitVersion": self.version}, NOW)
        if method != "GET" and not path.endswith("/subjectaccessreviews"):
            raise Forbidden(403)
        if path.startswith("/apis/") and path.count("/") <= 3:
            raise NotFound(404)
        return super().request(method, path, **options)

    def reader(self):
        """Read the installation as the release `mine`."""
        for raw in self.objects:
            raw["metadata"].setdefault("annotations", {})["meta.helm.sh/release-name"] = "mine"
        made = InstallationReader(self, NAMESPACE, get_page=self._page)
        made.server_version = self.version
        return made
