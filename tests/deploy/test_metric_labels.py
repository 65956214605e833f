"""Any pod can read `/metrics`, so no label of any service may hold the name of a namespace, a workload or a pod."""

from manual.metrics.exported import metrics_by_service

# Add a label only if its values are Bayplan's own words, or come from one of the sources named here.
OWN_WORDS = {
    *(
        "action",
        "answer",
        "cause",
        "confidence",
        "decision",
        "drainer",
        "figure",
        "kind",
        "landing",
        "mode",
        "of",
        "on",
    ),
    *("outcome", "path", "phase", "proof", "rail", "reason", "result", "scope", "since", "state", "step", "task"),
    *("trigger", "verb", "verdict", "what"),
}
FROM_THE_POLICY = {"entry", "hash", "requests", "resource", "rule", "signal", "slo", "solver", "window"}
OF_NO_TEAM = {"node", "plan", "revision"}


def test_every_label_is_known_to_name_no_workload():
    labels = {label for metrics in metrics_by_service().values() for metric in metrics for label in metric.labels}

    assert labels == OWN_WORDS | FROM_THE_POLICY | OF_NO_TEAM
