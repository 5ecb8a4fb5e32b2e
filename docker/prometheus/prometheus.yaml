# For docker/compose.yaml. `npm run derive` writes this file from the services in packages/contracts.
global:
  scrape_interval: 15s

rule_files: [alerts.yaml]

scrape_configs:
  - job_name: ordermill
    static_configs:
      - targets:
          - order:8000
          - payment:8000
          - voucher:8000
          - event-store:8000
          - webhook:8000
          - operations:8000
          - gateway:8000
