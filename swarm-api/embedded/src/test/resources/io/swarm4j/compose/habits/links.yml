# warning: find each other by name
services:
  written:
    image: bakery/oven:4
    links: ["mill:flour"]
  meant:
    image: bakery/oven:4
  mill: {image: bakery/mill}
