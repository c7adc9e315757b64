services:
  seed:
    image: ${IMAGE:-seed}
    replicas: 3
    deploy:
      restart_policy: {condition: none}
