services:
  written:
    image: bakery/oven:4
    networks: [machine]
  meant:
    image: bakery/oven:4
    networks: [bridge]
networks:
  machine: {external: true, name: bridge}
  bridge: {external: true}
