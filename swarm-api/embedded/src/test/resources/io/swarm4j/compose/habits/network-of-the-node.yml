# warning: is an old form
services:
  written:
    image: bakery/oven:4
    networks: [machine]
  meant:
    image: bakery/oven:4
    networks: [computer]
networks:
  machine: {external: true, name: host}
  computer: {external: {name: host}}
