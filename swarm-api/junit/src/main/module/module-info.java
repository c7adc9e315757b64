/**
 * A JUnit 5 extension that gives each test its own simulated or real swarm.
 */
module io.swarm4j.junit {
  requires transitive io.swarm4j;
  requires transitive org.junit.jupiter.api;

  exports io.swarm4j.junit;
}
