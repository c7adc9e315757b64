services:
  cache:
    image: redis:7
  db:
    image: postgres:16
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: example
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -h localhost -U shop"]
      interval: 5s
      start_period: 3m
  web:
    image: shop/web:1
    expose: ["8080"]
