services:
  seed:
    image: seed
    replicas: 3
    deploy:
      restart_policy: {condition: none}
