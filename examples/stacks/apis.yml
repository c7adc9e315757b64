# The two tiers of company.yml, with the default update and restart policies and more replicas of the backend
# `customer`.
version: "3.8"

services:
  customer:
    image: swarm4j/customer
    deploy:
      replicas: 5

  balance:
    image: swarm4j/balance
    ports:
      - "5000:3000"
    environment:
      MYWEB_CUSTOMER_API: "customer:3000"
    deploy:
      replicas: 2
