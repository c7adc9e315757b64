/**
 * Runs a locally installed PostgreSQL, Redis, Valkey or Kafka in place of the official container images.
 */
module io.swarm4j.images {
  requires io.swarm4j.programs;
  requires org.slf4j;

  provides io.swarm4j.StandIn with
      io.swarm4j.images.internal.PostgresStandIn,
      io.swarm4j.images.internal.RedisStandIn,
      io.swarm4j.images.internal.KafkaStandIn;
}
