# An application with two tiers. The published frontend `balance` calls `customer`, which only the stack can reach.
version: "3.8"

services:
  customer:
    image: swarm4j/customer
    deploy:
      replicas: 3
      update_config: {order: start-first, monitor: 1s}
      restart_policy: {delay: 100ms}

  balance:
    image: swarm4j/balance
    ports:
      - "${BALANCE_PORT:-5000}:3000"
    environment:
      MYWEB_CUSTOMER_API: "customer:3000"
    deploy:
      replicas: 2
      update_config: {order: start-first, monitor: 1s}
      restart_policy: {delay: 100ms}
