"""The names and ports that suggest state. They can only keep a pod in place.

A false sign costs a move and a missed one may cost data, so one word of a name is enough.
"""

import re
from collections.abc import Iterable, Mapping
from functools import lru_cache
from itertools import pairwise
from typing import Final

from policies.values.data_stores import DATA_STORES

SOME_STATE: Final = "stateful"
"""Stands in for a port, which a replay cannot carry over."""
UNSAVED: Final = "unsaved"
"""Stands in, in a replay, for the images and ports that an older snapshot lacks."""
CLIENT_SIDECARS: Final = frozenset(
    {"istio-proxy", "linkerd-proxy", "consul-dataplane", "daprd", "vault-agent", "openbao-agent", "consul-template"}
    | {"cloud-sql-proxy", "cloudsql-proxy", "alloydb-auth-proxy", "pgbouncer", "jaeger-agent"}
)
"""Containers that connect a program to something else. Their names, images and ports say nothing about its state."""

RUNS_ONCE: Final = frozenset(
    {"scheduler", "cron", "beat", "bot", "publisher", "producer", "singleton", "master", "leader", "primary"}
)
"""The words that suggest work that must not run twice."""

_WORDS: Final[Mapping[str, str]] = {
    "a store": f"{SOME_STATE} {UNSAVED} db database datastore storage sql sqlite pg cache queue broker mq ldap "
    "registry eureka consul vault openbao nacos nfs ftp sftp rsync rsyncd smtp postfix mail mailhog mailpit "
    "localstack azurite loki tempo ingester jaeger zipkin alertmanager pushgateway graphite statsd logstash fluentd",
    "a program that keeps files or sessions": "grafana wordpress drupal joomla ghost mediawiki nextcloud owncloud "
    "typo3 cms wiki dokuwiki moodle magento prestashop matomo redmine odoo strapi directus "
    "gitea gogs forgejo gitlab nexus artifactory chartmuseum sonarqube keycloak dex vaultwarden n8n nodered metabase "
    "homeassistant uptimekuma jellyfin plex syncthing filebrowser "
    "mlflow pgadmin portainer ollama minecraft game vpn openvpn wireguard wiremock gripmock toxiproxy",
    "work that must not run twice": " ".join(sorted(RUNS_ONCE)),
}
_MEANINGS: Final = dict.fromkeys(DATA_STORES, "a store") | {
    word: meaning for meaning, words in _WORDS.items() for word in words.split()
}
# As a name's last word, these say that the program only talks to what the other words name.
_CLIENTS: Final = frozenset({"exporter", "operator", "controller", "webhook", "injector", "adapter", "ui", "frontend"})
_WORD: Final = re.compile(r"[a-z0-9]+")

STORE_PORTS: Final[Mapping[int, str]] = {
    22: "SSH",
    25: "SMTP",
    389: "LDAP",
    1433: "SQL Server",
    1521: "Oracle",
    1883: "MQTT",
    2049: "NFS",
    2181: "ZooKeeper",
    2379: "etcd",
    3306: "MySQL",
    3389: "a remote desktop",
    4222: "NATS",
    5432: "PostgreSQL",
    5672: "AMQP",
    5701: "Hazelcast",
    5900: "a remote desktop",
    5984: "CouchDB",
    6379: "Redis",
    7687: "Neo4j",
    8761: "Eureka",
    9042: "Cassandra",
    9092: "Kafka",
    9200: "Elasticsearch",
    11211: "memcached",
    26257: "CockroachDB",
    27017: "MongoDB",
    61616: "ActiveMQ",
}
SIGNS: Final = frozenset({*_MEANINGS, *map(str, STORE_PORTS)})
"""The values of `Pod.state_sign`."""


def _words_of(name: str) -> list[str]:
    return _WORD.findall(name.partition("@")[0].rpartition("/")[2].partition(":")[0].lower())


@lru_cache(maxsize=16384)
def sign_in_name(name: str) -> str:
    """Return the member of `SIGNS` in the name of an image, a container or a workload, or an empty string."""
    words = _words_of(name)
    if not words or words[-1] in _CLIENTS:
        return ""
    words += [joined for pair in pairwise(words) if (joined := "".join(pair)) in _MEANINGS]  # as in node-red
    forms = (form for word in words for form in (word, word.rstrip("0123456789"), word.removesuffix("s")))
    fallback = "db" if any(word.endswith("db") for word in words) else ""
    return strongest_sign([*(form for form in forms if form in _MEANINGS), fallback])


def strongest_sign(signs: Iterable[str]) -> str:
    """Return the first sign of `RUNS_ONCE`, which forbids the most, or else the first of all, or an empty string."""
    return min(filter(None, signs), key=lambda sign: sign not in RUNS_ONCE, default="")


def describe_sign(sign: str) -> str | None:
    """Put a pod's `state_sign` into words. Return None if it is no member of `SIGNS`."""
    if store := next((name for port, name in STORE_PORTS.items() if str(port) == sign), None):
        return f"its port {sign} suggests {store}"
    return f'"{sign}" in its name or image suggests {_MEANINGS[sign]}' if sign in _MEANINGS else None
