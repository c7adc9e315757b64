x-peer: &peer
  image: ${BASE}
  command: [python3, /peer.py]
  volumes: ["./peer.py:/peer.py:ro"]
  expose: [7000, 7003]
  stop_signal: SIGKILL
services:
  echo:
    <<: *peer
    ports: ["7000"]
    networks: [default, closed]
    restart: "no"
  client:
    <<: *peer
    ports: ["7003"]
    extra_hosts: ["host.docker.internal:192.0.2.254"]
  checked:
    <<: *peer
    ports: ["7000"]
    healthcheck:
      test: [CMD-SHELL, "test ! -e /sick"]
      interval: 1s
      timeout: 30s
      retries: 10000
      start_period: 1s
  jammed:
    <<: *peer
    ports: ["7000"]
    networks: [apart]
    cap_add: [NET_ADMIN]
  app:
    image: paths/app
    x-program: {main: "io.swarm4j.junit.FaultPathsTest$$App", jvm_options: [-Xmx32m, "-XX:TieredStopAtLevel=1"]}
    ports: ["7000"]
    expose: [7003]
networks:
  closed: {internal: true}
  apart: {}
