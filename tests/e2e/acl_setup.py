"""Servers with default-deny ACLs, for the tests of templated policies."""

from jwt_issuer import AS_ROOT, ROOT, start_with_acls

ACL = {"enabled": True, "default_policy": "deny", "down_policy": "deny",
       "tokens": {"initial_management": ROOT, "agent": ROOT}}


def create(node, kind, **fields):
    return node.put(f"/v1/acl/{kind}", fields, headers=AS_ROOT).json()


def create_method(node, issuer):
    create(node, "auth-method", Name="jobs", Type="jwt", MaxTokenTTL="720h",
           Config={"JWTValidationPubKeys": [issuer.public_pem()],
                   "JWTSupportedAlgs": ["EdDSA"], "BoundAudiences": ["shop"],
                   "ClaimMappings": {"sub": "job"}})
    return {"AuthMethod": "jobs", "BindType": "templated-policy",
            "BindName": "builtin/service", "BindVars": {"Name": "${value.job}"}}


def server(binary, home, datacenter, *flags, **acl):
    return start_with_acls(
        binary, "-server", "-bootstrap-expect=1", f"-datacenter={datacenter}",
        *flags, settings={"primary_datacenter": "dc1", "acl": ACL | acl},
        data_dir=home / datacenter)
