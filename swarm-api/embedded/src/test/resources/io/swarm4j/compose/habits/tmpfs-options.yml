# warning: 'nodev,gid=7' is not known
services:
  written:
    image: bakery/oven:4
    tmpfs: "/crumbs:size=2m,nodev,gid=7,mode=750"
  meant:
    image: bakery/oven:4
    volumes: [{type: tmpfs, target: /crumbs, tmpfs: {size: 2m, mode: 0750}}]
