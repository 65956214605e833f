"""Configuration for the control plane: signing key, tokens, kubeconfig, scheduler profiles and audit policy."""

import base64
import copy
import secrets
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import yaml

# The order of the group of P-256 (FIPS 186-4, D.1.2.3): a private key is a number from 1 to order - 1.
_P256_ORDER = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551
_KEY_BYTES = 32
# RFC 5915, DER: SEQUENCE { INTEGER 1, OCTET STRING key, [0] { OID prime256v1 } }. The public half may be left out:
# Go computes it. So no cryptography library is needed here.
_DER_PREFIX = bytes.fromhex("3031020101" + "0420")
_DER_SUFFIX = bytes.fromhex("a00a06082a8648ce3d030107")


def make_signing_key() -> str:
    """Return a new P-256 private key as PEM, to sign the ServiceAccount tokens of a throw-away cluster."""
    number = 1 + secrets.randbelow(_P256_ORDER - 1)
    text = base64.encodebytes(_DER_PREFIX + number.to_bytes(_KEY_BYTES, "big") + _DER_SUFFIX).decode().replace("\n", "")
    lines = [text[start : start + 64] for start in range(0, len(text), 64)]
    return "\n".join(["-----BEGIN EC PRIVATE KEY-----", *lines, "-----END EC PRIVATE KEY-----", ""])


@dataclass(frozen=True, slots=True, kw_only=True)
class User:
    """An API server user with a static token."""

    name: str
    token: str
    groups: tuple[str, ...] = ()


def token_file(users: Iterable[User]) -> str:
    """Return a file for `--token-auth-file`: token, name, uid and groups of each user."""
    return "".join(f'{user.token},{user.name},{user.name},"{",".join(user.groups)}"\n' for user in users)


def kubeconfig(*, server: str, ca_file: str, token: str) -> str:
    """Return a kubeconfig with one cluster, one user and one context."""
    return yaml.safe_dump(
        {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "bayplan", "cluster": {"server": server, "certificate-authority": ca_file}}],
            "users": [{"name": "bayplan", "user": {"token": token}}],
            "contexts": [{"name": "bayplan", "context": {"cluster": "bayplan", "user": "bayplan"}}],
            "current-context": "bayplan",
        },
        sort_keys=False,
    )


def with_extender(
    url: str,
    *,
    weight: int = 4,
    http_timeout: str = "500ms",
    scheduler_names: Sequence[str] = ("bayplan-scheduler",),
    **changes: object,
) -> dict[str, Any]:
    """Return a KubeSchedulerConfiguration whose profiles all ask the extender at this URL (ending in `/v1`).

    `changes` are further or other fields of the extender entry.
    """
    extender = {
        "urlPrefix": url,
        "filterVerb": "filter",
        "prioritizeVerb": "prioritize",
        "preemptVerb": "preempt",
        "weight": weight,
        "httpTimeout": http_timeout,
        "nodeCacheCapable": True,
        "ignorable": True,
    }
    return _scheduler(scheduler_names) | {"extenders": [extender | changes]}


def without_extender(scheduler_names: Sequence[str] = ("default-scheduler",)) -> dict[str, Any]:
    """Return the KubeSchedulerConfiguration of a stock scheduler."""
    return _scheduler(scheduler_names)


def scheduler_configuration(given: Mapping[str, Any], *, kubeconfig_file: str, elect: bool = False) -> str:
    """Return a configuration as a file for this run: its kubeconfig, ample QPS, leader election only if `elect`."""
    here = copy.deepcopy(dict(given))
    here["clientConnection"] = {"qps": 1000, "burst": 2000, **here.get("clientConnection", {})}
    here["clientConnection"]["kubeconfig"] = kubeconfig_file
    if not elect:
        here["leaderElection"] = {"leaderElect": False}
    return yaml.safe_dump(here, sort_keys=False)


def audit_policy() -> str:
    """Return an audit policy that logs every eviction, and every write from outside the control plane.

    Evictions are logged with their request body, which holds the UID precondition and the dry-run flag.
    """
    evictions = {"level": "Request", "resources": [{"group": "", "resources": ["pods/eviction"]}]}
    own = [
        {"level": "None", "userGroups": ["system:masters", "system:nodes"]},
        {"level": "None", "users": ["system:kube-scheduler", "system:kube-proxy"]},
    ]
    reads = {"level": "None", "verbs": ["get", "list", "watch"]}
    return yaml.safe_dump(
        {
            "apiVersion": "audit.k8s.io/v1",
            "kind": "Policy",
            "omitStages": ["RequestReceived"],
            "rules": [evictions, *own, reads, {"level": "Metadata"}],
        },
        sort_keys=False,
    )


def _scheduler(names: Sequence[str]) -> dict[str, Any]:
    # With 100 % a small cluster is searched whole, so that a test knows which nodes the extender is asked about.
    preemption = {
        "name": "DefaultPreemption",
        "args": {"minCandidateNodesPercentage": 100, "minCandidateNodesAbsolute": 100},
    }
    return {
        "apiVersion": "kubescheduler.config.k8s.io/v1",
        "kind": "KubeSchedulerConfiguration",
        "percentageOfNodesToScore": 100,
        "profiles": [{"schedulerName": name, "pluginConfig": [preemption]} for name in names],
    }
