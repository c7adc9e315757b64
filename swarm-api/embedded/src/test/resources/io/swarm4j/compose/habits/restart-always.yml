# warning: the value is read as {condition: any}
services:
  written:
    image: bakery/oven:4
    restart: always
  meant:
    image: bakery/oven:4
    deploy: {restart_policy: {condition: any}}
