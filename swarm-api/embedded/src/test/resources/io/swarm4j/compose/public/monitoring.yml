# Metrics of all nodes, with dashboards
version: "3.8"

x-logging: &logging
  driver: json-file
  options:
    max-size: "10m"
    max-file: "3"

services:
  prometheus:
    image: prom/prometheus:v2.53.0
    container_name: prometheus
    user: root
    restart: unless-stopped
    command:
      - "--config.file=/etc/prometheus/prometheus.yml"
      - "--storage.tsdb.retention.time=${RETENTION:-15d}"
      - "--web.enable-lifecycle"
    configs:
      - source: prometheus
        target: /etc/prometheus/prometheus.yml
        mode: 0444
    volumes:
      - metrics:/prometheus
    ports:
      - 9090:9090
    networks: [monitor]
    logging: *logging
    deploy:
      placement:
        constraints: [node.role == manager]
      resources:
        limits: { memory: 2g }
        reservations: { memory: 512M }

  grafana:
    image: grafana/grafana:${GRAFANA_TAG:-11.1.0}
    restart: unless-stopped
    depends_on:
      - prometheus
    environment:
      - GF_SECURITY_ADMIN_PASSWORD__FILE=/run/secrets/grafana_password
      - GF_USERS_ALLOW_SIGN_UP=false
    secrets: [grafana_password]
    volumes:
      - dashboards:/var/lib/grafana
    ports:
      - target: 3000
        published: 3000
        protocol: tcp
        mode: host
    networks: [monitor]
    logging: *logging

  node-exporter:
    image: prom/node-exporter:latest
    hostname: "{{.Node.Hostname}}"
    pid: host
    volumes:
      - /proc:/host/proc:ro
      - /sys:/host/sys:ro
      - /:/rootfs:ro,rslave
    command: --path.procfs=/host/proc --collector.filesystem.mount-points-exclude="^/(sys|proc)($$|/)"
    networks: [monitor]
    deploy:
      mode: global

networks:
  monitor:
    driver: overlay
    attachable: true

volumes:
  metrics: {}
  dashboards:

configs:
  prometheus:
    file: ./files/prometheus.yml

secrets:
  grafana_password:
    external: true
