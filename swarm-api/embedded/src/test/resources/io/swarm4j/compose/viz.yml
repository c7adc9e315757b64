# The visualizer of the first stack demo, after its port was added.
version: '3.1'
services:
  viz:
    image: manomarks/visualizer
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock
    deploy:
      placement:
        constraints:
          - node.role == manager
    ports:
      - 8090:8080
