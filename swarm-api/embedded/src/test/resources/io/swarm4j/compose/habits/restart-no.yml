# warning: unless that says {condition: none}
services:
  written:
    image: bakery/oven:4
    restart: "no"
  meant:
    image: bakery/oven:4
