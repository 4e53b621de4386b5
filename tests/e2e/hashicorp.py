"""Installs Nomad, Vault, Terraform and other programs from conda-forge.

A test that starts one of them must disable its update check and, for Nomad,
cloud fingerprinting."""

from builds import fetch, folder, need

PACKAGES = {
    "cni": ["cni-plugins=1.3.0"],
    "geckodriver": ["geckodriver=0.37.1", "firefox=157.0"],
    "nginx": ["nginx=1.31.1"],
    "nomad": ["nomad=1.11.3"],
    "postgres": ["postgresql=18.6"],
    "prometheus": ["prometheus=2.34.0"],
    "traefik": ["traefik=3.7.1"],
    "vault": ["vault=2.0.1"],
    "terraform": ["terraform=1.15.5", "terraform-provider-consul=2.23.0"],
    "weed": ["seaweedfs=4.18"],
    "docker-compose": ["docker-compose=5.5.1"],
}


def install(program, home):
    """Returns a directory with bin/PROGRAM, and Terraform's plugins/."""
    packages = PACKAGES[program]
    prefix = folder(program, home) / "_".join(packages).replace("=", "-")
    path = "lib/cni/bridge" if program == "cni" else f"bin/{program}"
    if not (prefix / path).exists():
        need("micromamba")
        fetch(program, "micromamba", "create", "-q", "-y", "-p", prefix,
              "--override-channels", "-c", "conda-forge", *packages)
    return prefix
