"""One module for each program. `install(home)` returns a list of paths, and
`start(datacenter, token, *paths)` starts the program and returns its probes.
It needs each of its `RULES`."""
