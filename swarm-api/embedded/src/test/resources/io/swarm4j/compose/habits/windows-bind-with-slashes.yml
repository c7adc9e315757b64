services:
  written:
    image: bakery/oven:4
    volumes: ["e:/bread:/bread"]
  meant:
    image: bakery/oven:4
    volumes: [{type: bind, source: "e:/bread", target: /bread}]
