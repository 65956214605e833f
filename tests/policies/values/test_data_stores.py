"""Which images are plainly data stores."""

import re
from pathlib import Path

import pytest

from policies.values.data_stores import DATA_STORES, data_store_of


@pytest.mark.parametrize(
    ("image", "store"),
    [
        ("redis", "redis"),
        ("postgres:16-alpine", "postgres"),
        ("mirror.invalid:5000/hub/library/mongo:7@sha256:" + "0" * 64, "mongo"),
        ("mirror.invalid:5000/mysql", "mysql"),
        ("vendor/mirrored-library-redis:7", "redis"),
        ("vendor/bitnami_postgresql", "postgresql"),
        ("sclorg/mysql-80-c9s", "mysql"),
        ("vendor/postgres16", "postgres"),
        ("mongodb/mongodb-community-server", "mongodb"),
        ("vendor.invalid/mssql/server:2022", "mssql"),
        ("vendor.invalid/mssql/rhel/server", "mssql"),
        ("confluentinc/cp-kafka", "kafka"),
    ],
)
def test_a_store_is_known_wherever_it_comes_from(image, store):
    assert data_store_of(image) == store


@pytest.mark.parametrize(
    "image",
    [
        *("vendor/redis_exporter", "postgres-operator", "minio/operator", "minio/mc", "mongo-express", "kafka-ui"),
        *("wait-for-postgres", "postgrest", "mysql-client", "shop:postgres", "redis:5000/shop", "server", "", "/:@"),
    ],
)
def test_its_tools_and_clients_are_not(image):
    assert not data_store_of(image)


def test_the_documented_names_are_those_that_are_recognised():
    page = (Path(__file__).parents[3] / "docs/reference/reasons.md").read_text()
    section = page.partition("### Data stores\n")[2].partition("\n#")[0]
    names = re.findall("`(.*?)`", section.partition("\n* ")[2])

    assert [*map(data_store_of, names)] == names
    assert {*names} == DATA_STORES
