"""`service-intentions`, with the generated and with a custom listener."""

from proxies import http_listener_json

from mesh_fields import Adds, Invalid, NotForEnvoy, Rejected, Removes
from mesh_fields.routing import condition_rows

SOURCE = "service-intentions.Sources[]"
HTTP = f"{SOURCE}.Permissions[].HTTP"
DENY = {SOURCE: {"Name": "api", "Action": "deny"}}
DENY_GET = {SOURCE: {"Name": "api", "Permissions": [
    {"Action": "deny", "HTTP": {"Methods": ["GET"]}}]}}
CUSTOM = {"registration.Proxy.Config.envoy_public_listener_json":
          http_listener_json("$ADDRESS", 21005)}


def permission_rows(given):
    header = {**given, f"{HTTP}.Header[]": {"Name": "x-a", "Exact": "b"}}
    return [
        Removes(f"{SOURCE}.Permissions[].Action", "allow", "regex:GET", given),
        Adds(f"{HTTP}.PathExact", "/a", "exact:/a", given),
        Adds(f"{HTTP}.PathPrefix", "/a", "prefix:/a", given),
        Adds(f"{HTTP}.PathRegex", "/a+", "regex:/a", given),
        Invalid(f"{HTTP}.PathRegex", "(", given=given),
        Adds(f"{HTTP}.Methods", ["PUT"], "regex:PUT", given),
        *condition_rows(f"{HTTP}.Header[]", "Exact", "Prefix", "Suffix",
                        "Contains", "Regex", given=given),
        Adds(f"{HTTP}.Header[].Invert", True, "invert_match:true", header),
        Adds(f"{HTTP}.Header[].IgnoreCase", True, "ignore_case:true", header)]


ROWS = [
    Adds(f"{SOURCE}.Name", "shop", "svc/shop", DENY),
    Removes(f"{SOURCE}.Action", "allow", "svc/api", DENY),
    *(Rejected(f"{SOURCE}.{field}", "east", given=DENY)
      for field in ("Namespace", "SamenessGroup", "Type")),
    Removes(f"{SOURCE}.Peer", "east", "svc/api", DENY),
    Rejected(f"{SOURCE}.LegacyMeta", {"a": "b"}, given=DENY),
    NotForEnvoy(f"{SOURCE}.Description", "It is a note for operators."),
    *permission_rows(DENY_GET),
    *permission_rows(DENY_GET | CUSTOM),
]
