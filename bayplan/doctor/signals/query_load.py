"""What an installation asks of Prometheus, as its services count it. This is information, never a finding.

Samples are unknown with Google's service, and where the server ignores `stats=all`. Recording rules and the user's own
commands are not counted.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from bayplan.doctor.services.workloads import longest_gap
from bayplan.findings import CannotCheckError
from bayplan.installation.reader import DESCHEDULER, EXTENDER, PAGE, InstallationReader, InstalledContainer
from sources.kube.api import ApiError
from sources.kube.decode.fields import unix_seconds_or_none
from sources.kube.report.prometheus_usage import decode_run_usage
from sources.prometheus.usage import QueryUsage

_SETTLED_AFTER: Final = 1800.0  # seconds; until then, the counts include the first read of the history
_MINUTES_A_MONTH: Final = 30 * 24 * 60
_UNITS: Final = {"samples": "samples read", "series": "series returned", "queries": "queries"}


@dataclass(frozen=True, slots=True)
class _Asker:
    """A pod's or a CronJob's counts over `seconds`. `caveat` says why they are missing or only an estimate."""

    name: str
    usage: QueryUsage | None = None
    seconds: float = 0.0
    caveat: str = ""

    def per_minute(self) -> dict[str, float | None]:
        if self.usage is None:
            return dict.fromkeys(_UNITS)
        rates: dict[str, float | None] = {unit: getattr(self.usage, unit) * 60 / self.seconds for unit in _UNITS}
        # Some servers answer with statistics that they never fill in.
        if not self.usage.samples and (self.usage.uncounted or self.usage.series):
            rates["samples"] = None
        return rates

    def caveats(self) -> list[str]:
        found = [self.caveat] if self.caveat else []
        if self.usage is not None and self.per_minute()["samples"] is None:
            found.append("the server has not said how many samples it read")
        elif self.usage is not None and self.usage.uncounted:
            found.append(f"the samples of {self.usage.uncounted} of {self.usage.queries} queries are not counted")
        return found


@dataclass(frozen=True, slots=True)
class QueryLoad:
    """The load of all services that read Prometheus."""

    askers: Sequence[_Asker]
    is_billed: bool = False  # as the clouds' managed services are, by what is read

    @staticmethod
    def of(installation: InstallationReader) -> QueryLoad | None:
        """Ask the services. Return None if the policy reads no Prometheus, or cannot be read."""
        try:
            if not installation.policy.reads_prometheus:
                return None
            containers = installation.running(EXTENDER, DESCHEDULER, PAGE)
        except CannotCheckError, ApiError:  # the checks report these
            return None
        askers = dict.fromkeys(asker for container in containers for asker in _askers(installation, container))
        return QueryLoad([*askers], is_billed=installation.policy.signals.prometheus.cloud_auth is not None)

    def as_json(self) -> dict[str, Any]:
        """Return the sums and each service's part. What is unknown is null."""
        services = [
            {"name": asker.name, "perMinute": _rounded(asker.per_minute()), "caveats": asker.caveats()}
            for asker in self.askers
        ]
        sums = {"perMinute": _rounded(self._total(1)), "per30Days": _rounded(self._total(_MINUTES_A_MONTH))}
        return {**sums, "estimate": self._is_estimate, "services": services}

    def lines(self) -> Iterator[str]:
        """Yield the sums and each service's part."""
        yield f"Prometheus, a minute{' (an estimate)' if self._is_estimate else ''}: {_describe(self._total(1))}"
        for asker in self.askers:
            yield f"  {asker.name}: " + "; ".join((_describe(asker.per_minute()), *asker.caveats()))
        if any(asker.usage for asker in self.askers):
            yield f"  30 days at this rate: {_describe(self._total(_MINUTES_A_MONTH))}"

    def short_lines(self) -> Iterator[str]:
        """Yield the estimate for a month, if it costs money."""
        if self.is_billed and any(asker.usage for asker in self.askers):
            yield f"Your cloud bills for Prometheus. Estimate for 30 days: {_describe(self._total(_MINUTES_A_MONTH))}"

    @property
    def _is_estimate(self) -> bool:
        return any(asker.usage for asker in self.askers) and any(asker.caveats() for asker in self.askers)

    def _total(self, minutes: int) -> dict[str, float | None]:
        """Add up what is known. A standby's zero beside a leader's unknown count gives no total."""
        totals: dict[str, float | None] = {}
        for unit in _UNITS:
            rates = [asker.per_minute()[unit] for asker in self.askers]
            known = sum(rate or 0.0 for rate in rates)
            totals[unit] = None if None in rates and not known else known * minutes
        return totals


def _rounded(counts: Mapping[str, float | None]) -> dict[str, int | None]:
    return {unit: None if count is None else round(count) for unit, count in counts.items()}


def _describe(counts: Mapping[str, float | None]) -> str:
    if all(count is None for count in counts.values()):
        return "unknown"
    return ", ".join(
        f"{unit} unknown" if amount is None else f"{amount:,.0f} {_UNITS[unit]}" for unit, amount in counts.items()
    )


def _askers(installation: InstallationReader, container: InstalledContainer) -> list[_Asker]:
    try:
        if container.kind == "cronjob":
            return [_cron_job(installation, container)]
        found = [_pod(name, readyz) for name, readyz in installation.readiness_of(container.service or "").items()]
    except ApiError as problem:
        return [_Asker(str(container), caveat=str(problem))]
    return found or [_Asker(str(container), caveat="no running pod was found")]


def _pod(name: str, readyz: Mapping[str, Any]) -> _Asker:
    if "error" in readyz:
        return _Asker(f"pod/{name}", caveat="it answers with an error")
    try:
        counts = readyz["prometheus"]
        usage = QueryUsage(*(int(counts[field]) for field in QueryUsage._fields))
        seconds = max(1, int(counts["seconds"]))
    except KeyError, TypeError, ValueError:
        return _Asker(f"pod/{name}", caveat="its release does not count" if readyz else "it does not answer")
    young = "it started less than 30 minutes ago, and a start asks for more"
    return _Asker(f"pod/{name}", usage, seconds, young if seconds < _SETTLED_AFTER else "")


def _cron_job(installation: InstallationReader, container: InstalledContainer) -> _Asker:
    name = str(container)
    spec = container.workload["spec"]
    if spec.get("suspend"):
        return _Asker(name, caveat="it is suspended")
    report = installation.report
    runs = decode_run_usage(report)
    last = unix_seconds_or_none(report.get("status", {}).get("lastRun", {}).get("at"))
    if not runs or last is None or abs(last - max(runs)) > 1:  # after a rollback, the annotation stays behind
        return _Asker(name, caveat="its last run left no counts")
    period = longest_gap(spec["schedule"])
    if len(runs) > 1:  # an uneven schedule has shorter gaps too
        period = min(period, (max(runs) - min(runs)) / (len(runs) - 1))
    caveat = f"from {len(runs)} of its runs, without the queries of plans"
    return _Asker(name, QueryUsage.total(runs.values()), period * len(runs), caveat)
