"""Headless Chromium, for the page's tests, timing and screenshots."""

import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from playwright.sync_api import Browser, sync_playwright

# No name resolves and no proxy is used, so that Chromium's own background requests stay on this machine too.
_ARGUMENTS: Final = (
    "--disable-gpu",
    "--disable-quic",
    "--no-proxy-server",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
)


@contextmanager
def chromium() -> Iterator[Browser]:
    """Run the `chromium` on PATH.

    Raises:
        FileNotFoundError: there is none.
    """
    program = shutil.which("chromium")
    if program is None:
        raise FileNotFoundError("chromium not found on PATH: run `make chromium`")
    with sync_playwright() as driver, driver.chromium.launch(executable_path=program, args=list(_ARGUMENTS)) as browser:
        yield browser
