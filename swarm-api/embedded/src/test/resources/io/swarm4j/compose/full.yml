# Every key that is read, in one file.
version: "3.13"
x-common: &common
  environment: &env
    A: "${A:-1}"
    B:
services:
  web:
    <<: *common
    image: registry:5000/team/app:1.2
    command: ["run", "--fast"]
    entrypoint: /entry point
    env_file: []
    labels: {a: b}
    ports:
      - "8080:80"
      - "127.0.0.1:9000-9001:90-91/udp"
      - target: 443
        published: 8443
        protocol: tcp
        mode: host
        name: tls
        host_ip: 10.0.0.1
    expose: ["3000", "4000-4002"]
    networks:
      front:
        aliases: [www]
        ipv4_address: 10.1.0.9
      back:
        ipv6_address: fd00::9
    volumes:
      - /host:/a:ro
      - data:/b:nocopy
      - type: bind
        source: /x
        target: /c
        read_only: true
        consistency: cached
        bind: {propagation: rshared}
      - type: volume
        source: data
        target: /d
        volume: {nocopy: true, subpath: part}
      - type: tmpfs
        target: /e
        tmpfs: {size: 64m, mode: 01777}
    tmpfs: ["/run:size=64m,mode=1777"]
    healthcheck:
      test: ["CMD", "curl", "-f", "http://localhost"]
      interval: 1m30s
      timeout: 10s
      retries: 3
      start_period: 40s
      start_interval: 5s
      disable: false
    secrets:
      - theirs
      - {source: mine, target: key, uid: "103", gid: "103", mode: 0440, x-on-change: signal}
    configs:
      - {source: conf, target: /etc/conf}
    deploy:
      mode: replicated
      replicas: 1
      endpoint_mode: vip
      labels: [c=d]
      placement:
        constraints: [node.role == manager]
        preferences: [{spread: node.labels.zone}]
        max_replicas_per_node: 2
      resources:
        limits: {cpus: "0.5", memory: 50M, pids: 100}
        reservations:
          cpus: "0.25"
          memory: 20M
          generic_resources:
            - discrete_resource_spec: {kind: gpu, value: 2}
      restart_policy: {condition: on-failure, delay: 5s, max_attempts: 3, window: 120s}
      update_config: &update
        parallelism: 2
        delay: 10s
        failure_action: pause
        monitor: 5s
        max_failure_ratio: 0.1
        order: start-first
        x-progress-deadline: 10m
        x-while-paused: hold
        x-hold: {before: [], canaries: 1, canary_share: 10%, promote_after: 5m, approval: true}
      rollback_config: *update
      x-on-disconnect: {policy: replace, after: 5m, on_return: original}
      x-swarm4j:
        near: [db by=node.labels.zone]
        apart: [nightly weight=10]
        topology: [node.labels.zone skew=1 replicas=3 weight=20]
        prefer: [node.labels.disk==ssd]
        priority: 10
    depends_on:
      db: {condition: service_healthy, x-stop-in-reverse: true}
    stop_grace_period: 20s
    stop_signal: SIGINT
    working_dir: /work
    user: "1000"
    group_add: [audio]
    hostname: "{{.Task.Name}}"
    memswap_limit: 80M
    mem_swappiness: 10
    read_only: true
    tty: true
    stdin_open: true
    init: true
    dns: [8.8.8.8]
    dns_search: example.com
    dns_opt: ["ndots:1"]
    extra_hosts: ["somehost:162.242.195.82"]
    cap_add: [NET_ADMIN]
    cap_drop: [ALL]
    privileged: false
    devices: ["/dev/a:/dev/b"]
    sysctls: {net.core.somaxconn: 1024}
    oom_score_adj: 100
    ulimits:
      nproc: 65535
      nofile: {soft: 20000, hard: 40000}
    logging:
      driver: json-file
      options: {max-size: "10m"}
  nightly:
    image: backup:1
    networks: [back]
    deploy:
      mode: replicated-job
      x-job:
        schedule: "30 2 * * *"
        time_zone: Europe/Berlin
        missed_runs: run-all
        concurrency: forbid
        on_request: false
        deadline: 1h
        parameters: {target: all}
        required: []
        keep_runs: 5
        concurrent_runs: 0
  db:
    image: postgres:16
    networks: [back]
networks:
  front:
    driver: overlay
    driver_opts: {encrypted: "true"}
    attachable: true
    internal: false
    enable_ipv6: false
    labels: {e: f}
    ipam:
      driver: default
      config:
        - subnet: 10.1.0.0/24
          gateway: 10.1.0.1
          ip_range: 10.1.0.128/25
          aux_addresses: {printer: 10.1.0.3}
  back: {external: true, name: shared}
volumes:
  data:
    driver: local
    driver_opts: {type: nfs}
    labels: {g: h}
  other: {external: true, name: theirs}
secrets:
  mine: {environment: A, labels: {i: j}, template_driver: golang}
  theirs: {external: true, name: exact}
configs:
  conf: {content: "a=${A}", labels: {k: l}, template_driver: golang}
