"""Recognises well-known data stores by the name of a container image."""

import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Final

_NAMES: Final[Mapping[str, str]] = {
    "SQL": "postgres postgresql postgresql-repmgr postgis pgvector pgvecto-rs pgautoupgrade timescaledb timescaledb-ha "
    "spilo crunchy-postgres citus mysql mariadb mariadb-galera percona percona-xtradb-cluster mssql azure-sql-edge "
    "oracle-xe oracle-free db2 firebird cockroach yugabyte tikv clickhouse clickhouse-keeper",
    "keys and caches": "redis redis-stack redis-cluster valkey valkey-cluster keydb dragonfly kvrocks memcached "
    "hazelcast infinispan aerospike etcd zookeeper",
    "documents and graphs": "mongo mongodb percona-server-mongodb couchdb couchbase cassandra "
    "scylla scylladb rethinkdb arangodb surrealdb neo4j openldap",
    "search and vectors": "elasticsearch opensearch solr meilisearch typesense qdrant weaviate milvus chroma",
    "time series": "influxdb questdb prometheus victoria-metrics",
    "queues": "rabbitmq kafka redpanda pulsar nats nats-streaming activemq activemq-classic activemq-artemis "
    "mosquitto eclipse-mosquitto emqx",
    "objects": "minio seaweedfs",
}
DATA_STORES: Final = frozenset(name for names in _NAMES.values() for name in names.split())

# Mirrors that have no folders put the origin before the name.
_ORIGIN: Final = "mirrored|docker|dockerhub|io|library|bitnami|bitnamilegacy|cp"
_EDITION: Final = r"server|community|enterprise|oss|fips|alpine|photon|amd64|arm64|(?:rhel|centos|ubi|el)\d*|c\d+s"
_DECORATED: Final = re.compile(rf"(?:(?:{_ORIGIN})-)*(.*?)(?:-(?:{_EDITION}|v?[\d.]+))*")
_LONGEST_NAME: Final = 255  # registries allow no more


@lru_cache(maxsize=4096)
def data_store_of(image: str) -> str:
    """Return the member of `DATA_STORES` that an image holds, or an empty string.

    The whole name must match, since `redis-exporter`, `postgres-operator` and `wait-for-mysql` store nothing.
    """
    *folders, last = image.partition("@")[0].lower().replace("_", "-").split("/")
    name = last.partition(":")[0]
    if folders and name in {"server", "community-server", "enterprise-server"}:  # as in mssql/server
        name = folders[-2] if folders[-2:] == ["mssql", "rhel"] else folders[-1]
    bare = _DECORATED.fullmatch(name[:_LONGEST_NAME])
    names = (bare[1], bare[1].rstrip("0123456789")) if bare else ()
    return next((name for name in names if name in DATA_STORES), "")
