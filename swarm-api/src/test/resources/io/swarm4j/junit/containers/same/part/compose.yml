services:
  seed:
    image: localhost/same-base
    labels: {role: seed}
    command: [sh, -c, "echo seeded > /data/seed; mkdir /data/below; echo below > /data/below/file"]
    network_mode: none
    volumes: ["data:/data"]
volumes:
  data:
