services:
  written:
    image: bakery/oven:4
    deploy:
  meant:
    image: bakery/oven:4
