/** Runs a swarm embedded in the application's JVM. The entry point is {@link io.swarm4j.Swarm}. */
module io.swarm4j {
  requires transitive io.swarm4j.core;
  requires transitive io.swarm4j.network;
  requires transitive io.swarm4j.scheduler;
  requires java.management;
  requires org.slf4j;
  requires org.snakeyaml.engine;

  exports io.swarm4j;
  exports io.swarm4j.compose;
  exports io.swarm4j.internal.admission to
      io.swarm4j.engine,
      io.swarm4j.node,
      io.swarm4j.spring;
  exports io.swarm4j.internal.api to
      io.swarm4j.engine,
      io.swarm4j.micrometer,
      io.swarm4j.node,
      io.swarm4j.server;
  exports io.swarm4j.internal.assembly to
      io.swarm4j.node;
  exports io.swarm4j.internal.explain to
      io.swarm4j.engine;
  exports io.swarm4j.internal.jobs to
      io.swarm4j.spring;
  exports io.swarm4j.internal.network to
      io.swarm4j.node;
  exports io.swarm4j.internal.workers to
      io.swarm4j.node,
      io.swarm4j.spring;
  exports io.swarm4j.internal to
      io.swarm4j.docker,
      io.swarm4j.engine,
      io.swarm4j.junit,
      io.swarm4j.node,
      io.swarm4j.process,
      io.swarm4j.programs,
      io.swarm4j.server,
      io.swarm4j.spring;

  uses io.swarm4j.StandIn;
  uses io.swarm4j.internal.ContainerRuntimes.Provider;
  uses io.swarm4j.internal.ProgramImages.Provider;
  uses io.swarm4j.store.ReplicatedLogs;
}
