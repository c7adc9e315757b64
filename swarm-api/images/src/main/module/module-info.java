/** Stand-ins for the official images of PostgreSQL, MySQL, Redis, RabbitMQ and Kafka. */
module io.swarm4j.images {
  requires io.swarm4j.programs;
  requires org.slf4j;

  provides io.swarm4j.StandIn with
      io.swarm4j.images.internal.PostgresStandIn,
      io.swarm4j.images.internal.RedisStandIn,
      io.swarm4j.images.internal.MysqlStandIn,
      io.swarm4j.images.internal.RabbitStandIn,
      io.swarm4j.images.internal.KafkaStandIn;
}
