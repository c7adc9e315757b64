swarm4j:
  data-directory: /var/lib/shop/swarm
  cluster:
    dns-name: shop-members.${POD_NAMESPACE}.svc.cluster.local
    expected: ${EXPECTED_MEMBERS}
    secret: ${CLUSTER_SECRET}
server.address: 0.0.0.0
management.endpoint.health:
  probes.enabled: true
  group.readiness.include: readinessState, swarmReadiness
  group.liveness.include: livenessState, swarmLiveness
