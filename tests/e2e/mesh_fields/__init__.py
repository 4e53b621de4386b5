"""The rows of mesh_fields_test.py. Each module has a list ROWS, and runs with
an agent of its own and one Envoy for each proxy that its rows observe.

A row names a field as KIND.PATH. In the path, `A[]` is the first item of a
list, `A[1]` the second, and `A{}` the key "*" of a map (`A{v1}`: the key "v1").
KIND is a config entry kind, or "registration" for a service of the agent.
KIND/NAME selects a document; the default is the first of that kind in the
module's SCENE, or else the name in DEFAULT_NAMES.

Each row starts from BASE_SCENE, then the module's SCENE, then its own `given`.
All three map fields, or whole documents, to values; None removes a document.
In strings, $ADDRESS is the agent's address and $HOME an empty directory.

A module may also set PROXY, the ID of the proxy that its rows observe, and
define prepare(node), which may return more variables, such as {"$PEM": ...}."""

import dataclasses

DEFAULT_NAMES = {
    "registration": "web-proxy", "service-defaults": "web",
    "service-intentions": "web", "service-router": "db",
    "service-splitter": "db", "service-resolver": "db", "mesh": "mesh",
    "proxy-defaults": "global", "exported-services": "default"}


def sidecar(service, port, **proxy):
    return {"Kind": "connect-proxy", "Address": "$ADDRESS", "Port": port,
            "Proxy": {"DestinationServiceName": service,
                      "LocalServicePort": 8080, **proxy}}


# web calls db, and all services use HTTP.
BASE_SCENE = {
    "proxy-defaults/global.Config.protocol": "http",
    "registration/web-proxy": sidecar("web", 21000, Upstreams=[{
        "DestinationName": "db", "LocalBindAddress": "$ADDRESS",
        "LocalBindPort": 9191}]),
    "registration/db-proxy": sidecar("db", 21001)}


@dataclasses.dataclass
class Adds:
    """Envoy accepts the value. The regular expression `pattern` matches its
    config dump with the value, and not without it. The dump is JSON without
    spaces and quotes, such as `route:{cluster:local_app,timeout:7s}`."""
    field: str
    value: object
    pattern: str
    given: dict = dataclasses.field(default_factory=dict)
    proxy: str = ""
    # Fields that are valid only together with the value.
    along: dict = dataclasses.field(default_factory=dict)


class Removes(Adds):
    """The pattern matches only without the value."""


class Bootstraps(Adds):
    """The pattern matches the bootstrap only with the value, and Envoy
    validates that bootstrap."""


@dataclasses.dataclass
class Rejected:
    """The field, with all fields in it, is not supported. The write fails with
    an error that contains `error`, by default the field's name."""
    field: str
    value: object
    error: str = ""
    given: dict = dataclasses.field(default_factory=dict)


class Invalid(Rejected):
    """Only this value is rejected, so the field needs another row."""


class Warned(Invalid):
    """The write succeeds, because Consul accepts the value too. The agent
    logs `error`, and Envoy accepts its configuration."""


@dataclasses.dataclass
class NotForEnvoy:
    """The field, with all fields in it, does not configure Envoy in Consul
    either. `purpose` says what it does instead."""
    field: str
    purpose: str
