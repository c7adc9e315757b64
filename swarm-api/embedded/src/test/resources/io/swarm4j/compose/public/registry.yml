version: "3.8"
services:
  registry:
    image: registry:2
    build: .
    environment:
      REGISTRY_AUTH: htpasswd
      REGISTRY_AUTH_HTPASSWD_REALM: Registry Realm
      REGISTRY_STORAGE_DELETE_ENABLED: "true"
    ports:
      - target: 5000
        published: 5000
        mode: host
    read_only: true
    tmpfs: /tmp
    volumes:
      - images:/var/lib/registry
    isolation: default
    init: true
volumes:
  images:
    driver: local
    driver_opts:
      type: nfs
      o: addr=192.0.2.40,nolock,soft,rw
      device: ":/exports/registry"
