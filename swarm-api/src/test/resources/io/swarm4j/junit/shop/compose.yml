services:
  store:
    image: example/store:7-alpine
    container_name: the-store
    user: store
    ulimits: {nofile: 1024}
    tmpfs: /tmp
    networks: [back, front]
    volumes:
      - ./sql:/init.d:ro
      - ./2.txt:/init.d/2.txt
      - shared:/shared
    healthcheck:
      test: [CMD-SHELL, "/opt/store/bin/ask localhost /init.d && ask store && [ ! -e /shared/sick ]"]
      interval: 1s
      retries: 2
      start_period: 2m
  migration:
    image: example/store:7-alpine
    command: [sh, -c, "echo run >> /shared/runs; ask the-store > /shared/goods"]
    networks: [front]
    volumes: ["shared:/shared"]
    depends_on: {store: {condition: service_healthy}}
  app:
    build: .
    command: java -Dgreeting=hello -jar /app/app.jar
    working_dir: /app
    environment: {FOLDER: "file:///shared"}
    networks: [front]
    ports: ["${SHOP_PORT}:7070", "${SHOP_DEBUG_PORT}:5005"]
    volumes: ["shared:/shared"]
    depends_on: {migration: {condition: service_completed_successfully}}
  console:
    image: example/console
    profiles: [tools]
networks:
  back: {driver: bridge}
  front:
volumes:
  shared:
