version: "3"
services:
  mc:
    image: itzg/minecraft-server
    tty: true
    stdin_open: true
    ports:
      - 25565:25565
      - 25575-25577:25575-25577
    environment:
      EULA: "TRUE"
      MEMORY: 4G
      MOTD: "A §aMinecraft§r server: $${not_a_variable}"
    deploy:
      resources:
        limits:
          memory: 1.5G
    volumes:
      # attach the relative directory 'data' to the container's /data path
      - ./data:/data
