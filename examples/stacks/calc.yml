# A service that replaces its broken tasks. The request GET /calc/divide?numerator=1&denominator=0 corrupts a task. The
# task's health check then fails, and the swarm replaces the task.
version: "3.8"

services:
  calc:
    image: swarm4j/calc
    # The image's default port is 80. When the task runs as Java code, a port below 1024 would require privileges.
    environment: {PORT: "3000"}
    ports:
      - "${CALC_PORT:-7000}:3000"
    healthcheck:
      test: curl -f -s -S http://localhost:3000/calc/iseverythingok || exit 1
      interval: 1s
      timeout: 1s
      retries: 3
    deploy:
      replicas: 2
      restart_policy: {delay: 500ms}
