version: "3.7"
x-postgres: &postgres
  image: bitnami/postgresql-repmgr:16
  stop_grace_period: 1m30s
  networks:
    - database
  healthcheck: &alive
    test: ["CMD-SHELL", "pg_isready -U postgres"]
    interval: 10s
    timeout: 5s
    retries: 5
    start_period: 1m
x-environment: &environment
  POSTGRESQL_DATABASE: shop
  REPMGR_PRIMARY_HOST: pg-0
  REPMGR_PARTNER_NODES: "pg-0,pg-1,pg-2"
services:
  pg-0:
    <<: *postgres
    environment:
      <<: *environment
      REPMGR_NODE_NAME: pg-0
    volumes: ["pg0:/bitnami/postgresql"]
    deploy: &one
      replicas: 1
      placement:
        preferences:
          - spread: node.id
  pg-1:
    <<: *postgres
    environment:
      <<: *environment
      REPMGR_NODE_NAME: pg-1
    volumes: ["pg1:/bitnami/postgresql"]
    deploy: *one
  pg-2:
    <<: [*postgres]
    environment: {<<: *environment, REPMGR_NODE_NAME: pg-2}
    volumes: ["pg2:/bitnami/postgresql"]
    healthcheck:
      <<: *alive
      retries: 10
    deploy: *one
  pgpool:
    image: bitnami/pgpool:4
    ports: ["5432:5432"]
    depends_on: [pg-0, pg-1, pg-2]
    networks: [database]
networks:
  database: {driver: overlay, driver_opts: {encrypted: "true"}}
volumes: {pg0: , pg1: , pg2: }
