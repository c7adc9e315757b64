version: '3.7'
services:
  web:
    image: swarm4j/echo
    restart: always
    ports:
      - "8080:80"
      - "80800:80"
    deploy:
      resources:
        limits: {cpus: "0.5", memory: 50 MB of it}
    replica: 3
    healthcheck:
      test: [curl, http://localhost]
      interval: 5
    networks: [front, bakc]
    secrets:
      - root_pass
    stop_signal: SIG TERM
  api:
    build: .
    depends_on: [db]
    volumes:
      - data:/var/lib/data
networks:
  front: {}
  back: {atachable: true}
