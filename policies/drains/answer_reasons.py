"""The words that say why the webhook delays an eviction or lets it pass, besides those of `PassCause`.

They are the label `reason` of `bayplan_webhook_evictions_total`.
"""

from typing import Final

WAITING: Final = "waiting"
"""Bayplan delays the eviction while the replacement starts.

What to do: Wait.
"""
REPLACED: Final = "replaced"
"""The replacement is Ready.

What to do: No action is needed.
"""
NOT_HELD: Final = "not-held"
"""The pod is out of scope or not Ready, or its replacement cannot start first. Bayplan also skips an add-on whose
replacement could start on the drained node.

What to do: Run `bayplan explain node` to see the cause for each pod.
"""
NO_DRAIN: Final = "no-drain"
"""The node is neither cordoned nor tainted for removal.

What to do: Cordon it first, or add the caller to `drains.heldCallers`.
"""
NO_ROOM: Final = "no-room"
"""The other nodes cannot take the drained pods, and no new node is expected.

What to do: Add capacity before the drain.
"""
NO_RETRIES: Final = "no-retries"
"""The caller is not known to retry, so a delay might make it fail.

What to do: If it can wait, add it to `drains.patientCallers`. The webhook's log has its user name.
"""
NOTICE: Final = "notice"
"""The node may be a spot node under a termination notice, and the pod needs the time to shut down.

What to do: Run a second replica on another node.
"""
EXEMPT: Final = "exempt"
"""The caller is in `drains.exemptCallers`, or is VPA's updater or another descheduler.

What to do: Add it to `drains.heldCallers` if it should wait.
"""
OWN: Final = "own"
"""The eviction is Bayplan's own, or has the annotation `bayplan.dev/hold: "false"`.

What to do: No action is needed.
"""
BLIND: Final = "blind"
"""The webhook could not read the cluster or write the EvictionHold.

What to do: Run `bayplan doctor`.
"""
VETO: Final = "veto"
"""Bayplan blocks the eviction of a detached pod, because its PDBs would never allow it otherwise.

What to do: Use one PDB that allows an eviction.
"""
DRY_RUN: Final = "dry-run"
"""The request is a dry run, which always passes.

What to do: No action is needed.
"""
PROBE: Final = "probe"
"""The request only tests whether the API server calls the webhook.

What to do: No action is needed.
"""
