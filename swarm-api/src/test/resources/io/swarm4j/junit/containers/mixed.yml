services:
  web:
    image: ${BASE}
    command: [sh, -c, "echo served > /tmp/index.html; exec httpd -f -h /tmp"]
    stop_signal: SIGKILL
    ports: ["80"]
  app:
    image: shop/app
    x-program: {main: "io.swarm4j.junit.ContainerKindTest$$App", jvm_options: [-Xmx32m, "-XX:TieredStopAtLevel=1"]}
    ports: ["8080"]
    depends_on: [web]
  broker: # Answers the second request with its address, as Kafka writes it.
    image: ${BASE}
    command: [nc, -ll, -p, "9092", -e, sh, -c, "head -c 24 > /dev/null; printf '\\0\\0\\0\\021\\0\\0\\0\\002localhost\\0\\0\\043\\204'"]
    stop_signal: SIGKILL
    ports: ["9092:9092"]
