"""Listening on one address. `tests/e2e/test_listening.py` has the wildcards."""

import socket

from sources.listening import listen


def test_an_accepted_connection_sends_without_delay():
    with listen("127.0.0.1", 0) as listener, socket.create_connection(listener.getsockname()):
        connection, _ = listener.accept()

        with connection:
            assert connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY)
