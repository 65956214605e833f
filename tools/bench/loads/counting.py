"""A proxy in front of a real Prometheus that notes who asks what, and what it costs."""

import re
import threading
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from http import HTTPStatus
from http.client import HTTPConnection
from http.server import ThreadingHTTPServer
from urllib.parse import parse_qsl, urlencode, urlsplit

from bench.loads.serving import Handler


@dataclass(frozen=True, slots=True, kw_only=True)
class CountedQuery:
    """A query that was sent at `began` about the time `about`. `samples` were read, and `series` returned."""

    who: str
    text: str
    began: float
    about: float
    seconds: float
    samples: int
    series: int
    refused: bool


class _Server(ThreadingHTTPServer):
    request_queue_size = 64


@contextmanager
def counting_proxy(prometheus: str, log: list[CountedQuery]) -> Iterator[str]:
    """Yield a URL. Each caller appends `/WHO` to it."""

    class Counting(Handler):
        def handle(self) -> None:
            with suppress(ConnectionError):  # the caller has given up
                super().handle()

        def respond(self) -> None:
            who, _, path = self.place[1:].partition("/")
            asked, began = self.query | dict(parse_qsl(self.body.decode())), time.time()
            with closing(HTTPConnection(urlsplit(prometheus).netloc, timeout=120)) as connection:
                form = {"Content-Type": "application/x-www-form-urlencoded"}
                connection.request("POST", f"/{path}", urlencode(asked | {"stats": "true"}), form)
                response = connection.getresponse()
                body = response.read()
            samples = re.search(rb'"totalQueryableSamples":(\d+)', body[-500:])
            counted = CountedQuery(
                who=who,
                text=asked.get("query", ""),
                began=began,
                about=float(asked.get("end") or asked.get("time") or began),
                seconds=time.time() - began,
                samples=int(samples[1]) if samples else 0,
                series=body.count(b'{"metric":'),
                refused=response.status != HTTPStatus.OK,
            )
            log.append(counted)
            self.answer(body, status=response.status)

    with _Server(("127.0.0.1", 0), Counting) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
