x-base: &base
  image: ${BASE}
  stop_signal: SIGKILL
services:
  setup:
    <<: *base
    command: [sh, -c, "touch /tmp/done; until nc db 5432 < /dev/null; do sleep 0.1; done"]
    healthcheck: {test: test -f /tmp/done, interval: 200ms}
  db: # Like PostgreSQL's image, this passes its check before it listens.
    <<: *base
    command: [sh, -c, "sleep 1.5; exec httpd -f -p 5432"]
    healthcheck: {test: "true", interval: 1m}
    depends_on:
      setup: {condition: service_healthy}
  migration:
    <<: *base
    command: [sh, -c, "nc db 5432 < /dev/null"]
    depends_on:
      db: {condition: service_healthy}
  tool:
    build:
      dockerfile_inline: |
        FROM ${BASE}
        ENTRYPOINT ["false"]
    entrypoint: ""
    command: [/start]
    stop_signal: SIGKILL
    configs: [start]
    tmpfs: /scratch:exec,size=1m
    environment: {BIND: '{{ GetInterfaceIP "eth0" }}'}
    volumes: ["shared:/shared"]
    deploy: {replicas: 2}
  sidecar:
    <<: *base
    command: [sleep, "1000"]
    network_mode: service:db
configs:
  start: {content: "#!/bin/sh\nexec sleep 1000"}
volumes:
  shared:
