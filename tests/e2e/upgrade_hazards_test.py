#!/usr/bin/env python3
"""`validate` finds the hazards of an upgrade before any agent is upgraded."""

import json

from node import equal, main, run, test


@test("validate warns if a tls block disables the top-level verify_incoming")
def overridden_verification(binary, home):
    for setting, block, warns in (("verify_incoming", "https", True),
                                  ("verify_incoming_rpc", "internal_rpc", True),
                                  ("verify_incoming_rpc", "https", False)):
        (home / "agent.json").write_text(json.dumps({
            "data_dir": str(home), "bind_addr": "127.0.0.1", setting: True,
            "tls": {block: {"verify_incoming": False}}}))
        printed = run(binary, "validate", home / "agent.json").ok().err
        equal(f"tls.{block}.verify_incoming = false" in printed, warns, printed)


if __name__ == "__main__":
    main()
