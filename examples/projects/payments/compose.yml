x-broker: &broker
  image: apache/kafka:4.4.0
  restart: unless-stopped
x-broker-environment: &broker-environment
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2

services:
  app:
    build: .
    ports: ["8080"]
    environment:
      DATABASE_URL: jdbc:postgresql://db/payments?user=payments&password=example
      KAFKA_SERVERS: kafka-1:9092,kafka-2:9092,kafka-3:9092
    depends_on:
      migration: {condition: service_completed_successfully}
      kafka-1: {condition: service_started}
      kafka-2: {condition: service_started}
      kafka-3: {condition: service_started}

  migration:
    image: postgres:16
    command: psql -h db -U payments -v ON_ERROR_STOP=1 -f /migrations/payments.sql
    environment:
      PGPASSWORD: example
    volumes: ["./migrations:/migrations:ro"]
    depends_on:
      db: {condition: service_healthy}

  db:
    image: postgres:16
    environment:
      POSTGRES_USER: payments
      POSTGRES_PASSWORD: example
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -h localhost -U payments"]
      interval: 5s
      start_period: 3m # A busy build server needs more than three intervals to create the database.

  kafka-1:
    <<: *broker
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-1:9092
  kafka-2:
    <<: *broker
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-2:9092
  kafka-3:
    <<: *broker
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-3:9092

volumes:
  data:
