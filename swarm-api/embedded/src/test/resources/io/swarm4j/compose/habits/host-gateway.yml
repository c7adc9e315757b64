services:
  written:
    image: bakery/oven:4
    extra_hosts: ["scale:host-gateway"]
  meant:
    image: bakery/oven:4
    extra_hosts: {scale: host-gateway}
