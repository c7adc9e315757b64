# The keys that only Compose's meaning has.
services:
  owner: {image: owner}
  sidecar:
    image: sidecar
    platform: linux/amd64
    pull_policy: never
    security_opt: [no-new-privileges]
    tmpfs: ["/tmp:exec"]
    network_mode: service:owner
    ipc: host
    pid: host
    cgroup: host
    runtime: runc
    cpuset: "0"
    cpu_shares: 512
    cpu_quota: 25000
    cpu_period: 50000
    mem_reservation: 16m
    domainname: shop.test
    entrypoint: []
    volumes_from: [owner]
    post_start: [{command: "true", user: app, working_dir: /srv, environment: {A: b}}]
  fixed:
    image: fixed
    mac_address: 02:42:ac:11:00:77
    networks: {default: {ipv4_address: 10.9.0.7}}
networks:
  default:
    enable_ipv6: true
    driver_opts: {com.docker.network.driver.mtu: 1400}
    ipam: {options: {a: b}, config: [{subnet: 10.9.0.0/24}]}
