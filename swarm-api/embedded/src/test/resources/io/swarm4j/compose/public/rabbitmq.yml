version: "3.8"
services:
  rabbit:
    image: rabbitmq:3-management
    hostname: "{{.Node.Hostname}}"
    environment:
      RABBITMQ_USE_LONGNAME: "true"
      RABBITMQ_NODENAME: "rabbit@{{.Node.Hostname}}"
    configs:
      - source: rabbitmq-config
        target: /etc/rabbitmq/rabbitmq.conf
        uid: '999'
        gid: '999'
        mode: 0440
    networks:
      default:
        aliases: [rabbitmq]
    deploy:
      mode: global
      endpoint_mode: dnsrr
      update_config:
        parallelism: 1
        delay: 30s
      rollback_config:
        failure_action: rollback
        parallelism: 0
    stop_grace_period: 1m
configs:
  rabbitmq-config:
    file: ./files/rabbitmq.conf
    name: rabbitmq-config-${CONFIG_VERSION:-1}
