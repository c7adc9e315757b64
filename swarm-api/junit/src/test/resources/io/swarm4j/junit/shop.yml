services:
  web:
    image: ${WEB_IMAGE:-talker}
    ports: ["7000"]
    deploy:
      restart_policy: {delay: 0s, max_attempts: 1}
      placement: {constraints: [node.hostname==w1]}
