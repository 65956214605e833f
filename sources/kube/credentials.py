"""Load the API server's address and credentials from kubeconfig files or the pod's ServiceAccount.

Files are merged as kubectl merges them: the first to define an entry wins, and paths are relative to the file that
contains them. Loading may run an exec plugin but sends no API request.
"""

# mypy: disallow-untyped-calls=False
# The kubernetes client's loader is untyped.

import logging
import os
import shutil
from pathlib import Path
from typing import Any, Final
from urllib.parse import quote

import yaml
from kubernetes.client import Configuration
from kubernetes.config import ConfigException, load_incluster_config
from kubernetes.config.kube_config import ConfigNode, KubeConfigLoader, KubeConfigMerger

from policies.model.fields import without_login
from sources.input_files import LARGEST_SETTINGS, parse_foreign_yaml, read_input
from sources.kube.api import Misconfigured
from sources.kube.transport import proxy_from_environment
from sources.text_files import read_token, reject_bom

_LISTS: Final = ("clusters", "contexts", "users")

# The library reports exec plugin failures only in its log: keep those, drop its debug output.
logging.getLogger("kubernetes").setLevel(logging.WARNING)

_NO_FILE: Final = (
    "no kubeconfig (--kubeconfig, BAYPLAN_KUBECONFIG or KUBECONFIG), and not running in a pod with a ServiceAccount"
)


class KubeConfiguration(Configuration):
    """The kubernetes client's configuration, plus the two settings that it does not read as kubectl does.

    `impersonation` holds the headers for a kubeconfig's `as`, `as-uid`, `as-groups` and `as-user-extra`.
    `in_cluster` is set if the credentials are those of the pod's ServiceAccount.
    """

    proxy_url: str | None = None
    impersonation: tuple[tuple[str, str], ...] = ()
    in_cluster: bool = False


def kubeconfig_files(given: Path) -> tuple[Path, ...]:
    """Return the kubeconfig files named by KUBECONFIG or a flag.

    For a list such as `a:b`, files that do not exist are skipped.
    """
    if given.exists() or os.pathsep not in str(given):
        return (given,)
    listed = (Path(part).expanduser() for part in str(given).split(os.pathsep) if part)
    return tuple(file for file in listed if file.exists()) or (given,)


def apply_kubeconfig(given: Path, configuration: Configuration, *, context: str | None = None) -> None:
    """Copy a context's address and credentials into `configuration`. The default is the current context.

    This may run a credential plugin.

    Raises:
        ConfigException, yaml.YAMLError, OSError, ValueError, TypeError, KeyError, AttributeError: invalid kubeconfig.
    """
    merged = _KubectlMerger(os.pathsep.join(map(str, kubeconfig_files(given))))
    if merged.config is None:
        raise ConfigException("there is no such file")
    known = [listed["name"] for listed in merged.config.value["contexts"]]
    if context is not None and context not in known:
        raise ConfigException(f"there is no context {context}; expected one of: {', '.join(known) or 'none'}")
    loader = KubeConfigLoader(
        config_dict=merged.config, active_context=context, config_base_path=None, config_persister=merged.save_changes
    )
    cluster: Any = loader._cluster  # noqa: SLF001  # the loader has no public accessor for the selected cluster
    configuration.proxy_url = cluster.safe_get("proxy-url")
    plugin = None
    if loader._user is not None:  # noqa: SLF001  # the loader has no public accessor for the selected user
        user = loader._user = _with_token(loader._user)  # noqa: SLF001
        configuration.impersonation = _impersonation(user)
        plugin = user["exec"] if "exec" in user and "token" not in user else None
        if plugin is not None:
            _must_be_installed(plugin, folder=Path(user.path).parent)
    loader.load_and_set(configuration)
    if plugin is not None and not (configuration.api_key or configuration.cert_file):
        raise ConfigException(
            f"the credential plugin {plugin['command']} returned no credentials; see its output above"
        )
    for file in filter(None, (configuration.ssl_ca_cert, configuration.cert_file, configuration.key_file)):
        reject_bom(Path(file))


class _KubectlMerger(KubeConfigMerger):
    """A kubeconfig merger that handles byte order marks and follows kubectl's precedence.

    It extends the library's merger, which saves refreshed tokens.
    """

    def load_config(self, path: str) -> None:
        config = next(iter(parse_foreign_yaml(read_input(Path(path), limit=LARGEST_SETTINGS))), None)
        if not isinstance(config, dict):
            raise ConfigException(f"{path} is not a kubeconfig")
        if self.config_merged is None:
            self.config_merged = ConfigNode(path, {**config, **{name: [] for name in _LISTS}}, path)
        for name in _LISTS:
            self._merge(name, config.get(name) or [], path)
        if not self.config_merged.value.get("current-context"):  # kubectl takes the first, the library the last
            self.config_merged.value["current-context"] = config.get("current-context")
        self.config_files[path] = config


def _with_token(user: ConfigNode) -> ConfigNode:
    """Return a copy of a kubeconfig user entry with its token loaded and stripped of white space."""
    if user.safe_get("tokenFile"):
        token = read_token(Path(user.path).parent / user["tokenFile"])
    elif user.safe_get("token"):
        token = str(user["token"]).strip()
    else:
        return user
    return ConfigNode(user.name, {**user.value, "token": token}, user.path)


def _impersonation(user: ConfigNode) -> tuple[tuple[str, str], ...]:
    """Return the headers that make the API server act as the user whom a kubeconfig entry names in `as`."""
    groups = user.safe_get("as-groups") or []
    extra = user.safe_get("as-user-extra") or {}
    if not all(isinstance(names, list) for names in (groups, *extra.values())):
        raise ConfigException("expected lists in as-groups and as-user-extra")
    headers = [
        ("Impersonate-User", user.safe_get("as")),
        ("Impersonate-Uid", user.safe_get("as-uid")),
        *(("Impersonate-Group", group) for group in groups),
        *((f"Impersonate-Extra-{quote(key, safe='')}", value) for key, values in extra.items() for value in values),
    ]
    # Python sends headers as Latin-1, and the server reads them as UTF-8.
    found = tuple((name, str(value).encode().decode("latin-1")) for name, value in headers if value not in {None, ""})
    if found and not user.safe_get("as"):
        raise ConfigException("as-uid, as-groups and as-user-extra need a user name in `as`")
    return found


def _must_be_installed(plugin: ConfigNode, *, folder: Path) -> None:
    """Raise if a credential plugin is missing, quoting the kubeconfig's install hint if it has one."""
    command = str(plugin["command"])
    given = {variable["name"]: variable["value"] for variable in plugin.safe_get("env") or ()}
    # A command without a slash is looked up in PATH; with one it is relative to the kubeconfig.
    wanted = str(folder / command) if os.sep in command else command
    if shutil.which(wanted, path=given.get("PATH")) is None:
        hint = str(plugin.safe_get("installHint") or "").strip()
        raise ConfigException(f"the credential plugin {command} is not installed{': ' if hint else ''}{hint}")


def load(kubeconfig: Path | None, *, context: str | None = None) -> KubeConfiguration:
    """Load the host, certificates and token from a kubeconfig, or from the pod's ServiceAccount if none is given.

    Raises:
        Misconfigured: no usable credentials were found; the message lists the places searched.
    """
    if kubeconfig is None and context is not None:
        raise Misconfigured(f"the context {context} needs a kubeconfig: set --kubeconfig or KUBECONFIG")
    configuration = KubeConfiguration()
    try:
        if kubeconfig is None:
            load_incluster_config(client_configuration=configuration)
            configuration.in_cluster = True
        else:
            apply_kubeconfig(kubeconfig, configuration, context=context)
    except (ConfigException, yaml.YAMLError, OSError, ValueError, TypeError, KeyError, AttributeError) as problem:
        place = _NO_FILE if kubeconfig is None else f"kubeconfig {kubeconfig}"
        raise Misconfigured(f"{place}: {problem}") from problem
    # Credentials in the URL are never used, and would appear in every error message.
    configuration.host = without_login(configuration.host, instead="")
    configuration.proxy_url = configuration.proxy_url or proxy_from_environment(configuration.host)
    return configuration


def authorization(configuration: Configuration) -> str | None:
    """Return the value of the Authorization header.

    A ServiceAccount's token file is reread once a minute.

    Raises:
        Misconfigured: the token cannot be read. It may be in the middle of a rotation, so a retry can succeed.
    """
    try:
        settings = configuration.auth_settings()
    except (ConfigException, OSError, ValueError) as problem:
        raise Misconfigured(f"token of {configuration.host}: {problem}") from problem
    token = settings.get("BearerToken")
    return None if token is None else token["value"]
