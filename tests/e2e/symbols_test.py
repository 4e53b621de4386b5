#!/usr/bin/env python3
"""The memory that an agent keeps after it has looked up its own symbols."""

from concurrent.futures import ThreadPoolExecutor

from node import Node, check, main, test

MIB = 1 << 20


@test("concurrent first lookups read the symbols once")
def first_lookups(binary):
    def growth(clients):
        node = Node(binary).start()
        before = node.rss()

        def look_up(_):
            return node.http("POST", "/debug/pprof/symbol", "0x1").status

        with ThreadPoolExecutor(clients) as pool:
            check(200 in list(pool.map(look_up, range(clients))), "no lookup")
        return (node.rss() - before) // MIB

    single, several = growth(1), growth(8)
    check(several < 1.5 * single + 8, f"{several} MiB, not {single} MiB")


if __name__ == "__main__":
    main()
