"""Spares a test the waits of an installation, without changing its policy."""

import time
from http import HTTPStatus

from controlplane.api import ApiRefusedError
from launching.cluster_objects import RECORDS
from sources.kube.holds import holds_path
from tests.e2e.hosting.backdating import back_date
from tests.e2e.hosting.cluster import SHOP
from tests.e2e.scenes import is_ready
from tests.manifests import NAMESPACE

_BATCH = f"/apis/batch/v1/namespaces/{NAMESPACE}"


class Hurry:
    """Back-dates what an `Installation` waits for, and starts its CronJob's runs."""

    def __init__(self, installation):
        self._installation, self._api = installation, installation.api
        self._aged = set()

    def age(self):
        """Make misplacements old, and also the Ready replacements that Bayplan has recognised."""
        self._installation.age_sightings()
        moves = [one for one in self._statuses(RECORDS) if one.get("readyAt")]
        names = {one.get("replacement", {}).get("name") for one in (*moves, *self._statuses(holds_path(NAMESPACE)))}
        for name in filter(None, names - self._aged):
            if (pod := self._api.find(f"/api/v1/namespaces/{SHOP}/pods/{name}")) and is_ready(pod):
                back_date(self._installation.cluster.plane, "Pod", pod, by=60)
                self._aged.add(name)

    def run_cron_job(self):
        """Start the next run, if there is a CronJob and its last run has ended."""
        if self._api.items(f"{_BATCH}/cronjobs") and all(
            "conditions" in one for one in self._statuses(f"{_BATCH}/jobs")
        ):
            job = (f"bayplan-descheduler-{time.time():.0f}", "--from=cronjob/bayplan-descheduler")
            self._installation.cluster.plane.kubectl("-n", NAMESPACE, "create", "job", *job)

    def _statuses(self, path):
        try:
            return [one.get("status", {}) for one in self._api.items(path)]
        except ApiRefusedError as error:
            if error.status not in {HTTPStatus.NOT_FOUND, HTTPStatus.TOO_MANY_REQUESTS}:  # no CRD, or a new one
                raise
            return []
