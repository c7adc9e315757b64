services:
  written:
    image: bakery/oven:4
    volumes: ['D:\bread\today:C:\bread:ro']
  meant:
    image: bakery/oven:4
    volumes: [{type: bind, source: 'D:\bread\today', target: 'C:\bread', read_only: true}]
