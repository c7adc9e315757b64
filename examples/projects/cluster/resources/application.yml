# Alone, the swarm is in memory, and its tokens begin anew at each start. So does the ledger.
shop.ledger: ${java.io.tmpdir}/shop-${random.uuid}
server.address: 127.0.0.1
management.endpoint.health.show-details: always
spring.main.banner-mode: "off"
