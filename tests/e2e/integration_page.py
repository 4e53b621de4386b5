"""Takes the configuration and the ACL policy of a third-party program from its
page of the manual, so that the tests run what users copy."""

import contextlib
import pathlib
import re
import shlex

from jwt_issuer import ROOT
from markdown_page import Page
from node import until

DOCS = pathlib.Path(__file__).resolve().parents[2] / "docs"
DEFAULT_DENY = {"acl": {
    "enabled": True, "default_policy": "deny",
    "tokens": {"initial_management": ROOT, "agent": ROOT, "dns": ROOT}}}


class IntegrationPage:
    """Creates the page's policy and token on a ManagedNode. A secondary
    datacenter uses the policy of the primary."""

    def __init__(self, name, node):
        self.blocks, self.node = Page(DOCS / name).blocks, node
        self.token = ""
        until("the node in the catalog", lambda: "serfHealth" in node.http(
            "GET", "/v1/health/state/passing").text)
        create_policy = self.command("praetor acl policy create")
        rules = create_policy[-1].removeprefix("-rules=@")
        (node.home / rules).write_text(self.file(rules))
        agent = node.get("/v1/agent/self")["Config"]
        if agent["Datacenter"] == agent["PrimaryDatacenter"]:
            with contextlib.chdir(node.home):
                node.cli(*create_policy, f"-token={ROOT}").ok()
        created = node.cli(*self.command("praetor acl token create"),
                           f"-token={ROOT}").ok()
        self.token = re.search(r"SecretID: +(\S+)", created.out)[1]

    def adapt(self, text):
        return re.sub(r"127\.0\.0\.1|\w+\.example\.com", self.node.address,
                      text).replace("SECRET_ID", self.token)

    def file(self, name):
        (lines,) = (block.lines for block in self.blocks
                    if block.directives.get("file") == name)
        return self.adapt("\n".join(lines) + "\n")

    def command(self, prefix):
        """The arguments of the only command that begins with `prefix`."""
        (line,) = (line for block in self.blocks for line in block.lines
                   if line.startswith(prefix))
        return shlex.split(self.adapt(line))[1:]
