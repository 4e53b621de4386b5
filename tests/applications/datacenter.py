"""A cluster from `praetor cluster init`, and what its operator does."""

import base64
import contextlib
import itertools
import json

import recipes
from hosts import CLIENTS, SERVERS, START_SECONDS, Agent, Process
from node import kill_all, until
from web import Web

VERSION_KEYS = ["config/shop/version", "nginx/version"]
DISCOVERY_RULES = [
    'service_prefix "" { policy = "read" }',
    'node_prefix "" { policy = "read" }',
]


class Datacenter(contextlib.ExitStack):
    def __init__(self, networks, home):
        super().__init__()
        self.networks, self.home = networks, home
        self.databases = {}  # Patroni's processes, by address
        self.version = 0  # the value of VERSION_KEYS
        self.uses_recommended_settings = False
        self.unused_versions = itertools.count(1)
        self.callback(kill_all)

    def start(self, binary):
        self.home.mkdir()
        self.init_server(binary)
        self.join_servers()
        self.clients = [self.join(name, "client") for name in CLIENTS]
        self.front, *self.app_hosts = self.clients
        self.servers[0].until_voters(len(SERVERS))
        self.raise_version()
        self.web = Web(self)

    def start_agent(self, binary, name, token=""):
        agent = Agent(binary, name, self.networks[name], self.home, token)
        return agent.start(START_SECONDS)

    def init_server(self, binary):
        self.servers = [self.start_agent(binary, SERVERS[0])]
        self.servers[0].until_writable(self.servers[0])

    def join(self, name, role):
        first = self.servers[0]
        token = first.new_token(role)["Token"]
        return self.start_agent(first.binary, name, token)

    def join_servers(self):
        self.servers += [self.join(name, "server") for name in SERVERS[1:]]
        self.until_redundant()

    def admin(self, method, path, body=None):
        return self.servers[0].admin(method, f"/v1/{path}", body)

    def leader(self):
        address = until(
            "a leader", lambda: self.servers[0].get("/v1/status/leader")
        )
        return next(
            server
            for server in self.servers
            if address.startswith(f"{server.address}:")
        )

    def until_redundant(self):
        def is_redundant():
            response = self.admin("GET", "operator/autopilot/health")
            return (
                response.status == 200
                and response.json()["FailureTolerance"] > 0
            )

        until("the cluster tolerates a failure", is_redundant, START_SECONDS, 1)

    def create_token(self, name, rules):
        policy = {"Name": name, "Rules": "\n".join(rules)}
        self.admin("PUT", "acl/policy", policy).ok()
        token = self.admin("PUT", "acl/token", {"Policies": [{"Name": name}]})
        return token.ok().json()["SecretID"]

    def recipe_token(self, name, rules):
        """A release without the manual's templates gets the rules instead."""
        server = self.servers[0]
        if not rules:
            return ""
        if not recipes.has_recipes(server.binary):
            return self.create_token(name, rules)
        output = server.as_owner(*recipes.token_command(name), "-format=json")
        return json.loads(output.ok().out)["SecretID"]

    def settings(self, file, token):
        text = recipes.settings(file).replace("SECRET", token)
        if not self.uses_recommended_settings:
            text = text.partition("# Recommended")[0]
        return text.replace("ADDRESS", self.front.address)

    def raise_version(self):
        version = next(self.unused_versions)
        value = base64.b64encode(str(version).encode()).decode()
        writes = [
            {"KV": {"Verb": "set", "Key": key, "Value": value}}
            for key in VERSION_KEYS
        ]
        self.admin("PUT", "txn", writes).ok()
        self.version = version

    def run(self, host, name, command, files, **environment):
        """Starts a program in a new directory that contains `files`."""
        directory = self.home / name
        directory.mkdir()
        for path, text in files.items():
            (directory / path).parent.mkdir(exist_ok=True)
            (directory / path).write_text(text)
        return self.enter_context(
            Process(host, directory, command, environment)
        )
