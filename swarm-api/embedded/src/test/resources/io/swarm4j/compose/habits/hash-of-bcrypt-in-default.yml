services:
  written:
    image: bakery/oven:4
    environment:
      PIN: "${PIN_HASH-$2y$10$wKq0/Zr.u8Xn}"
  meant:
    image: bakery/oven:4
    environment:
      PIN: "$$2y$$10$$wKq0/Zr.u8Xn"
