version: '3.1'
services:
  mysql:
    image: mysql
    environment:
      MYSQL_DATABASE: wordpress
      MYSQL_USER: wordpress
      MYSQL_ROOT_PASSWORD_FILE: /run/secrets/root_pass
    secrets:
      - source: root_pass_v1     # the secret mysql_root_pass_v1
        target: root_pass
    deploy: {placement: {constraints: [node.role == manager]}}
secrets:
  root_pass_v1:
    external: true
    name: mysql_root_pass_v1
