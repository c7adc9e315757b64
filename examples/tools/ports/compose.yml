x-peer: &peer
  image: ${SWARM4J_HELPER_IMAGE}
  command: [python3, /server.py]
  volumes: ["./server.py:/server.py:ro"]
  stop_signal: SIGKILL
services:
  server: {<<: *peer, ports: ["7000"]}
  client: {<<: *peer}
