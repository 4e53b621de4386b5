"""What a new user does: the manual's deploy, and mistakes with tokens."""

import re
import time

from node import until
from recipes import drain_seconds

REMEDY_SECONDS = 60
# A busy machine needs this long to start a JVM or a database.
LAUNCH_SECONDS = 120
# Longer than Traefik's polling interval and the check's.
DOWN_SECONDS = 16


def permission_findings(datacenter):
    findings = datacenter.admin("GET", "agent/doctor").ok().json()
    return [item["What"] for item in findings if item["Check"] == "permissions"]


def deploy_by_the_guide(datacenter, sampler, report):
    web = datacenter.web
    position = sampler.position()
    for address in sorted(web.registered):
        host = web.processes[address].host
        service = f"-service=web-{address}"
        host.as_owner("maint", "-enable", service).ok()
        time.sleep(drain_seconds())
        web.kill(address)
        time.sleep(DOWN_SECONDS)
        web.restart(address)
        host.as_owner("maint", "-disable", service).ok()
        until("all instances pass", web.is_published, LAUNCH_SECONDS, 0.2)
        time.sleep(drain_seconds())
    for probe, samples in sampler.samples_since(position).items():
        if probe.request:
            failed = sum(sample.has_failed_request for sample in samples)
            report.add_verdict(
                "FAILED" if failed else "ok",
                f"the guide's deploy: {probe.name} fails {failed} requests",
            )
    found = permission_findings(datacenter)
    report.add_verdict(
        "FAILED" if found else "ok", f"no recipe lacks a permission {found}"
    )


class Mistake:
    """A program without one of its rules or, for None, without a token."""

    def __init__(self, datacenter, name, program, rule):
        self.datacenter, self.name = datacenter, name
        self.title = f"{name} without {rule or 'a token'}"
        self.resource = re.match("[a-z]+", rule)[0] if rule else "[a-z]+"
        others = [other for other in program.RULES if other != rule]
        self.token = datacenter.create_token(name, others) if rule else ""
        self.client = "the anonymous token"
        if rule:
            self.client = datacenter.servers[0].get(
                f"/v1/acl/token/self?token={self.token}"
            )["AccessorID"]

    def remedy(self, findings):
        for text in findings:
            if self.client in text and re.search(
                rf'{self.resource}(_prefix)? "', text
            ):
                return f"doctor: {text}"
        for log in self.datacenter.home.glob(f"{self.name}*.log"):
            if error := re.search(
                rf"lacks permission \W+{self.resource}:\w+",
                log.read_text(errors="replace"),
            ):
                return f"its log: {error[0]}"
        return None


def expect_remedies(datacenter, mistakes, report):
    start, pending = time.monotonic(), list(mistakes)
    while (
        pending and time.monotonic() < start + LAUNCH_SECONDS + REMEDY_SECONDS
    ):
        time.sleep(2)
        findings = permission_findings(datacenter)
        for mistake in pending.copy():
            if remedy := mistake.remedy(findings):
                pending.remove(mistake)
                seconds = time.monotonic() - start
                report.add_verdict(
                    "ok", f"{mistake.title}: after {seconds:.0f} s, {remedy}"
                )
    for mistake in pending:
        report.add_verdict(
            "FAILED", f"{mistake.title}: no remedy in its log or in {findings}"
        )
