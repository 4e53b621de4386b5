"""nginx, which consul-template configures, starts and reloads."""

import hashicorp
from builds import CONSUL_TEMPLATE, go_build
from datacenter import DISCOVERY_RULES
from probes import Probe, compare_instances, compare_version, get

URL = "http://127.0.0.1:8083"
RULES = [*DISCOVERY_RULES, 'key_prefix "nginx/" { policy = "read" }']
TEMPLATE = """
daemon off;
pid nginx.pid;
error_log stderr;
events {}
http {
  access_log off;
  {{- range split " " "client_body proxy fastcgi uwsgi scgi" }}
  {{ . }}_temp_path {{ . }};
  {{- end }}
  %s
  server {
    listen 127.0.0.1:8083;
    location / { proxy_pass http://web; }
    location /version { return 200 "{{ key "nginx/version" }}"; }
    location /upstreams {
      return 200 "{{ range service "web" }}{{ .Address }} {{ end }}";
    }
  }
}
"""
CONFIG = """
template { source = "nginx.ctmpl" destination = "nginx.conf" }
exec {
  command = ["%s", "-p", ".", "-c", "nginx.conf", "-e", "stderr"]
  reload_signal = "SIGHUP"
}
"""


def install(home):
    return [
        hashicorp.install("nginx", home) / "sbin/nginx",
        go_build(home, CONSUL_TEMPLATE, "build"),
    ]


def upstreams():
    return get(f"{URL}/upstreams").split()


def start(datacenter, token, nginx, consul_template):
    datacenter.run(
        datacenter.front,
        "nginx",
        [consul_template, "-config=config.hcl"],
        {
            "nginx.ctmpl": TEMPLATE % datacenter.settings("web.tpl", token),
            "config.hcl": datacenter.settings("config.hcl", token)
            + CONFIG % nginx,
        },
    )
    return [
        Probe(
            "nginx",
            compare_instances(datacenter.web, upstreams),
            lambda: get(URL),
        ),
        Probe("nginx-key", compare_version(datacenter, f"{URL}/version")),
    ]
