# warning: max_attempts: 6
services:
  written:
    image: bakery/oven:4
    restart: on-failure:6
  meant:
    image: bakery/oven:4
    deploy: {restart_policy: {condition: on-failure, max_attempts: 6}}
