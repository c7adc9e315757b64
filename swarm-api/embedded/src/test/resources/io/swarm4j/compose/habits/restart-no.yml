# warning: unless restart_policy has {condition: none}
services:
  written:
    image: bakery/oven:4
    restart: "no"
  meant:
    image: bakery/oven:4
