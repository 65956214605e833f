"""Two replicas keep their certificates under the shipped rights."""

from base64 import b64encode
from types import SimpleNamespace

import pytest

from simulator.kube.server import ApiServer
from simulator.services import OWN
from sources.kube.api import NotFound
from tests.webhook.installed import CONFIGURATION, EMPTY_SECRET, HOST, NO_BUNDLE, RIGHTS, bundle, shipped
from webhook.certificates import issue_identity, split_bundle
from webhook.rotation import LIFETIME, OwnCertificates
from webhook.routes import DRAINS
from webhook.tls import ServerTls


class Replica:
    """`before` maps the number of a call to what happens just before it."""

    def __init__(self, server):
        self.tls, self.before, self.calls = ServerTls(), {}, 0
        self._api = server.connect("webhook", RIGHTS)
        api = SimpleNamespace(request=self._request)
        self.own = OwnCertificates(api, self.tls, namespace=OWN, route=DRAINS, now=server.now)

    def _request(self, *arguments, **options):
        self.calls += 1
        self.before.get(self.calls, list)()
        return self._api.request(*arguments, **options)


@pytest.fixture
def server():
    made = ApiServer()
    made.put(*shipped(EMPTY_SECRET, NO_BUNDLE))
    return made


@pytest.fixture
def pair(server):
    replicas = Replica(server), Replica(server)
    poll(replicas, 2)
    return replicas


def poll(replicas, times=1):
    for replica in replicas * times:
        replica.own.refresh()


def is_accepted(replicas, server, trusted=None):
    served = (one.tls.identity for one in replicas)
    return all(one.is_valid([HOST], server.now()) and one.authority in (trusted or bundle(server)) for one in served)


@pytest.mark.parametrize("call", [1, 2, 3, 4])
def test_replicas_that_start_at_once_agree(server, call):
    first, second = Replica(server), Replica(server)
    first.before[call] = second.own.refresh

    poll([first, second], 2)

    assert first.tls.identity == second.tls.identity
    assert bundle(server) == first.tls.identity.authority
    assert (first.own.trusted, second.own.trusted) == (True, True)


def test_nothing_is_written_at_rest(server, pair):
    writes = len(server.calls.of("patch"))

    poll([*pair, Replica(server)], 65)

    assert len(server.calls.of("patch")) == writes == 2


def store(server, key, pem):
    secret = server.find("secrets", DRAINS.certificates, OWN)
    secret["data"][key] = b64encode(pem).decode()
    server.put(secret)


def stranger():
    return issue_identity([HOST], now=1e9, lifetime=1e9)


CAUSES = {
    "age": lambda server: server.clock.advance(0.7 * LIFETIME),
    "emptied": lambda server: server.put(*shipped(EMPTY_SECRET)),
    "garbled": lambda server: store(server, "tls.crt", b"nonsense"),
    "another key": lambda server: store(server, "tls.key", stranger().key),
    "another CA": lambda server: store(server, "ca.crt", stranger().authority),
}


@pytest.mark.slow
@pytest.mark.parametrize("cause", CAUSES)
def test_rotation_fails_no_call_of_an_api_server_that_lags(server, pair, cause):
    old, bundles = pair[0].tls.identity, [bundle(server)] * 5
    CAUSES[cause](server)

    for _ in range(62):
        poll(pair)
        bundles.append(bundle(server))
        assert all(is_accepted(pair, server, one) for one in bundles[-5:])

    assert pair[0].tls.identity == pair[1].tls.identity != old
    assert bundle(server) == pair[0].tls.identity.authority


@pytest.mark.parametrize("wiped", [[NO_BUNDLE], [NO_BUNDLE, EMPTY_SECRET]])
def test_one_poll_repairs_a_replaced_installation(server, pair, wiped):
    server.put(*shipped(*wiped))
    assert not is_accepted(pair, server)

    poll(pair[:1])

    assert is_accepted(pair, server)
    assert pair[0].own.trusted


def test_expired_certificate_is_replaced_at_once(server, pair):
    server.clock.advance(2 * LIFETIME)

    poll(pair)

    assert is_accepted(pair, server)


def test_replica_that_missed_a_rotation_does_not_bring_the_old_ca_back(server, pair):
    CAUSES["emptied"](server)
    poll(pair[:1], 62)

    poll(pair[1:])

    assert bundle(server) == pair[1].tls.identity.authority


def test_bundle_stays_small_if_the_secret_keeps_being_emptied(server, pair):
    for _ in range(15):
        CAUSES["emptied"](server)
        poll(pair)
        assert is_accepted(pair, server)

    assert len(split_bundle(bundle(server))) == 10


def test_the_configuration_must_be_installed(server):
    replica = Replica(server)
    poll([replica], 2)
    assert replica.own.trusted

    server.request("DELETE", CONFIGURATION)

    with pytest.raises(NotFound):
        poll([replica])
