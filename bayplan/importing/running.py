"""Reports on what surrounds a DeschedulerPolicy: the program's flags and the chart's other values."""

from typing import Final

from bayplan.importing.settings import Outcome, Raw, Settings

_SCHEDULING: Final = ("kind", "schedule", "timeZone", "suspend", "enabled", "deschedulingInterval")
# The values with which the chart shapes its own objects.
_INSTALLATION: Final = frozenset(
    {"activeDeadlineSeconds", "affinity", "automountServiceAccountToken", "command", "commonLabels", "dnsConfig"}
    | {"cronJobAnnotations", "cronJobApiVersion", "cronJobLabels", "deploymentAnnotations", "failedJobsHistoryLimit"}
    | {"fullnameOverride", "global", "image", "imagePullSecrets", "jobAnnotations", "jobLabels", "leaderElection"}
    | {"livenessProbe", "nameOverride", "namespaceOverride", "nodeSelector", "podAnnotations", "podLabels", "ports"}
    | {"podSecurityContext", "podSecurityPolicy", "priorityClassName", "rbac", "replicas", "resources", "service"}
    | {"securityContext", "serviceAccount", "serviceMonitor", "startingDeadlineSeconds", "tolerations"}
    | {"successfulJobsHistoryLimit", "topologySpreadConstraints", "ttlSecondsAfterFinished"}
)


def settings_in_flags(flags: Settings, policy: Raw) -> Raw:
    """Return the settings that early versions took as flags, unless the policy has them too."""
    most = str(flags.values.get("max-pods-to-evict-per-node", 0))
    found: Raw = {}
    for flag, key, value in (
        ("max-pods-to-evict-per-node", "maxNoOfPodsToEvictPerNode", most.isdecimal() and int(most)),
        ("node-selector", "nodeSelector", flags.get("node-selector", str)),
        (
            "evict-local-storage-pods",
            "evictLocalStoragePods",
            "strategies" in policy and _is_on(flags, "evict-local-storage-pods"),
        ),
    ):
        if not value:
            continue
        flags.skip(flag)
        if key in policy:
            flags.note(Outcome.NEVER_RAN, flag, f"the policy's {key} takes its place")
        else:
            flags.note(Outcome.SAME, flag, f"read as {key}")
            found[key] = value
    return found


def _is_on(flags: Settings, name: str) -> bool:
    return name in flags.values and str(flags.values[name]).lower() not in {"false", "f", "0"}  # as Go reads them


def note_running(running: Settings, flags: Settings) -> None:
    """Report the flags and values that neither the policy nor the schedule has used."""
    if _is_on(flags, "dry-run"):
        flags.note(Outcome.SAME, "dry-run", "enforce: [], which is the default")
    if "EvictionsInBackground=true" in str(flags.values.get("feature-gates")):
        flags.note(Outcome.NOT_HERE, "feature-gates", "EvictionsInBackground: virtual machines are not migrated")
        flags.skip("feature-gates")
    flags.skip("dry-run", "policy-config-file")
    for flag in flags.unread():
        flags.note(Outcome.NOT_HERE, str(flag), "a flag of the old program")
    for key, stopping in (("suspend", True), ("enabled", False)):
        if running.values.get(key) is stopping:
            running.note(Outcome.NEVER_RAN, key, "the descheduler is switched off")
    running.skip("deschedulerPolicy", "deschedulerPolicyAPIVersion", *_SCHEDULING)
    if own := [key for key in running.unread() if key in _INSTALLATION]:
        running.note(
            Outcome.NOT_HERE, ", ".join(own), "for the old chart's own objects; Bayplan's chart has its own values"
        )
        running.skip(*own)
    for key in running.unread():
        running.note(Outcome.NOT_HERE, str(key), "not imported, because it is outside deschedulerPolicy")
