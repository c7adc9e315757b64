services:
  written:
    image: bakery/oven:4
    tty: true
  meant:
    image: bakery/oven:4
    tty: "true"
---
