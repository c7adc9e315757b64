# An ordinary stack file. The key x-program names the program that runs in place of an image. Docker ignores that key.
x-small-jvm: &small-jvm
  JAVA_TOOL_OPTIONS: -Xmx192m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC

services:
  gateway:
    image: shop/gateway:1
    x-program: {jar: ../gateway/target/gateway.jar}
    environment: *small-jvm
    ports: ["8080"]
    deploy:
      update_config: {monitor: 1s}
      rollback_config: {monitor: 1s}
      placement: {constraints: [node.role == manager]}

  orders:
    image: shop/orders:1
    x-program: {jar: ../orders/target/orders.jar}
    environment:
      <<: *small-jvm
      # Disables keep-alive. The gateway does not retry, so a request would fail if its reused connection were closing.
      SERVER_TOMCAT_MAXKEEPALIVEREQUESTS: 1
    expose: [8080]
    depends_on: [db]
    deploy:
      replicas: 2
      update_config: {order: start-first, monitor: 1s}

  prices:
    image: shop/prices:1
    x-program: {main: shop.prices.Prices}
    environment: *small-jvm
    expose: [9090]

  db:
    image: shop/h2:2
    x-program: {main: org.h2.tools.Server}
    command: [-tcp, -tcpAllowOthers, -ifNotExists, -baseDir, /data]
    environment: *small-jvm
    expose: [9092]
    volumes: ["data:/data"]
    deploy:
      placement: {constraints: [node.role == manager]}

  zk:
    image: zookeeper:3.9
    x-program: {main: shop.ZooKeeperImage}
    hostname: "zk{{.Task.Slot}}"
    environment:
      <<: *small-jvm
      ZOO_MY_ID: "{{.Task.Slot}}"
      ZOO_SERVERS: server.1=zk1:2888:3888;2181 server.2=zk2:2888:3888;2181 server.3=zk3:2888:3888;2181
      ZOO_TICK_TIME: 1000
    expose: [2181]
    deploy:
      replicas: 3
      labels: {swarm4j.dns.members: started}

volumes:
  data: {}
