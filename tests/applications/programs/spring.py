"""The application in spring/: Spring Cloud Consul and Spring Boot Admin."""

import json
import pathlib
import shutil
from urllib.parse import urlsplit

from builds import fetch, folder, is_built, need, set_built, succeed
from datacenter import DISCOVERY_RULES
from probes import (
    Probe,
    Symptom,
    compare_instances,
    compare_version,
    get,
    resolve,
)

SOURCES = pathlib.Path(__file__).parent.parent / "spring"
URL = "http://127.0.0.1:8080"
RULES = [
    *DISCOVERY_RULES,
    'service "shop" { policy = "write" }',
    'key_prefix "config/" { policy = "read" }',
]
SMALL_JVM = [
    "-XX:TieredStopAtLevel=1",
    "-XX:+UseSerialGC",
    "-XX:-UsePerfData",
    "-Xmx512m",
]


def install(home):
    need("java", "javac", "mvn")
    pom, source = SOURCES / "pom.xml", SOURCES / "Shop.java"
    build = folder("spring", home)
    if not is_built(build, pom, source):
        shutil.rmtree(build / "lib", ignore_errors=True)
        shutil.copy(pom, build)
        fetch(
            "Spring",
            "mvn",
            "-q",
            "-B",
            "dependency:copy-dependencies",
            "-DincludeScope=runtime",
            "-DoutputDirectory=lib",
            cwd=build,
        )
        succeed(
            "javac",
            "-proc:none",
            "-cp",
            "lib/*",
            "-d",
            "classes",
            source,
            cwd=build,
        )
        set_built(build, pom, source)
    return [build]


def upstreams():
    return json.loads(get(f"{URL}/shop/upstreams"))


def monitored_instances():
    instances = get(f"{URL}/instances?name=web", Accept="application/json")
    return [
        urlsplit(instance["registration"]["serviceUrl"]).hostname
        for instance in json.loads(instances)
    ]


def own_registration():
    """The application always serves, but its health check asks the agent."""
    return set() if resolve("shop.service.consul") else {Symptom.MISSING}


def start(datacenter, token, build):
    front, web = datacenter.front, datacenter.web
    properties = datacenter.settings("application.properties", token)
    datacenter.run(
        front,
        "spring",
        [
            "java",
            *SMALL_JVM,
            f"-Djava.io.tmpdir={datacenter.home}/spring",
            "-cp",
            f"{build}/classes:{build}/lib/*",
            "shop.Shop",
        ],
        {"application.properties": properties},
    )
    return [
        Probe(
            "spring-discovery",
            compare_instances(web, upstreams),
            lambda: get(f"{URL}/shop/call"),
            follows_checks=False,
        ),
        Probe(
            "spring-config", compare_version(datacenter, f"{URL}/shop/version")
        ),
        Probe("spring-health", own_registration),
        Probe(
            "spring-admin",
            compare_instances(web, monitored_instances, is_monitor=True),
        ),
    ]
