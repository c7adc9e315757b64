version: "3.8"
x-common: &common
  restart: unless-stopped
  environment: &ids
    PUID: ${PUID:-1000}
    PGID: ${PGID:-1000}
    TZ: "${TZ:-Etc/UTC}"
    UMASK: "022"
services:
  sonarr:
    <<: *common
    container_name: sonarr
    image: lscr.io/linuxserver/sonarr:latest
    ports: [8989:8989]
    volumes:
      - ${CONFIG:-/srv/config}/sonarr:/config
      - ${MEDIA:-/srv/media}:/media:rw,noexec
  plex:
    <<: *common
    container_name: plex
    image: lscr.io/linuxserver/plex
    environment:
      <<: *ids
      VERSION: docker
    devices: ["/dev/dri:/dev/dri"]
    network_mode: "host"
    volumes: ["/srv/media:/media:ro"]
