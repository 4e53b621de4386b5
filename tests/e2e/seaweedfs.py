"""A real S3 server in a private network namespace, without telemetry."""

import contextlib
import json
import subprocess

from builds import need
from hashicorp import install
from isolation import isolate_network
from node import run, until

ENDPOINT = "http://127.0.0.1:8333"
KEY_ID, SECRET = "test-id", "test/secret+1"


def s3_request(method, path):
    """Uses curl's signature, which also expands ranges such as [1-9]."""
    return run("curl", "-sSf", "--noproxy", "*", "-X", method,
               "--aws-sigv4", "aws:amz:us-east-1:s3",
               "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD",
               "-u", f"{KEY_ID}:{SECRET}", ENDPOINT + path, seconds=120)


@contextlib.contextmanager
def s3_server(home):
    """Runs the server with the empty bucket `backups`."""
    need("curl")
    program = install("weed", home) / "bin/weed"
    isolate_network()
    data = home / "seaweedfs"
    data.mkdir()
    (data / "s3.json").write_text(json.dumps({"identities": [{
        "name": "test", "actions": ["Admin", "Read", "Write", "List"],
        "credentials": [{"accessKey": KEY_ID, "secretKey": SECRET}]}]}))
    with open(data / "log", "wb") as log:
        process = subprocess.Popen(
            [program, "-logtostderr", "server", "-master.telemetry=false",
             "-ip=127.0.0.1", "-ip.bind=127.0.0.1", f"-dir={data}",
             "-master.volumeSizeLimitMB=64", "-volume.max=32",
             "-s3", "-s3.config=s3.json"], cwd=data, stdout=log, stderr=log,
            env={"HOME": str(data), "AWS_EC2_METADATA_DISABLED": "true"})
    try:
        until("a bucket", lambda: s3_request("PUT", "/backups").code == 0,
              120, 0.5)
        yield
    finally:
        process.kill()
        process.wait()
