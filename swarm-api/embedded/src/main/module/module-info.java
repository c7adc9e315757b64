/**
 * Runs a swarm embedded in the application's JVM, or simulates one on virtual time. The entry point
 * is {@link io.swarm4j.Swarm}.
 */
module io.swarm4j {
  requires transitive io.swarm4j.core;
  requires transitive io.swarm4j.network;
  requires transitive io.swarm4j.scheduler;
  requires java.management;
  requires org.slf4j;
  requires org.snakeyaml.engine;

  exports io.swarm4j;
  exports io.swarm4j.compose;
  exports io.swarm4j.sim;

  exports io.swarm4j.internal.admission to
      io.swarm4j.engine,
      io.swarm4j.node,
      io.swarm4j.spring;
  exports io.swarm4j.internal.assembly to
      io.swarm4j.node;
  exports io.swarm4j.internal.calls to
      io.swarm4j.docker,
      io.swarm4j.node;
  exports io.swarm4j.internal.explain to
      io.swarm4j.engine;
  exports io.swarm4j.internal.host to
      io.swarm4j.engine,
      io.swarm4j.junit,
      io.swarm4j.node,
      io.swarm4j.spring;
  exports io.swarm4j.internal.jobs to
      io.swarm4j.micrometer,
      io.swarm4j.spring;
  exports io.swarm4j.internal.leader to
      io.swarm4j.engine,
      io.swarm4j.node;
  exports io.swarm4j.internal.network to
      io.swarm4j.node;
  exports io.swarm4j.internal.nodes to
      io.swarm4j.engine,
      io.swarm4j.node;
  exports io.swarm4j.internal.runtime to
      io.swarm4j.docker,
      io.swarm4j.engine,
      io.swarm4j.junit,
      io.swarm4j.node,
      io.swarm4j.programs,
      io.swarm4j.server;
  exports io.swarm4j.internal.scopes to
      io.swarm4j.engine;
  exports io.swarm4j.internal.services to
      io.swarm4j.docker,
      io.swarm4j.engine,
      io.swarm4j.node;
  exports io.swarm4j.internal.stacks to
      io.swarm4j.server;
  exports io.swarm4j.internal.streams to
      io.swarm4j.node;
  exports io.swarm4j.internal.workers to
      io.swarm4j.node,
      io.swarm4j.spring;

  uses io.swarm4j.StandIn;
  uses io.swarm4j.internal.runtime.ContainerRuntimes.Provider;
  uses io.swarm4j.internal.runtime.ProgramImages.Provider;
  uses io.swarm4j.store.internal.ReplicatedLogs;
}
