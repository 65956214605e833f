"""A real Prometheus that holds given samples and scrapes nothing."""

import socket
import subprocess
from contextlib import contextmanager

from controlplane.waiting import http_ok, wait_until
from sources.prometheus.client import PrometheusSource


@contextmanager
def prometheus_with(lines, folder):
    """Yield the address of a server with these lines of OpenMetrics."""
    (folder / "series").write_text("\n".join([*lines, "# EOF\n"]))
    (folder / "prometheus.yml").write_text("{}")
    fill = ["promtool", "tsdb", "create-blocks-from", "openmetrics", "series", "data"]
    subprocess.run(fill, cwd=folder, check=True, capture_output=True)
    with socket.create_server(("127.0.0.1", 0)) as free:
        at = f"127.0.0.1:{free.getsockname()[1]}"
    serve = ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data", f"--web.listen-address={at}"]
    with subprocess.Popen(serve, cwd=folder, stderr=subprocess.DEVNULL) as server:
        try:
            wait_until(http_ok(f"http://{at}/-/ready"), "Prometheus to start", timeout=60)
            yield at
        finally:
            server.kill()


class Undated(PrometheusSource):
    """The samples are of a fixed day, which would look like clock skew."""

    dated = property(lambda _: None, lambda *_: None)
