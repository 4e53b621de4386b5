"""Installs Nomad, Vault and Terraform from conda-forge for extended tests.

A test that starts one of them must disable its update check and, for Nomad,
cloud fingerprinting."""

from builds import fetch, folder, need

PACKAGES = {
    "nomad": ["nomad=1.11.3"],
    "vault": ["vault=2.0.1"],
    "terraform": ["terraform=1.15.5", "terraform-provider-consul=2.23.0"],
}


def install(program, home):
    """Returns a directory with bin/PROGRAM, and Terraform's plugins/."""
    packages = PACKAGES[program]
    prefix = folder(program, home) / "_".join(packages).replace("=", "-")
    if not (prefix / "bin" / program).exists():
        need("micromamba")
        fetch(program, "micromamba", "create", "-q", "-y", "-p", prefix,
              "--override-channels", "-c", "conda-forge", *packages)
    return prefix
