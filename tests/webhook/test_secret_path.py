"""Two replicas keep the secret path under the shipped rights."""

from types import SimpleNamespace

import pytest

from evaluation.rbac import rights_of
from simulator.kube.server import ApiServer
from simulator.services import OWN
from sources.kube.api import Forbidden, NotFound
from tests.webhook.installed import CONFIGURATION, NO_BUNDLE, path_in, shipped, with_path
from webhook.routes import DRAINS
from webhook.secret_path import SecretPath, new_path

RIGHTS = rights_of(shipped("configuration-rbac"), namespace=OWN, account="bayplan-webhook")  # as with cert-manager
GUESSES = ("", "/", "/evictions", "/evictions/")


@pytest.fixture
def server():
    made = ApiServer()
    made.put(*shipped(NO_BUNDLE))
    return made


def replica(server, before_patch=list):
    api = server.connect("webhook", RIGHTS)

    def request(method, *arguments, **options):
        if method == "PATCH":
            before_patch()
        return api.request(method, *arguments, **options)

    return SecretPath(SimpleNamespace(request=request), DRAINS)


def poll(*replicas):
    for one in replicas:
        one.refresh()


def is_closed(one):
    return not one.is_known and not any(map(one.matches, GUESSES))


def test_nothing_matches_before_the_configuration_is_read(server):
    server.request("DELETE", CONFIGURATION)
    one = replica(server)
    assert is_closed(one)

    with pytest.raises(NotFound):
        one.refresh()

    assert is_closed(one)


def test_replicas_that_start_at_once_agree_and_then_write_nothing(server):
    second = replica(server)
    first = replica(server, before_patch=second.refresh)

    poll(first, second, first)
    path, writes = path_in(server), len(server.calls.of("patch"))
    poll(*[first, second, replica(server)] * 10)

    assert (first.matches(path), second.matches(path)) == (True, True)
    assert not any(map(first.matches, GUESSES))
    assert (path_in(server), len(server.calls.of("patch"))) == (path, writes)


def test_one_poll_replaces_a_removed_path_and_revokes_the_old_one(server):
    pair = replica(server), replica(server)
    poll(*pair)
    old = path_in(server)
    server.put(*shipped(NO_BUNDLE))

    poll(*pair)

    assert [(one.matches(old), one.matches(path_in(server))) for one in pair] == [(False, True)] * 2


@pytest.mark.parametrize("fixed", ["/evictions", "/", "/evictions/abc"])
def test_fixed_path_is_never_accepted_and_is_replaced_once_a_rollback_would_have_forbidden_that(server, fixed):
    poll(one := replica(server))
    server.put(with_path(fixed))

    for _ in range(5):
        poll(one)
        assert (is_closed(one), one.matches(fixed), path_in(server)) == (True, False, fixed)
    poll(one)

    assert path_in(server) != fixed
    assert one.matches(path_in(server))


def test_replica_that_may_not_write_a_path_has_none(server):
    def refuse():
        raise Forbidden(403)

    server.put(with_path(old := new_path(DRAINS)))
    poll(one := replica(server, before_patch=refuse))
    assert one.matches(old)
    server.put(*shipped(NO_BUNDLE))

    with pytest.raises(Forbidden):
        one.refresh()

    assert (is_closed(one), one.matches(old)) == (True, False)


def test_url_must_bring_its_own_secret(server):
    def call_at(path):
        configuration = with_path("")
        configuration["webhooks"][0]["clientConfig"] = {"url": f"https://127.0.0.1{path}"}
        server.put(configuration)
        one.refresh()

    one = replica(server)
    call_at(path := new_path(DRAINS))
    assert one.matches(path)

    with pytest.raises(ValueError, match="32 random hexadecimal digits"):
        call_at("/evictions")

    assert is_closed(one)
