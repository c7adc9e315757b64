services:
  postgres:
    image: postgres:16
    environment: {POSTGRES_DB: accounts, POSTGRES_PASSWORD: example}
    ports: ["5432:5432"]
    volumes: [./schema.sql:/docker-entrypoint-initdb.d/schema.sql]
  kafka:
    image: apache/kafka:4.2.2
    ports: ["9092:9092"]
  statements:
    build: .
    ports: ["8080:8080"]
    depends_on: [customers]
  customers:
    image: swarm4j/customer
  console:
    image: dpage/pgadmin4
    ports: ["5050:80"]
    depends_on: [postgres]
