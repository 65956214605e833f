"""Makes the fixtures known that the tests of several commands share."""

from tests.bayplan.cluster.quick_start import site
from tests.bayplan.cluster.served import api_server, kubeconfig
from tests.bayplan.status.installation import api

__all__ = ["api", "api_server", "kubeconfig", "site"]
