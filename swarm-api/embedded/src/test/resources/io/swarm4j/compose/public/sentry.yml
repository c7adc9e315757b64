version: "3.9"
x-sentry: &sentry
  image: getsentry/self-hosted:24.6.0
  depends_on: [redis, postgres, memcached, smtp]
  env_file: ./files/photos.env
  environment:
    SENTRY_REDIS_HOST: redis
services:
  smtp: {image: tianon/exim4}
  memcached: {image: "memcached:1.6-alpine"}
  redis: {image: "redis:7-alpine", sysctls: [net.core.somaxconn=1024]}
  postgres:
    image: postgres:14
    shm_size: 1g
    deploy: {placement: {max_replicas_per_node: 1}}
  web:
    <<: *sentry
    ports: ['9000:9000']
  cron:
    <<: *sentry
    command: run cron
  worker:
    <<: *sentry
    command: run worker --loglevel=WARNING
    deploy: {replicas: 3}
