services:
  web:
    build: .
    restart: always
    env_file: preview.env
    volumes: ["./site:/site:ro"]
