/**
 * Runs unmodified programs, such as executable jars and native commands, as the tasks of a swarm.
 */
module io.swarm4j.programs {
  requires transitive io.swarm4j;
  requires io.swarm4j.process;
  requires java.instrument;
  requires java.management;
  requires org.slf4j;

  provides io.swarm4j.internal.runtime.ProgramImages.Provider with
      io.swarm4j.programs.internal.ProgramProvider;
}
