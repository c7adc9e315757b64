services:
  broker:
    image: ${BASE}
    command: [sh, -c, "mkdir /www; echo $$ADVERTISED_LISTENERS > /www/index.html; exec httpd -f -p 9092 -h /www"]
    stop_signal: SIGKILL
    ports: ["9092:9092"]
    environment:
      ADVERTISED_LISTENERS: OUTSIDE://localhost:9092
  app:
    image: shop/app
    x-program: {main: "io.swarm4j.junit.ContainerKindTest$$App", jvm_options: [-Xmx32m, "-XX:TieredStopAtLevel=1"]}
    ports: ["8080"]
    depends_on: [broker]
