version: '3.7'
services:
  traefik:
    image: traefik:v3.1
    command:
      - --providers.swarm.endpoint=unix:///var/run/docker.sock
      - --entrypoints.web.address=:80
      - --entrypoints.websecure.address=:443
      - --certificatesresolvers.le.acme.email=${EMAIL:-ops@example.org}
    ports:
      - mode: host
        target: 80
        published: 80
      - mode: host
        target: 443
        published: 443
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock:ro
      - certificates:/certificates
    networks:
      - public
    deploy:
      placement:
        constraints:
          - node.labels.certificates == true
      labels:
        - traefik.enable=true
        - traefik.http.middlewares.auth.basicauth.users=admin:${HASHED_PASSWORD:-$apr1$q8eZFHjF$Fvmkk//V6Btlaf2i/ju5n/}
        - traefik.http.routers.dash.rule=Host(`traefik.${DOMAIN:-example.org}`)
        - traefik.http.services.dash.loadbalancer.server.port=8080
  whoami:
    image: traefik/whoami
    networks: [public]
    deploy:
      replicas: 2
      labels:
        traefik.http.routers.whoami.rule: Host(`whoami.${DOMAIN:-example.org}`)
        traefik.http.routers.whoami.priority: 10
networks:
  public:
    external: true
    name: traefik-public
    driver: overlay
volumes:
  certificates:
