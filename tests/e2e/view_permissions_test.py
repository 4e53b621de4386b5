#!/usr/bin/env python3
"""A change of any record behind a token reaches a client agent's views."""

from acl_setup import ACL, AS_ROOT, create, server
from node import Node, main, test, until

TEMPLATE = "/v1/acl/templated-policy/name/app"
LINK = {"TemplateName": "app", "TemplateVariables": {"Name": "web"}}


@test("an update of a template ends access to a cached private key")
def template(binary, home):
    head = server(binary, home, "dc1")
    agent = Node(binary, "-node=worker", f"-retry-join={head.address}",
                 config={"acl": ACL}, data_dir=home / "agent").start()

    def grant(policy):
        head.put(TEMPLATE, {"Template": 'service "{{.Name}}" { policy = "'
                            + policy + '" }'}, headers=AS_ROOT)

    def until_status(status):
        until(f"status {status}", lambda: all(agent.http(
            "GET", f"/v1/agent/connect/ca/leaf/web?token={token['SecretID']}"
        ).status == status for token in tokens))

    grant("write")
    role = create(head, "role", Name="apps", TemplatedPolicies=[LINK])
    tokens = [create(head, "token", TemplatedPolicies=[LINK]),
              create(head, "token", Roles=[{"ID": role["ID"]}])]
    until_status(200)
    grant("read")
    until_status(403)


if __name__ == "__main__":
    main()
