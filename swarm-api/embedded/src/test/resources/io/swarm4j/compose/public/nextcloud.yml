version: '3.8'

volumes:
  nextcloud:
  db:

services:
  db:
    image: mariadb:10.11
    restart: always
    command: --transaction-isolation=READ-COMMITTED --log-bin=binlog --binlog-format=ROW
    volumes:
      - db:/var/lib/mysql
    environment:
      - MYSQL_ROOT_PASSWORD=
      - MYSQL_PASSWORD=${DB_PASS:-secret word}
      - MYSQL_DATABASE=nextcloud
      - MYSQL_USER=nextcloud
      - TZ
  redis:
    image: redis:alpine
    restart: always
    entrypoint: redis-server --requirepass "${REDIS_PASS:-pa ss}"
  app:
    image: nextcloud:apache
    restart: always
    ports:
      - "127.0.0.1:8081:80"
    links:
      - db
    volumes:
      - nextcloud:/var/www/html:z
    extra_hosts:
      - "host.docker.internal:host-gateway"
      - "office.example.org:192.0.2.10"
    deploy:
      update_config:
        failure_action: rollback
        monitor: 30s
        max_failure_ratio: .1
  cron:
    image: nextcloud:apache
    restart: always
    volumes:
      - nextcloud:/var/www/html:Z
    entrypoint: /cron.sh
    depends_on:
      - db
      - redis
