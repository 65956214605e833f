"""Reads the JSON reports of Grype and pip-audit, and decides which findings stop a release.

A finding stops a release only if we can act on it. For Python itself, only a later release of the images' own minor
version counts as a fix. So a finding in 3.11.14 stops the release if 3.11.15 fixes it, but not if only 3.13 does.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

_SERIOUS: Final = frozenset({"High", "Critical"})
_NO_FIX: Final = "no fix exists"


@dataclass(frozen=True, slots=True, kw_only=True)
class Finding:
    """A known vulnerability of one package. `excuse` says why it does not stop the release, if it does not."""

    advisory: str
    package: str
    version: str
    severity: str
    fixed_in: tuple[str, ...]
    excuse: str | None

    @property
    def is_serious(self) -> bool:
        """Whether the scanner rates it high or critical."""
        return self.severity in _SERIOUS


def findings_in(report: Mapping[str, Any]) -> list[Finding]:
    """Return the findings of either scanner's report.

    Raises:
        KeyError: it is no such report.
    """
    return list(_of_pip_audit(report) if "dependencies" in report else _of_grype(report))


def _of_pip_audit(report: Mapping[str, Any]) -> Iterator[Finding]:
    for dependency in report["dependencies"]:
        for vulnerability in dependency["vulns"]:
            yield Finding(
                advisory=vulnerability["id"],
                package=dependency["name"],
                version=dependency["version"],
                severity="not rated",
                fixed_in=tuple(vulnerability["fix_versions"]),
                excuse=None if vulnerability["fix_versions"] else _NO_FIX,
            )


def _of_grype(report: Mapping[str, Any]) -> Iterator[Finding]:
    for match in (*report["matches"], *report.get("ignoredMatches", ())):
        vulnerability = match["vulnerability"]
        yield Finding(
            advisory=vulnerability["id"],
            package=match["artifact"]["name"],
            version=match["artifact"]["version"],
            severity=vulnerability.get("severity", "Unknown"),
            fixed_in=tuple(vulnerability["fix"]["versions"] or ()),
            excuse=_excuse(match),
        )


def _excuse(match: Mapping[str, Any]) -> str | None:
    package = match["artifact"]
    fix = match["vulnerability"]["fix"]
    if rules := match.get("appliedIgnoreRules"):
        return f"accepted: {rules[0].get('reason', 'no reason is given')}"
    if fix["state"] != "fixed":
        return _NO_FIX
    # Grype counts a fix in any newer Python as a fix (anchore/grype issue 3694). The images get only patch releases.
    is_interpreter = package["type"] == "binary" and package["name"] == "python"
    if is_interpreter and not _has_later_patch(package["version"], fix["versions"] or ()):
        return "fixed only in another minor version of Python"
    if match["vulnerability"].get("severity") not in _SERIOUS:
        return "not rated high or critical"
    return None


def _has_later_patch(installed: str, fixed_in: Sequence[str]) -> bool:
    """Return whether a fix is a later release of the installed minor version, as 3.11.15 is of 3.11.14."""
    own = _numbers(installed)
    return any(fix[:2] == own[:2] and fix > own for fix in map(_numbers, fixed_in))


def _numbers(version: str) -> list[int]:
    """Return [3, 15, 0] for 3.15.0a8."""
    return [int(number) for number in re.findall(r"\d+", version)[:3]]
