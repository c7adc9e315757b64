services:
  seed:
    image: ${IMAGE:-seed}
    environment: {PATTERN: ^/a$}
    deploy:
      restart_policy: {condition: none}
