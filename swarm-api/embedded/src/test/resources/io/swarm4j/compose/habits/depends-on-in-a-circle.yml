# warning: wait for each other
services:
  written:
    image: bakery/oven:4
    depends_on: [mill]
  meant:
    image: bakery/oven:4
  mill: {image: bakery/mill, depends_on: [written]}
