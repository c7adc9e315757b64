version: "3.6"
services:
  wireguard:
    image: lscr.io/linuxserver/wireguard:latest
    cap_add: [NET_ADMIN, SYS_MODULE]
    environment: ["PEERS=3", 'ALLOWEDIPS=0.0.0.0/0']
    volumes: ["/lib/modules:/lib/modules:ro", "config:/config"]
    ports: [51820:51820/udp]
    sysctls:
      - net.ipv4.conf.all.src_valid_mark=1
    restart: on-failure:5
volumes: {config: null}
