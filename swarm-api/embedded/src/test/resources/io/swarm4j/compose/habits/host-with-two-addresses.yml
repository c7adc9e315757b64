services:
  written:
    image: bakery/oven:4
    extra_hosts: ["mill:192.0.2.31", "mill:192.0.2.32"]
  meant:
    image: bakery/oven:4
    extra_hosts: {mill: [192.0.2.31, 192.0.2.32]}
