version: '3.1'
services:
  customer:
    image: swarm4j/echo
    deploy: {replicas: 5}
  balance:
    image: swarm4j/echo
    ports: ["5000:3000"]
    environment:
      MYWEB_CUSTOMER_API: "customer:3000"
    deploy: {replicas: 2}
