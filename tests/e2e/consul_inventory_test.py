#!/usr/bin/env python3
"""Every name of current Consul is known, or unsupported for a stated reason."""

from consul_inventory import PAGE, PROBES, Unexplained, render
from node import check, equal, main, test


def add_test(title, probe):
    @test(f"Consul's {title.lower()} are accepted or explained, as documented")
    def compare(binary):
        verdicts = dict(probe(binary))
        equal({name: verdict for name, verdict in verdicts.items()
               if isinstance(verdict, Unexplained)}, {}, "unexplained names")
        check(render(title, verdicts) in PAGE.read_text(),
              f"{PAGE} is outdated; run tests/e2e/consul_inventory.py {binary}")


for entry in PROBES.items():
    add_test(*entry)

if __name__ == "__main__":
    main()
