"""The ways in which Bayplan is set up and disturbed, and the policy that the chart makes for each."""

from typing import NamedTuple

import yaml

SOURCES = ("prometheus-15s", "prometheus-30s", "prometheus-60s", "metrics-server", "kubelet")
LAYOUTS = ("control-plane-host", "service", "base", "webhook", "descheduler")
KINDS = ("Deployment", "CronJob")
OBJECTIVES = ("none", "met", "missed", "sensitive")
EVENTS = ("first-15-minutes", "overload", "new-leader", "restart", "lost-scrape", "slow-source", "lossy-source")

_PROMETHEUS = "http://prometheus.monitoring:9090"
_DEFAULT_SCHEDULER_ONLY = {"enrolment": False, "schedulerNames": ["default-scheduler"]}
_BY_LAYOUT = {
    "control-plane-host": {"scope": _DEFAULT_SCHEDULER_ONLY},
    "service": {"scope": _DEFAULT_SCHEDULER_ONLY},
    "base": {},
    "webhook": {
        "scope": {"schedulerNames": ["default-scheduler", "gke.io/optimize-utilization-scheduler"]},
        "steering": {"by": "webhook", "reserveDestination": True},
    },
    "descheduler": {"scope": _DEFAULT_SCHEDULER_ONLY, "plan": {"trigger": "off", "relief": False}},
}


class Setup(NamedTuple):
    """One value of each of the tuples above."""

    source: str
    layout: str
    kind: str
    objective: str
    event: str

    def __str__(self):
        return " ".join(self)

    @property
    def has_history_in_memory(self):
        """Whether a new process starts without any history of load."""
        return not self.source.startswith("prometheus")

    @property
    def measures_load(self):
        """Whether the manual promises moves for load and for objectives."""
        if self.layout == "descheduler":
            return False
        return self.kind == "Deployment" or not self.has_history_in_memory

    @property
    def scrape_interval(self):
        """The seconds between Prometheus' scrapes. Beside another source, it is that of the community chart."""
        if self.has_history_in_memory:
            return 60
        return int(self.source.removeprefix("prometheus-").removesuffix("s"))

    @property
    def needs_prometheus(self):
        """Whether the load or the objective comes from Prometheus."""
        if self.source == "kubelet":
            return self.objective in {"met", "missed"}
        if self.source == "metrics-server":
            return self.objective != "none"
        return True

    def chart_values(self):
        """Return the values with which a user installs this."""
        values = {
            "preset": "recommended-v2",
            "layout": self.layout,
            "enforce": ["shop"],
            "descheduler": {"kind": self.kind},
        }
        if self.layout == "descheduler":
            return values
        if self.source == "kubelet":
            values["kubelets"] = "verified"
        return values | {"policy": {"signals": self._signals_in_values()}}

    def policy(self):
        """Return the policy that the chart renders. `tests/e2e/test_chart_setups.py` compares the two."""
        settings = {
            "preset": "recommended-v2",
            "enforce": ["shop"],
            "drains": {"enabled": self.kind == "Deployment"},
            "signals": self._signals_in_policy(),
        }
        return yaml.safe_dump(settings | _BY_LAYOUT[self.layout])

    def _signals_in_values(self):
        signals = {}
        if self.source == "metrics-server":
            signals["source"] = "metrics-server"
        if self.needs_prometheus:
            signals["prometheus"] = {"url": _PROMETHEUS}
        return signals

    def _signals_in_policy(self):
        if self.layout == "descheduler":
            return {"source": "none"}
        signals = self._signals_in_values()
        if self.source == "kubelet":
            signals["source"] = "kubelet"
        return signals
