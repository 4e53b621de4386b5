"""One module for each program. `install(home)` returns a list of paths, and
`start(datacenter, *paths)` starts the program and returns its probes."""
