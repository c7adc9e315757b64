/**
 * Provides a runtime that runs tasks as operating system processes of the host.
 */
module io.swarm4j.process {
  requires transitive io.swarm4j;
  requires org.slf4j;

  exports io.swarm4j.process;
  exports io.swarm4j.process.internal to
      io.swarm4j.programs;
}
