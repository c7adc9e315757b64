# warning: SHIFT is empty here
# warning: SHIFT is empty here
services:
  written:
    image: bakery/oven:4
    environment: ["SHIFT="]
  meant:
    image: bakery/oven:4
    environment: {SHIFT: ""}
