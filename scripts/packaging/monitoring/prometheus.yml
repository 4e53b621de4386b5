# Prometheus scrapes each agent. With ACLs enabled, it needs a token with
# agent:read: add "authorization: {credentials: TOKEN}".
scrape_configs:
  - job_name: praetor
    metrics_path: /v1/agent/metrics
    params: {format: [prometheus]}
    static_configs:
      - targets: ["127.0.0.1:8500"]
rule_files: [alerts.yml]
