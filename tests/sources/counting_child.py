"""A worker for tests that counts what it is sent as its own use of Prometheus."""

from sources.prometheus.usage import METER
from sources.workers import parent_connection

if __name__ == "__main__":
    with parent_connection() as connection:
        while True:
            METER.add(connection.recv())
            connection.send(b"x" * 100_000)
