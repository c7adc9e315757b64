services:
  db:
    environment: {GREETING: overridden}
