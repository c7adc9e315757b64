/**
 * Decides which node runs each task, and explains these decisions.
 */
module io.swarm4j.scheduler {
  requires transitive io.swarm4j.core;
  requires org.slf4j;

  exports io.swarm4j.scheduler;

  exports io.swarm4j.scheduler.internal to
      io.swarm4j,
      io.swarm4j.node;
}
