"""The real API server calls two replicas of the webhook while their certificates change."""

import os
import signal
import time
from base64 import b64encode

from controlplane.waiting import wait_until
from launching.webhook import CONFIGURATION, SECRET, drains_installed, serving
from tests.e2e.draining import drain_policy
from webhook.certificates import issue_identity


def expiries(webhook):
    return {one.metric("bayplan_webhook_certificate_expiry_timestamp_seconds") for one in webhook.replicas}


def call_until_rotated(webhook):
    """Return the answers to all calls until both replicas have served one new certificate."""
    old, answers = expiries(webhook), []

    def is_rotated():
        served = expiries(webhook)
        answers.extend(webhook.probe() for _ in range(4))
        return len(served) == 1 and not served & old

    wait_until(is_rotated, "a new certificate", interval=0.05)
    return answers


def set_bundle(api, pem):
    patch = [{"op": "replace", "path": "/webhooks/0/clientConfig/caBundle", "value": b64encode(pem).decode()}]
    api.call("PATCH", CONFIGURATION, patch, content_type="application/json-patch+json")


def test_certificates_rotate_without_a_failed_call_and_heal(plane, record_property):
    api, options = plane.admin, ["--certificate-lifetime=18", "--linger=170"]
    with drains_installed(plane), serving(plane, drain_policy(), replicas=2, options=options) as webhook:
        programs = [one.program for one in webhook.replicas]
        assert len(expiries(webhook)) == 1
        for program in programs:  # while it lingers it closes each connection, so each call checks the certificate
            os.kill(program.pid, signal.SIGTERM)

        answers = call_until_rotated(webhook)
        api.patch(SECRET, {"data": None})
        answers += call_until_rotated(webhook)

        record_property("calls", len(answers))
        assert all(answers)
        assert all(one.metric("bayplan_webhook_evictions_total") > len(answers) / 3 for one in webhook.replicas)

        set_bundle(api, b"")
        wait_until(lambda: api.get(CONFIGURATION)["webhooks"][0]["clientConfig"].get("caBundle"), "a new caBundle")
        webhook.wait_answering()

        for program in programs:
            program.kill()
        old = issue_identity(["127.0.0.1"], now=time.time() - 120, lifetime=60)
        parts = {"tls.crt": old.certificate, "tls.key": old.key, "ca.crt": old.authority}
        api.patch(SECRET, {"stringData": {key: pem.decode() for key, pem in parts.items()}})
        set_bundle(api, old.authority)
        programs[0].start()
        webhook.wait_answering()
        programs[0].kill()
