# Fifteen servers. Both tools wait until each of them has passed its health check.
x-server: &server
  image: ${SWARM4J_HELPER_IMAGE}
  command: httpd -f -p 8080
  stop_signal: SIGKILL
  healthcheck:
    test: ["CMD-SHELL", "nc 127.0.0.1 8080 < /dev/null"]
    interval: 1s
    retries: 60

services:
  server1: *server
  server2: *server
  server3: *server
  server4: *server
  server5: *server
  server6: *server
  server7: *server
  server8: *server
  server9: *server
  server10: *server
  server11: *server
  server12: *server
  server13: *server
  server14: *server
  server15: *server
