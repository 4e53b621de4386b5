#!/usr/bin/env python3
"""Terraform stores its state in praetor and manages it with the provider."""

import json

from guarded_mesh import ManagedNode
from hashicorp import install
from integration_page import DEFAULT_DENY, IntegrationPage
from node import contains, equal, HTTP_PORT, main, Node, run, test
from oidc_mock import Provider

MORE_RESOURCES = """
resource "consul_acl_token" "dns" {
  templated_policies { template_name = "builtin/dns" }
}
resource "consul_acl_auth_method" "corp" {
  name          = "corp"
  type          = "oidc"
  max_token_ttl = "${var.weight}m"
  config_json   = jsonencode(jsondecode(file("corp.json")))
}
resource "consul_acl_binding_rule" "operators" {
  auth_method = consul_acl_auth_method.corp.name
  selector    = "operators in list.groups"
  bind_type   = "service"
  bind_name   = "web"
}
resource "consul_acl_token" "app" {
  description = "weight ${var.weight}"
  templated_policies {
    template_name = "app"
    template_variables { name = "web" }
  }
}
resource "consul_prepared_query" "web" {
  name    = "web"
  service = "web"
  failover {
    targets { datacenter = "dc2" }
  }
}
resource "consul_peering_token" "west" { peer_name = "west" }
data "consul_peerings" "all" { depends_on = [consul_peering_token.west] }
resource "consul_config_entry" "defaults" {
  kind        = "proxy-defaults"
  name        = "global"
  config_json = jsonencode({
    Config = { protocol = "http" }, AccessLogs = {}, TransparentProxy = {}
    PrioritizeByLocality = { Mode = "failover" }
  })
}
resource "consul_config_entry" "intentions" {
  kind        = "service-intentions"
  name        = "db"
  config_json = jsonencode({ Sources = [for name in ["web", "api"] :
    { Name = name, Action = "allow", Precedence = 9, Type = "consul" }] })
}
resource "consul_config_entry_service_splitter" "web" {
  depends_on = [consul_config_entry.defaults]
  name       = "web"
  splits {
    service = "canary"
    weight  = var.weight
  }
  splits {
    service = "web"
    weight  = 100 - var.weight
  }
}
"""


@test("Terraform applies, changes and destroys resources without drift")
def lifecycle(binary, home):
    with Provider(home) as provider:
        (home / "corp.json").write_text(json.dumps(provider.method()["Config"]))
        apply_and_destroy(binary, home, provider)


def initialize(prefix, home, node, token=""):
    def terraform(*args):
        return run(prefix / "bin/terraform", f"-chdir={home}", *args,
                   seconds=300, HOME=str(home), CHECKPOINT_DISABLE="1",
                   AWS_EC2_METADATA_DISABLED="true", TF_INPUT="0",
                   CONSUL_HTTP_ADDR=f"{node.address}:{HTTP_PORT}",
                   CONSUL_HTTP_TOKEN=token).ok()

    terraform("init", f"-plugin-dir={prefix / 'plugins'}")
    return terraform


def apply_and_destroy(binary, home, provider):
    prefix = install("terraform", home)
    node = ManagedNode(binary, config=DEFAULT_DENY).start()
    page = IntegrationPage("terraform.md", node)
    (home / "main.tf").write_text(page.file("main.tf"))
    node.put("/v1/acl/templated-policy/name/app",
             {"Template": 'key "{{.Name}}" { policy = "read" }'})

    def get(path):
        return node.get(f"/v1/{path}")

    terraform = initialize(prefix, home, node, page.token)
    terraform("apply", "-auto-approve")
    equal(get("kv/app/weight?raw"), 10)
    policy = get("acl/policy/name/terraform")
    policy["Rules"] += page.file("more-rules.hcl")
    node.put(f"/v1/acl/policy/{policy['ID']}", policy)
    (home / "more.tf").write_text(MORE_RESOURCES)
    for weight in 10, 20:
        terraform("apply", "-auto-approve", f"-var=weight={weight}")
        contains(terraform("plan", f"-var=weight={weight}").out, "No changes")
        equal(get("config/service-splitter/web")["Splits"][0]["Weight"], weight)
    contains(json.dumps(get("kv/terraform/state?raw")), "consul_acl_token")
    provider.sign_in(node)
    terraform("destroy", "-auto-approve")
    equal(get("config/"), [])
    equal(get("kv/?keys"), ["terraform/state"])


EXTERNAL_SERVICE = """
resource "consul_node" "nas" {
  name    = "nas"
  address = "ADDRESS"
  meta    = { external-node = "true" }
}
resource "consul_service" "files" {
  name = "files"
  node = consul_node.nas.name
  check {
    check_id = "files"
    name     = "Files"
    http     = "http://ADDRESS:8500/v1/status/leader"
    interval = "1s"
    timeout  = "5s"

    deregister_critical_service_after = "0s"
  }
}
"""


@test("an agent runs the check of a consul_service")
def external_service(binary, home):
    prefix = install("terraform", home)
    node = Node(binary, "-dev",
                config={"external_checks": {"enabled": True}}).start()
    (home / "main.tf").write_text(
        EXTERNAL_SERVICE.replace("ADDRESS", node.address))
    terraform = initialize(prefix, home, node)
    terraform("apply", "-auto-approve")
    node.until_check("files", "passing")
    contains(terraform("plan").out, "No changes")
    terraform("destroy", "-auto-approve")
    equal(node.get("/v1/operator/external-checks")["Total"], 0)


if __name__ == "__main__":
    main()
