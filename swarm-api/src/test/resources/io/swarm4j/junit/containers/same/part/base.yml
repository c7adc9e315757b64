services:
  base:
    image: localhost/same-base
    stop_signal: SIGKILL
    environment: {INHERITED: "yes"}
