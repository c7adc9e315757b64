# warning: 'mill' is not defined in this file
services:
  written:
    image: bakery/oven:4
    depends_on: [mill]
  meant:
    image: bakery/oven:4
