"""Sends a write as a dry run, and returns why the API server refuses it."""

from controlplane.api import ApiRefusedError


def patch_refusal(api, path, patch):
    try:
        api.call("PATCH", path, patch, content_type="application/merge-patch+json", dryRun="All")
    except ApiRefusedError as error:
        return error.body
    return ""


def refusal(api, path, body=None, method="PATCH"):
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    try:
        api.call(method, path, body, content_type=kind, dryRun="All")
    except ApiRefusedError as error:
        return error.body
    return ""
