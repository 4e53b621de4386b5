#!/usr/bin/env python3
"""Scheduled backups in a bucket of SeaweedFS. The instance metadata service is
disabled, or replaced by a mock on loopback."""

import http.server
import json
import os
import re
import threading

from enrolled import Host
from node import check, contains, equal, main, run, test, until
from seaweedfs import ENDPOINT, KEY_ID, SECRET, s3_request, s3_server

URL = f"s3://backups/dc 1+a?endpoint={ENDPOINT}"
KEYS = {"AWS_ACCESS_KEY_ID": KEY_ID, "AWS_SECRET_ACCESS_KEY": SECRET}


class Metadata(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        role = json.dumps({"AccessKeyId": KEY_ID, "SecretAccessKey": SECRET})
        self.send_response(200)
        self.end_headers()
        self.wfile.write(role.encode() if self.path.endswith("/role")
                         else b"role")

    def do_PUT(self):
        self.do_GET()

    def log_message(self, *_):
        pass


def start(host):
    host.environment = KEYS
    return host.start()


def check_credentials(binary, home):
    def list_with(**variables):
        return run(binary, "snapshot", "list", URL, **variables)

    (home / "profile").write_text(f"[default]\naws_access_key_id={KEY_ID}\n"
                                  f"aws_secret_access_key={SECRET}\n",
                                  "utf-8-sig")
    list_with(AWS_SHARED_CREDENTIALS_FILE=str(home / "profile")).ok()
    mock = http.server.HTTPServer(("127.0.0.1", 0), Metadata)
    threading.Thread(target=mock.serve_forever, daemon=True).start()
    address = f"http://127.0.0.1:{mock.server_port}"
    list_with(AWS_CONTAINER_CREDENTIALS_FULL_URI=f"{address}/role").ok()
    list_with(AWS_EC2_METADATA_SERVICE_ENDPOINT=address,
              AWS_EC2_METADATA_DISABLED="false").ok()
    mock.shutdown()
    contains(list_with().err, "failed to find credentials")
    contains(list_with(**KEYS | {"AWS_SECRET_ACCESS_KEY": "wrong"}).err,
             "SignatureDoesNotMatch")


def check_paging(binary):
    s3_request("PUT", "/backups/many/consul-[1-1005].snap").ok()
    listed = run(binary, "snapshot", "list", "-format=json",
                 "s3://backups/many", AWS_ENDPOINT_URL=ENDPOINT, **KEYS).ok()
    equal(len(json.loads(listed.out)["Backups"]), 1005)


def check_recovery(binary, home):
    key = home / "key"
    key.write_text(run(binary, "keygen").ok().out)
    settings = {"path": URL, "retain": 1, "encryption_key_file": str(key)}
    first = start(Host(binary, "s1", snapshot=settings))
    second = first.add("s2", "server")
    until("doctor misses the credentials of s2", lambda: "backup-access"
          in first.as_owner("doctor").out, 60, 0.5)
    second.stop()
    start(second).until_voters(2)
    for number in range(20):  # more than one part of an upload
        value = os.urandom(500_000)
        first.admin("PUT", f"/v1/kv/{number}", value).ok()
    first.as_owner("cluster", "rotate-gossip-key").ok()
    until("only the large backup", lambda: [
        found["Size"] > 10**7 for found in first.backups()] == [True], 90, 0.5)
    backup, = first.backups()
    equal(backup["Servers"], ["s1", "s2"])
    first.kill()
    second.kill()
    run(binary, "snapshot", "inspect", f"-encryption-key-file={key}",
        backup["Location"], **KEYS).ok()
    new = start(Host(binary, "s3", snapshot=settings))
    until("a backup of the empty cluster", lambda: new.admin(
        "GET", "/v1/snapshot/backups").text.count("consul-"))
    new.as_owner("snapshot", "restore", backup["Name"]).ok()
    check(new.admin("GET", "/v1/kv/19?raw").body == value, "the value")
    others = re.search(r"-writer=\w+", new.as_owner("doctor").out)[0]
    run(binary, "snapshot", "delete", others, "-yes", URL, **KEYS).ok()
    names = [found["Name"] for found in new.backups()]
    check(names and backup["Name"] not in names, f"{names}")


@test("a lost cluster is restored from an encrypted backup in a bucket")
def bucket(binary, home):
    for name in [name for name in os.environ if name.startswith("AWS_")]:
        del os.environ[name]
    os.environ.update(AWS_EC2_METADATA_DISABLED="true",
                      AWS_SHARED_CREDENTIALS_FILE=str(home / "none"))
    with s3_server(home):
        check_credentials(binary, home)
        check_paging(binary)
        check_recovery(binary, home)


if __name__ == "__main__":
    main()
