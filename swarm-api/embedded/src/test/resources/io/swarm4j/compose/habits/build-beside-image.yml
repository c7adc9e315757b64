# warning: push the image first
services:
  written:
    image: bakery/oven:4
    build: {context: ./oven, args: [FLOUR=rye]}
  meant:
    image: bakery/oven:4
