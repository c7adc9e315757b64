# warning: networks.street.driver: dropped
# warning: networks.street.internal: dropped
services:
  written:
    image: bakery/oven:4
    networks: [street]
  meant:
    image: bakery/oven:4
    networks: [road]
networks:
  street: {external: true, name: town, driver: overlay, internal: true}
  road: {external: true, name: town}
