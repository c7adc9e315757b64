services:
  written:
    image: bakery/oven:4
    healthcheck: {interval: 90s, retries: 2}
  meant:
    image: bakery/oven:4
    healthcheck: {interval: 1m30s, retries: "2"}
