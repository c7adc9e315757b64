version: "3.8"
services:
  scheduler:
    image: crazymax/swarm-cronjob
    volumes:
      - "/var/run/docker.sock:/var/run/docker.sock"
    environment:
      - "TZ=Europe/Paris"
      - "LOG_LEVEL=info"
      - "LOG_JSON=false"
    deploy:
      placement:
        constraints:
          - node.role == manager
  backup:
    image: alpine
    command: ["sh", "-c", "tar czf /backup/$$(date +%F).tgz /data"]
    volumes: [backups:/backup, data:/data:ro]
    deploy:
      mode: replicated
      replicas: 0
      labels:
        - "swarm.cronjob.enable=true"
        - "swarm.cronjob.schedule=0 3 * * *"
        - "swarm.cronjob.skip-running=false"
      restart_policy:
        condition: none
  report:
    image: example/report
    restart: "no"
    depends_on: [backup]
volumes: {backups: {}, data: {}}
