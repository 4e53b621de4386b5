#!/usr/bin/env python3
"""Every name of current Consul is known, or unsupported for a stated reason."""

from consul_inventory import (PAGE, PROBES, Unexplained, probe_responses,
                              probe_routes, render)
from consul_responses import records_of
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


@test("the response inventory has a request for every supported route")
def every_route(binary):
    routes = dict(probe_routes(binary))
    requests = [" ".join(record.split()[:2])
                for record in records_of("responses")]
    covered = {max(filter(request.startswith, routes), key=len, default="")
               for request in requests}
    equal({route for route in routes if not routes[route]} - covered, set())


@test("responses through a client agent have no further differences")
def through_client(binary):
    equal({name: verdict for name, verdict in probe_responses(binary, True)
           if isinstance(verdict, Unexplained)}, {})


if __name__ == "__main__":
    main()
