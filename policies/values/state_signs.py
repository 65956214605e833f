"""The names, ports and paths that suggest state. `policies/eviction/rails/rolling_update.py` judges by them.

A false sign costs a move and a missed one may cost data, so one word of a name is enough.
"""

import re
from collections.abc import Mapping
from functools import lru_cache
from itertools import pairwise
from typing import Final

from policies.values.data_stores import DATA_STORES
from policies.values.pods import NodeVolume

SOME_STATE: Final = "stateful"
"""Stands in for a sign that masking or a replay cannot carry over."""
NO_PORT: Final = "no-port"
"""The weakest sign, which counts only for a single replica without a probe."""
CLIENT_SIDECARS: Final = frozenset(
    {"istio-proxy", "linkerd-proxy", "consul-dataplane", "daprd", "vault-agent", "openbao-agent", "consul-template"}
    | {"cloud-sql-proxy", "cloudsql-proxy", "alloydb-auth-proxy", "pgbouncer", "jaeger-agent"}
)
"""Containers that connect a program to something else. Their names, images and ports say nothing about its state."""

_WORDS: Final[Mapping[str, str]] = {
    "a store": f"{SOME_STATE} db database datastore storage sql sqlite pg cache queue broker mq ldap registry eureka "
    "consul vault openbao nacos nfs ftp sftp rsync rsyncd smtp postfix mail mailhog mailpit localstack azurite "
    "loki tempo ingester jaeger zipkin alertmanager pushgateway graphite statsd logstash fluentd",
    "a program that keeps files or sessions": "grafana wordpress drupal joomla ghost mediawiki nextcloud owncloud "
    "typo3 cms wiki dokuwiki moodle magento prestashop matomo redmine odoo strapi directus "
    "gitea gogs forgejo gitlab nexus artifactory chartmuseum sonarqube keycloak dex vaultwarden n8n nodered metabase "
    "homeassistant uptimekuma jellyfin plex syncthing filebrowser "
    "mlflow pgadmin portainer ollama minecraft game vpn openvpn wireguard wiremock gripmock toxiproxy",
    "work in progress": "runner jenkins buildkit buildkitd buildkite dind builder atlantis codeserver "
    "jupyter jupyterhub jupyterlab notebook rstudio zeppelin vscode workspace desktop ssh sshd bastion "
    "worker celery sidekiq consumer job batch spark flink jobmanager taskmanager airflow trainer training "
    "selenium locust jmeter k6 gatling backup migration compactor",
    "work that must not run twice": "scheduler cron beat bot publisher producer singleton master leader primary",
}
_MEANINGS: Final = dict.fromkeys(DATA_STORES, "a store") | {
    word: meaning for meaning, words in _WORDS.items() for word in words.split()
}
# As a name's last word, these say that the program only talks to what the other words name.
_CLIENTS: Final = frozenset({"exporter", "operator", "controller", "webhook", "injector", "adapter", "ui", "frontend"})
# As a name's last word, these say that the program answers requests, even if it declares no port.
_SERVERS: Final = frozenset({"nginx", "httpd", "caddy", "api", "web", "ui", "frontend", "webhook"})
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
SIGNS: Final = frozenset({NO_PORT, *_MEANINGS, *map(str, STORE_PORTS)})
"""The values of `Pod.state_sign`."""

DATA_WORDS: Final = re.compile(
    r"(?<![a-z])(\w*data|db|database|storage|uploads?|backups?|wal)(?![a-z])|^/var/(lib/|www|\w+_home)"
)
_DOUBTFUL_WORDS: Final = re.compile(
    r"(?<![a-z])(datadir|\w*db|\w*store|state|persist\w*|pvc?|journal|queue|spool|buffer|audit|session|checkpoint|"
    r"snapshot|index|media|file|content|download|output|result|report|artifact|repo|model|work|workdir|workspace|build|"
    r"html|htdocs|www|image|photo|picture|video|recording|document|attachment|archive|export|import|\w*dump|"
    r"inbox|outbox|incoming|mail|message|save|instance|repositor(y|ie)|(bin|commit|tx)log)s?(?![a-z])"
    r"|upload|backup|storage|sqlite|data(base|set|file|vol)"
)
_DOUBTFUL_PLACES: Final = re.compile(
    r"/(srv|mnt|bitnami)(/|$)|/(config|root|home(/[^/]+)?)$|/var/(?!(log|run|tmp|cache)(/|$))"
)
_SCRATCH: Final = frozenset({"log", "logs", "plugins", "scratch", "tmp", "temp"})
_CONSUL_VOLUME: Final = "consul-connect-inject-data"  # its proxy's token and configuration


def _words_of(name: str) -> list[str]:
    return _WORD.findall(name.partition("@")[0].rpartition("/")[2].partition(":")[0].lower())


@lru_cache(maxsize=16384)
def sign_in_name(name: str) -> str:
    """Return the member of `SIGNS` in the name of an image, a container or a workload, or an empty string."""
    words = _words_of(name)
    if not words or (words[-1] in _CLIENTS and words[-2:] != ["jenkins", "controller"]):  # which is Jenkins itself
        return ""
    words += [joined for pair in pairwise(words) if (joined := "".join(pair)) in _MEANINGS]  # as in node-red
    forms = (form for word in words for form in (word, word.rstrip("0123456789"), word.removesuffix("s")))
    fallback = "db" if any(word.endswith("db") for word in words) else ""
    return next((form for form in forms if form in _MEANINGS), fallback)


@lru_cache(maxsize=16384)
def names_server(name: str) -> bool:
    """Return whether a workload's name says that it answers requests."""
    return not _SERVERS.isdisjoint(_words_of(name)[-1:])


def describe_sign(sign: str) -> str:
    """Put a pod's `state_sign` into words."""
    if store := next((name for port, name in STORE_PORTS.items() if str(port) == sign), None):
        return f"its port {sign} suggests {store}"
    return f'"{sign}" in its name or image suggests {_MEANINGS.get(sign, "state")}'


@lru_cache(maxsize=4096)
def may_hold_data(volume: NodeVolume) -> bool:
    """Return whether an emptyDir's name or one of its mount paths suggests data.

    A mere place, such as a home folder, does not count for a volume that is in memory or named as scratch space.
    """
    if volume.name == _CONSUL_VOLUME:
        return False
    texts = [text.lower() for text in (volume.name, *volume.mounts)]
    names_store = any(word in DATA_STORES for text in texts for word in _WORD.findall(text))
    if names_store or any(DATA_WORDS.search(text) or _DOUBTFUL_WORDS.search(text) for text in texts):
        return True
    disposable = volume.memory or not _SCRATCH.isdisjoint(_words_of(volume.name))
    return not disposable and any(map(_DOUBTFUL_PLACES.match, texts))
