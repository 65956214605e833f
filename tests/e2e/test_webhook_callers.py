"""Only the API server's reviews reach the drain webhook. test_webhook_steering.py has the other webhook."""

from controlplane import objects
from controlplane.waiting import never, wait_until
from tests.e2e.drain_cases import DrainCase
from tests.e2e.draining import draining
from tests.e2e.reviews import NOT_FOUND, post_as_api_server, post_as_stranger


def test_review_from_another_client_changes_nothing_and_learns_nothing(plane, scene, pod_observer):
    with draining(plane, replicas=2) as running:
        case = DrainCase(scene, pod_observer)
        (name,) = case.add("web", minAvailable=1).wait_at_rest(1)
        plane.kubectl("cordon", case.source)
        eviction = objects.eviction(name, scene.namespace) | {"deleteOptions": {}}
        request = {"kind": {"kind": "Eviction"}, "namespace": scene.namespace, "name": name, "object": eviction}
        answered = running.webhook.metric("bayplan_webhook_review_seconds_count")

        assert post_as_stranger(running.webhook, request) == {NOT_FOUND}

        never(lambda: running.holds() or len(scene.pods()) > 1, "a hold or a second copy", during=3)
        assert running.webhook.metric("bayplan_webhook_review_seconds_count") == answered
        wait_until(lambda: b"429" in post_as_api_server(running.webhook, request), "the same review to count")
        wait_until(lambda: running.holds() and len(scene.pods()) == 2, "a hold and a second copy")
