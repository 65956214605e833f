"""Which causes of the state `blind` the stand-ins for load bring about on purpose. Any other cause fails a test."""

_TOO_FEW_NODES = "Ready nodes have fresh signals"
_NO_SERIES = ("gave no series", "series matches a node of this cluster", "printed the cause")

# Nothing is back-dated here, and Prometheus has every node's samples from the start.
_WITH_ALL_SAMPLES = {"test_readme_walk"}
# The stand-in kubelets back-date their first answers to a descheduler, so its first samples are stale.
_INSTALLATIONS = {
    "test_as_shipped",
    "test_assess_commands",
    "test_drains_as_shipped",
    "test_jobs",
    "test_rollback",
    "test_webhook_layout_changes",
}


def expected_causes(module_name):
    """Return the causes that the tests of a file expect.

    A test of one feature adds and removes nodes while its services run, and makes up load only where it needs some.
    """
    if module_name in _WITH_ALL_SAMPLES:
        return ()
    if module_name in _INSTALLATIONS:
        return (_TOO_FEW_NODES,)
    return (_TOO_FEW_NODES, *_NO_SERIES)
