services:
  store:
    build:
      context: ./store
      target: server
      args: [BASE, GREETING=built]
    container_name: the-store
    restart: always
    ports: ["80"]
    shm_size: 100m
    volumes: ["data:/data", "./shared:/shared:ro"]
    secrets: [{source: token, uid: "7", mode: 0400}]
    configs: [{source: motto, target: /data/motto}]
  seed:
    image: ${BASE}
    command: [sh, -c, "echo seeded > /data/seed"]
    volumes: ["data:/data"]
    depends_on:
      store: {condition: service_healthy}
  sidecar:
    image: ${BASE}
    command: [sleep, "1000"]
    stop_signal: SIGKILL
    network_mode: service:store
    restart: always
  echo:
    image: ${BASE}
    command:
      - python3
      - -c
      - |
        import socket
        port = socket.socket(type=socket.SOCK_DGRAM)
        port.bind(("", 7))
        while True:
            port.sendto(*port.recvfrom(100))
    ports: ["7/udp"]
    stop_signal: SIGKILL
    networks: [default, back]
  locked:
    image: ${BASE}
    command: [sleep, "1000"]
    stop_signal: SIGKILL
    read_only: true
    secrets: [token]
    networks:
      back: {ipv4_address: 192.168.77.2}
    depends_on:
      seed: {condition: service_completed_successfully}
networks:
  back:
    ipam:
      config: [{subnet: 192.168.77.0/24}]
volumes:
  data:
secrets:
  token: {environment: TOKEN}
configs:
  motto: {content: copied}
