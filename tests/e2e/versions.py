"""What the tested version of Kubernetes lacks. A test marked `needs(FEATURE)` is deselected there, and named."""

from dataclasses import dataclass

import pytest

from controlplane.versions import KNOWN, chosen


@dataclass(frozen=True)
class Feature:
    """Something that Kubernetes has by default from a version on."""

    name: str
    since: str

    @property
    def present(self):
        """Whether the tested version has it."""
        return KNOWN.index(chosen()) >= KNOWN.index(self.since)


PRESSURE = Feature("pressure from the kubelet", "1.34")
DEVICES = Feature("resource.k8s.io/v1", "1.34")
NOMINATION_WAKES = Feature("a retry when a nomination ends", "1.33")
EARLY_RETRIES = Feature("SchedulerPopFromBackoffQ", "1.33")
ENROLMENT = Feature("MutatingAdmissionPolicy v1", "1.36")
DECLARED_FEATURES = Feature("NodeDeclaredFeatures", "1.36")
BALANCE_GAIN = Feature("scoring by the gain in balance", "1.36")
DEVICE_TAINTS = Feature("DeviceTaintRule v1", "1.37")
VOLUME_LIMIT_SCALING = Feature("VolumeLimitScaling", "1.37")


class Deselection:
    """A plugin of pytest, in each worker and in the process that collects their reports."""

    def __init__(self):
        self._reasons = {}

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, config, items):
        """Deselect the tests that need what this version lacks."""
        for item in items:
            for feature in (one for mark in item.iter_markers("needs") for one in mark.args if not one.present):
                self._reasons[item.nodeid] = f"{feature.name} needs Kubernetes {feature.since}"
        config.hook.pytest_deselected(items=[item for item in items if item.nodeid in self._reasons])
        items[:] = [item for item in items if item.nodeid not in self._reasons]
        getattr(config, "workeroutput", {})["lacking"] = self._reasons

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node):
        """Take over a worker's reasons, since only workers collect tests."""
        self._reasons |= getattr(node, "workeroutput", {}).get("lacking", {})

    def pytest_terminal_summary(self, terminalreporter):
        """Name each test with its reason."""
        if self._reasons:
            terminalreporter.section(f"LEFT OUT on Kubernetes {chosen()}")
        for name, reason in self._reasons.items():
            terminalreporter.line(f"{name}: {reason}")
