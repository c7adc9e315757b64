services:
  written:
    image: bakery/oven:4
    volumes:
      - {type: bind, source: /srv/dough, target: /dough, bind: {create_host_path: true}}
  meant:
    image: bakery/oven:4
    volumes: ["/srv/dough:/dough"]
