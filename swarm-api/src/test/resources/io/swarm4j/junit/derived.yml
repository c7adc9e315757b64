services:
  store:
    image: example/derived:2
