# Without the profile "cluster", the swarm keeps its state in memory, so its fencing tokens start over after a restart.
# Each run therefore uses a new ledger directory.
shop.ledger: ${java.io.tmpdir}/shop-${random.uuid}
server.address: 127.0.0.1
management.endpoint.health.show-details: always
spring.main.banner-mode: "off"
