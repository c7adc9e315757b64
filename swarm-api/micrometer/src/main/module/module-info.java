/**
 * Publishes the metrics of a swarm to Micrometer.
 */
module io.swarm4j.micrometer {
  requires transitive io.swarm4j;
  requires transitive micrometer.core;

  exports io.swarm4j.micrometer;
}
