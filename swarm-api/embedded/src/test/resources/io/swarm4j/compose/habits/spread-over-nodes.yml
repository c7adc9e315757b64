# warning: spread over nodes anyway
services:
  written:
    image: bakery/oven:4
    deploy: {placement: {preferences: [{spread: node.id}]}}
  meant:
    image: bakery/oven:4
