services:
  db:
    image: ${DB_IMAGE:-absent}
    ports: ["${DB_PORT:-5432}:7000"]
  documents:
    image: mongo:8
    command: --quiet
    volumes: [documents:/data/db]
    healthcheck: {test: mongosh --eval 1}
  app:
    image: caller
    depends_on:
      documents: {condition: service_healthy}
      console: {condition: service_started}
  console:
    image: console
    shm_size: 1g
volumes:
  documents:
