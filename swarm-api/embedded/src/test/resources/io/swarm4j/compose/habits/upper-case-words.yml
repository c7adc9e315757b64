services:
  written:
    image: bakery/oven:4
    ports: [{target: 69, protocol: Udp, mode: Host}]
    deploy: {endpoint_mode: DNSRR}
  meant:
    image: bakery/oven:4
    ports: [{target: 69, protocol: udp, mode: host}]
    deploy: {endpoint_mode: dnsrr}
