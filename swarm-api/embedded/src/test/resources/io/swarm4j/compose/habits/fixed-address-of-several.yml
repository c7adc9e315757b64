# warning: set deploy.replicas to 1
services:
  written:
    image: bakery/oven:4
    networks: {default: {ipv4_address: 10.30.0.9}}
    deploy: {replicas: 4}
  meant:
    image: bakery/oven:4
    deploy: {replicas: 4}
