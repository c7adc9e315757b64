# Ways of writing the same that are found in the wild, all of which the docker CLI takes.
version: "3.13"

services:
  typed:
    image: example/typed
    environment:
      - NOT_SET_ANYWHERE
      - "COLON: 1"
      - EQUALS=a=b
      - EMPTY=
    cap_add: [net_admin]
    cap_drop: [ALL]
    stop_grace_period: 1m30s
    healthcheck:
      test: wget -q --spider localhost || exit 1
      interval: 0s
      retries: 3
    sysctls:
      - net.core.somaxconn=1024
    ulimits:
      memlock: {soft: -1, hard: -1}
      nofile: 65536
    volumes:
      - type: volume
        source: data
        target: /etc/app
        volume: {nocopy: true, subpath: conf}
      - data:/var/lib/app:rw
    networks:
      back:
        aliases: [store]
        driver_opts: {com.example.speed: 5}
    deploy:
      mode: "${MODE_NOT_SET}"
      endpoint_mode: ""
      resources:
        limits: {cpus: "0.50", memory: 1.5g}
      restart_policy: {condition: on-failure, delay: 0s, max_attempts: 0}
      update_config: {parallelism: 0, order: start-first, max_failure_ratio: 0}

  published:
    image: example/published
    command: sh -c 'echo "a b" && exec serve'
    extra_hosts:
      - "store.example.org:192.0.2.7"
      - "store.example.org:192.0.2.8"
      - "node:host-gateway"
    ports:
      - 8201
      - "8202:82/UDP"
      - "8210-8212:90-92"
      - {target: 84, published: 8204, mode: host}
    logging:
      driver: json-file
      options: {max-size: 10m, max-file: 3}

networks:
  back: {}
volumes:
  data: {}
