#!/usr/bin/env python3
"""Terraform stores its state in praetor and manages it with the provider."""

import json

from hashicorp import install
from node import contains, equal, HTTP_PORT, main, Node, run, test, until
from oidc_mock import Provider

TOKEN = "7c1d3e0a-1111-4222-8333-0123456789ab"
HEADERS = {"X-Consul-Token": TOKEN}
MODULE = """
terraform {
  backend "consul" { path = "terraform/state" }
}
variable "weight" { default = 10 }

resource "consul_key_prefix" "app" {
  path_prefix = "app/"
  subkeys     = { weight = var.weight }
}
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


def apply_and_destroy(binary, home, provider):
    prefix = install("terraform", home)
    node = Node(binary, config={"acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"initial_management": TOKEN, "agent": TOKEN}}}).start()
    until("the node in the catalog", lambda: "serfHealth" in node.http(
        "GET", "/v1/health/state/passing", headers=HEADERS).text)
    (home / "main.tf").write_text(MODULE)

    def terraform(*args):
        return run(prefix / "bin/terraform", f"-chdir={home}", *args,
                   seconds=300, HOME=str(home), CHECKPOINT_DISABLE="1",
                   AWS_EC2_METADATA_DISABLED="true", TF_INPUT="0",
                   CONSUL_HTTP_ADDR=f"{node.address}:{HTTP_PORT}",
                   CONSUL_HTTP_TOKEN=TOKEN).ok()

    def get(path):
        return node.get(f"/v1/{path}", headers=HEADERS)

    terraform("init", f"-plugin-dir={prefix / 'plugins'}")
    for weight in 10, 20:
        terraform("apply", "-auto-approve", f"-var=weight={weight}")
        contains(terraform("plan", f"-var=weight={weight}").out, "No changes")
        equal(get("config/service-splitter/web")["Splits"][0]["Weight"], weight)
    contains(json.dumps(get("kv/terraform/state?raw")), "consul_acl_token")
    provider.sign_in(node)
    terraform("destroy", "-auto-approve")
    equal(get("config/"), [])
    equal(get("kv/?keys"), ["terraform/state"])


if __name__ == "__main__":
    main()
