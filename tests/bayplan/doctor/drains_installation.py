"""An installation with the component `drains`, for `doctor` to examine."""

from sources.kube.api import ACCESS_PATH, ApiResponse, NotFound, StatusCause, TooManyRequests
from tests.bayplan.fake_installation import ACTING, REPAIRS, FakeInstallation
from tests.manifests import FOR_DRAINS, NAMESPACE, rendered
from tests.raw import raw_namespace, raw_pod

CONFIGURATION = ("ValidatingWebhookConfiguration", "bayplan-drains")


def answer(state, cause):
    return TooManyRequests(429, message="denied", causes=(StatusCause(cause, state),))


class Draining(FakeInstallation):
    """The descheduler alone with drains, `without` one component, or one object by kind and name."""

    def __init__(self, *, without=None, more=(), reply=None, evicts_in=("default", "shop"), entry=(), **policy):
        usual = REPAIRS | ACTING | {"drains": {"enabled": True}}
        super().__init__("descheduler", **usual | policy)
        self.reply, self.evicts_in, self.probed = reply or answer("evictions are held", "not-idle"), evicts_in, []
        self.pod["metadata"]["labels"] = {}
        labels = {"app.kubernetes.io/name": "bayplan", "app.kubernetes.io/component": "webhook"}
        found = [
            *rendered("descheduler", *(name for name in (*FOR_DRAINS, *more) if name != without)),
            *(raw for raw in self.objects if raw["kind"] != "CronJob"),
            *map(raw_namespace, ("default", "shop", "kube-system", NAMESPACE)),
            raw_pod("webhook", namespace=NAMESPACE, labels=labels),
        ]
        named = {(raw["kind"], raw["metadata"]["name"]): raw for raw in found}
        for one in named.get(CONFIGURATION, {}).get("webhooks", ()):
            one["clientConfig"]["caBundle"] = "Y2E="
            one["clientConfig"]["service"]["path"] = "/evictions/secret"
            one.update(entry)
        self.objects = [raw for key, raw in named.items() if key != without]

    def request(self, method, path, **options):
        """Also answer the probe, and the user's own access review."""
        if "cilium" in path:
            raise NotFound(404)
        if path == ACCESS_PATH:
            namespace = options["body"]["spec"]["resourceAttributes"]["namespace"]
            return ApiResponse(201, {"status": {"allowed": namespace in self.evicts_in}})
        if path.endswith("/eviction"):
            self.probed.append((path, options["query"]))
            raise self.reply
        return super().request(method, path.replace("policies", "policys"), **options)
