x-server: &server
  image: ${BASE}
  command: [sh, -c, "echo served > /tmp/index.html; exec httpd -f -p 8080 -h /tmp"]
  stop_signal: SIGKILL
services:
  host: {<<: *server, network_mode: host, ports: ["8080:8080"]}
  bridge: {<<: *server, network_mode: bridge}
  none: {<<: *server, network_mode: none}
