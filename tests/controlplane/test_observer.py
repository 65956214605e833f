"""Reading the audit log while it grows, whole or for one tenant."""

import base64
import json

from controlplane.observer import AuditLog, credential_of


def line(name, **user):
    return json.dumps({"verb": "create", "user": {"username": "same", **user}, "objectRef": {"name": name}}) + "\n"


def with_token(name, identifier):
    return line(name, extra={"authentication.kubernetes.io/credential-id": [f"JTI={identifier}"]})


def names(log):
    return [request.name for request in log.requests()]


def test_a_tenant_finds_only_calls_with_its_credentials(tmp_path):
    file, credentials = tmp_path / "audit.log", {"tenant:1"}
    admins = (line(f"admin-{number}", groups=["system:masters", f"tenant:{number}"]) for number in (1, 10))
    file.write_text("".join([*admins, with_token("ours", "a"), with_token("theirs", "b"), line("unknown")]))
    own = AuditLog(file, credentials)
    claims = base64.urlsafe_b64encode(b'{"jti":"a"}').decode().rstrip("=")

    credentials.add(credential_of(f"header.{claims}.signature"))

    assert names(own) == ["admin-1", "ours"]
    assert names(AuditLog(file)) == ["admin-1", "admin-10", "ours", "theirs", "unknown"]


def test_each_line_counts_once_and_only_when_it_is_complete(tmp_path):
    file, text = tmp_path / "audit.log", line("one") + line("two")
    log = AuditLog(file)
    found = [names(log)]

    for length in (5, len(text) - 1, len(text), len(text)):
        file.write_text(text[:length])
        found.append(names(log))

    assert found == [[], [], ["one"], ["one", "two"], ["one", "two"]]
