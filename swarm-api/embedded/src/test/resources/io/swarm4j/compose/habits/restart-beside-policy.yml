# warning: which is already set and takes precedence
services:
  written:
    image: bakery/oven:4
    restart: always
    deploy: {restart_policy: {condition: none}}
  meant:
    image: bakery/oven:4
    deploy: {restart_policy: {condition: none}}
