"""Stories on nodes with their own kernel. They run only if that is asked for (`-m kernels`, `make e2e-kernels`).

Each node boots Debian's kernel 6.1 under QEMU without hardware support, and has one CPU and 2 to 4 GiB. A story takes 4
to 18 minutes, and needs an idle machine: beside another, its emulated kubelets answer too late.
"""

from contextlib import ExitStack
from pathlib import Path

import pytest

from controlplane.nodes import machine
from tests.kernels.shop import open_shop
from tests.on_request import select_on_request

HERE = Path(__file__).parent
TEST_SECONDS = 2400


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    select_on_request(config, items, folder=HERE, marker="kernels", seconds=TEST_SECONDS)


@pytest.fixture(params=[None, "prometheus", "kubelet"], ids=lambda source: source or "without")
def start_shop(request):
    """Starts a `Shop` that ends with the test: once without Bayplan, and once for each source of signals."""
    if reason := machine.unsupported():
        pytest.skip(reason)
    with ExitStack() as stack:
        yield lambda count=2, **settings: stack.enter_context(open_shop(count, request.param, **settings))
