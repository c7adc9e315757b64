/**
 * Reads and writes Swarm4J's services, tasks, nodes, specs and outcomes as JSON, with Jackson 2 or 3.
 */
module io.swarm4j.jackson {
  requires transitive io.swarm4j;
  requires static com.fasterxml.jackson.core;
  requires static com.fasterxml.jackson.databind;
  requires static tools.jackson.core;
  requires static tools.jackson.databind;

  exports io.swarm4j.jackson;

  provides com.fasterxml.jackson.databind.Module with
      io.swarm4j.jackson.SwarmJackson2Module;
  provides tools.jackson.databind.JacksonModule with
      io.swarm4j.jackson.SwarmJackson3Module;
}
