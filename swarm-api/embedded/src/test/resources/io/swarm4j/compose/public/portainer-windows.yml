version: '3.2'
services:
  agent:
    image: portainer/agent:windows
    volumes:
      - type: npipe
        source: \\.\pipe\docker_engine
        target: \\.\pipe\docker_engine
      - type: bind
        source: C:\ProgramData\docker\volumes
        target: C:\ProgramData\docker\volumes
      - C:\logs:C:\logs
      - d:/shared:C:/shared:ro
    networks: [agent_network]
    deploy:
      mode: global
      placement:
        constraints: [node.platform.os == windows]
networks:
  agent_network: {driver: overlay}
