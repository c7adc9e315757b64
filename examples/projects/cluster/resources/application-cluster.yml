# All members use this file. The variable MEMBER is needed only because the three members of this example share a
# machine.
swarm4j:
  data-directory: target/data/member-${MEMBER}
  cluster:
    members: ["127.0.0.1:7710", "127.0.0.1:7720", "127.0.0.1:7730"]
    listen: 127.0.0.1:77${MEMBER}0
    secret: ${SHOP_SECRET}
    failover: 5s
server.port: 808${MEMBER}
shop.ledger: target/data
# The report is nightly by default. This schedule lets you watch it move between the members.
shop.report: "*/10 * * * * *"
# Anyone who reaches the web server can pause the workers. These members listen only on 127.0.0.1.
management.endpoints.web.exposure.include: health, swarmworkers
management.endpoint.swarmworkers.access: unrestricted
