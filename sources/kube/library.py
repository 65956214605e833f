"""Import the parts of the kubernetes client that load credentials, without its login libraries.

The client imports Google's libraries and OAuth's at once, though only a kubeconfig's `auth-provider` uses them. With
`cryptography` they add 200 modules and 8 MiB to a process. Here they are imported on first use.
"""

import importlib
import importlib.util
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from types import ModuleType
from typing import Any, Final

# The modules that the client's kubeconfig loader imports, by the package that provides them.
_DEFERRED: Final = {
    "google.auth": ("google", "google.auth", "google.auth.transport", "google.auth.transport.requests"),
    "oauthlib": ("oauthlib", "oauthlib.oauth2"),
    "requests_oauthlib": ("requests_oauthlib",),
}
# The parts of the client that Bayplan never uses. `stream` would bring the websocket library.
_UNUSED: Final = tuple(f"kubernetes.{part}" for part in ("dynamic", "dynamic.client", "informer", "stream", "watch"))


class _DeferredModule(ModuleType):
    """A placeholder that imports a module, and the others of its package, when an attribute is first read."""

    def __init__(self, name: str, package: tuple[str, ...]) -> None:
        super().__init__(name)
        self._package = package

    def __getattr__(self, attribute: str) -> Any:  # noqa: ANN401  # any attribute of the module
        if attribute.startswith("__"):  # the import system's own questions
            raise AttributeError(attribute)
        # The client imports these by name while this placeholder stands in, but only ever calls them.
        if attribute in {"OAuth2Session", "DynamicClient"} and sys.modules.get(self.__name__) is self:
            return lambda *args, **kwargs: self._load(attribute)(*args, **kwargs)  # noqa: PLW0108  # loads when called
        return self._load(attribute)

    def _load(self, attribute: str) -> Any:  # noqa: ANN401  # any attribute of the module
        for name in self._package:
            importlib.import_module(name)
        return getattr(sys.modules[self.__name__], attribute)


def _is_installed(package: str) -> bool:
    try:
        return importlib.util.find_spec(package) is not None
    except ModuleNotFoundError:  # its parent is missing
        return False


@contextmanager
def _deferring_imports() -> Iterator[None]:
    """Let the imports in this block find placeholders for the modules above that are not loaded yet."""
    packages = [names for package, names in _DEFERRED.items() if package not in sys.modules and _is_installed(package)]
    packages += [(name,) for name in _UNUSED if name not in sys.modules]
    placeholders = {name: _DeferredModule(name, names) for names in packages for name in names}
    loaded = {name: sys.modules[name] for name in placeholders if name in sys.modules}
    sys.modules.update(placeholders)
    try:
        yield
    finally:
        for name in placeholders:
            del sys.modules[name]
        sys.modules.update(loaded)


with _deferring_imports():
    from kubernetes.client import Configuration
    from kubernetes.config import ConfigException, load_incluster_config
    from kubernetes.config.kube_config import ConfigNode, KubeConfigLoader, KubeConfigMerger

__all__ = [
    "ConfigException",
    "ConfigNode",
    "Configuration",
    "KubeConfigLoader",
    "KubeConfigMerger",
    "load_incluster_config",
]
