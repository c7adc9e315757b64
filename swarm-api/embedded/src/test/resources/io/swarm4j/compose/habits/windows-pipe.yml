services:
  written:
    image: bakery/oven:4
    volumes: [{type: npipe, source: '\\.\pipe\bell', target: '\\.\pipe\bell'}]
  meant:
    image: bakery/oven:4
    volumes: [{target: '\\.\pipe\bell', source: '\\.\pipe\bell', type: NPIPE}]
