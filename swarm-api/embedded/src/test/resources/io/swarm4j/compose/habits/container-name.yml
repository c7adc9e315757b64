# warning: tasks are named after service and slot
services:
  written:
    image: bakery/oven:4
    container_name: the-oven
  meant:
    image: bakery/oven:4
