# SameAsComposeTest starts this project with Docker Compose and with Swarm4J. The label "role" names a service in
# the comparison. Each service depends on the one before it, so that the order of the starts is determined.
version: "3.9"
name: same
include: [part/compose.yml]

x-idle: &idle
  image: localhost/same-base
  command: [sleep, "1000"]
  stop_signal: SIGKILL

services:
  db:
    <<: *idle
    labels: {role: db, owner: "${OWNER}"}
    depends_on:
      seed: {condition: service_completed_successfully}
    command: httpd -f -p 8080
    container_name: same-database
    hostname: primary
    domainname: same.test
    restart: unless-stopped
    pull_policy: never
    platform: linux/${ARCH}
    ports: [{name: web, target: 8080, published: 0, host_ip: 127.0.0.1, protocol: tcp, mode: ingress, app_protocol: http}]
    expose: ["9090"]
    healthcheck: {test: test -e /tmp/hooked, interval: 1s, timeout: 30s, retries: 60}
    post_start:
      - command: sh -c 'echo "$$(id -u) $$PWD $$STEP" > /tmp/hooked'
        user: "7"
        working_dir: /part
        environment: [STEP=first]
      - command: [sh, -c, "echo second > /data/hooked"]
    tmpfs: ["/tmp:exec,uid=7,size=16m,mode=1777"]
    volumes: ["data:/data", "./part:/part:ro"]
    ipc: shareable
    mac_address: 02:42:ac:11:00:77
    networks:
      back: {ipv4_address: 192.168.78.9, aliases: [store]}

  limited:
    extends: {file: part/base.yml, service: base}
    labels: {role: limited}
    depends_on:
      db: {condition: service_healthy, restart: true}
      absent: {condition: service_started, required: false}
    entrypoint: [sleep]
    command: ["1000"]
    environment: {FROM_FILE: overridden, EMPTY: "", OWNER: null}
    env_file: [part/app.env, {path: missing.env, required: false}]
    user: "1000:1000"
    group_add: ["44"]
    working_dir: /bin
    read_only: true
    tty: true
    stdin_open: true
    init: true
    stop_grace_period: 3s
    restart: on-failure:3
    cpus: 0.5
    cpu_shares: 512
    cpuset: "0"
    mem_limit: 128m
    mem_reservation: 32m
    memswap_limit: 256m
    mem_swappiness: 10
    pids_limit: 100
    shm_size: 32m
    oom_score_adj: 100
    ulimits: {nofile: {soft: 512, hard: 1024}, core: 0}
    sysctls: {net.core.somaxconn: 777, kernel.msgmax: 9000}
    cap_add: [NET_ADMIN]
    cap_drop: [CHOWN]
    security_opt: ["no-new-privileges:true", "seccomp=part/seccomp.json"]
    cgroup: private
    runtime: runc
    devices: ["/dev/null:/dev/sink"]
    dns: [127.0.0.9]
    dns_search: [same.test]
    dns_opt: ["timeout:1"]
    extra_hosts: ["fixed.test:192.168.78.99"]
    logging: {driver: json-file, options: {max-size: 1m}}
    secrets: [token]
    volumes:
      - {type: tmpfs, target: /scratch, tmpfs: {size: 8m}}
      - {type: volume, source: outer, target: /outer, read_only: true, consistency: cached}
      - {type: volume, source: data, target: /seeded, volume: {nocopy: true, subpath: below}}
      - {type: bind, source: part, target: /labelled, bind: {selinux: z, create_host_path: true}}
      - {type: bind, source: part, target: /part, bind: {propagation: rprivate}}
      - bound:/bound
    credential_spec: {file: absent.json}
    attach: false
    develop: {watch: [{path: part, action: sync, target: /part}]}

  sidecar:
    <<: *idle
    labels: {role: sidecar}
    depends_on: [limited]
    network_mode: service:db
    pid: service:db
    ipc: service:db
    volumes_from: [db]
    privileged: true
    cpu_quota: 25000
    cpu_period: 50000
    deploy: {replicas: 1}

  pair:
    <<: *idle
    labels: {role: pair}
    depends_on: [sidecar]
    scale: 2
    networks: [back]
    deploy:
      endpoint_mode: dnsrr
      labels: [team=shop]
      placement: {constraints: [node.labels.disk == ssd], max_replicas_per_node: 1}
      resources:
        limits: {cpus: "0.25", memory: 64m, pids: 50}
        reservations: {cpus: "4096", memory: 16m, generic_resources: [{discrete_resource_spec: {kind: gpu, value: 1}}]}
      restart_policy: {condition: on-failure, max_attempts: 2}
      update_config: {order: start-first}
      rollback_config: {parallelism: 1}

  web.client:
    build:
      context: part
      dockerfile: Image
      target: client
      args: {GREETING: built}
      labels: {made: here}
      network: none
      no_cache: true
      pull: false
      secrets: [token]
      additional_contexts: {extra: part, base: "service:inline"}
    stop_signal: SIGKILL
    labels: {role: client}
    depends_on: [inline]
    volumes_from: [inline]
    links: ["db:linked"]
    profiles: [client]
    dns: [127.0.0.9]
    networks: {default: {}, back: {}, outer: {}, dual: {ipv4_address: 192.168.79.9, ipv6_address: "fd00:79::9"}}
    configs: [{source: motto, target: /motto}]

  inline:
    build: {dockerfile_inline: "FROM localhost/same-base\nRUN echo inline > /inline\nVOLUME /shared\nENTRYPOINT [\"false\"]"}
    entrypoint: []
    command: [sleep, "1000"]
    stop_signal: SIGKILL
    labels: {role: inline}
    depends_on: [pair]
    network_mode: host
    deploy: {mode: global}

  absent:
    <<: *idle
    labels: {role: absent}
    profiles: [never]

networks:
  back:
    driver: bridge
    internal: true
    labels: {role: back}
    ipam:
      config: [{subnet: 192.168.78.0/24}]
  outer: {external: true, name: same-outer}
  dual:
    name: same_second
    labels: {role: dual}
    attachable: true
    enable_ipv4: true
    enable_ipv6: true
    driver_opts: {com.docker.network.driver.mtu: 1400, com.docker.network.bridge.name: br-same}
    ipam:
      driver: default
      options: {note: kept}
      config:
        - {subnet: 192.168.79.0/24, ip_range: 192.168.79.128/25, gateway: 192.168.79.254, aux_addresses: {printer: 192.168.79.5}}
        - {subnet: "fd00:79::/64", gateway: "fd00:79::1"}
volumes:
  bound: {name: same-bound, labels: {role: bound}, driver: local, driver_opts: {type: none, o: bind, device: ./part}}
  outer: {external: true, name: same-outer}
secrets:
  token: {file: part/app.env}
configs:
  motto: {content: copied}
