/**
 * The core of Swarm4J, which contains the data model, the state store, and the logic of managers
 * and agents.
 */
module io.swarm4j.core {
  requires java.management;
  requires java.naming;
  requires org.slf4j;
  requires static jdk.management;

  exports io.swarm4j.agent;
  exports io.swarm4j.agent.jvm;
  exports io.swarm4j.event;
  exports io.swarm4j.model;
  exports io.swarm4j.security;
  exports io.swarm4j.store;
  exports io.swarm4j.store.seal;
  exports io.swarm4j.stream;
  exports io.swarm4j.time;

  exports io.swarm4j.agent.internal to
      io.swarm4j,
      io.swarm4j.docker,
      io.swarm4j.engine,
      io.swarm4j.network,
      io.swarm4j.node,
      io.swarm4j.process,
      io.swarm4j.programs,
      io.swarm4j.raft,
      io.swarm4j.server,
      io.swarm4j.spring;
  exports io.swarm4j.agent.internal.protocol to
      io.swarm4j,
      io.swarm4j.node;
  exports io.swarm4j.archive.internal to
      io.swarm4j,
      io.swarm4j.docker,
      io.swarm4j.engine,
      io.swarm4j.process;
  exports io.swarm4j.assembly.internal to
      io.swarm4j,
      io.swarm4j.node;
  exports io.swarm4j.dispatcher.internal to
      io.swarm4j,
      io.swarm4j.network,
      io.swarm4j.node;
  exports io.swarm4j.event.internal to
      io.swarm4j,
      io.swarm4j.engine;
  exports io.swarm4j.formation.internal to
      io.swarm4j,
      io.swarm4j.node;
  exports io.swarm4j.model.internal to
      io.swarm4j,
      io.swarm4j.docker,
      io.swarm4j.engine,
      io.swarm4j.junit,
      io.swarm4j.micrometer,
      io.swarm4j.network,
      io.swarm4j.node,
      io.swarm4j.process,
      io.swarm4j.programs,
      io.swarm4j.raft,
      io.swarm4j.scheduler,
      io.swarm4j.server,
      io.swarm4j.spring;
  exports io.swarm4j.orchestrator.internal to
      io.swarm4j,
      io.swarm4j.network,
      io.swarm4j.node,
      io.swarm4j.scheduler,
      io.swarm4j.server;
  exports io.swarm4j.os.internal to
      io.swarm4j,
      io.swarm4j.docker,
      io.swarm4j.engine,
      io.swarm4j.junit,
      io.swarm4j.network,
      io.swarm4j.node,
      io.swarm4j.process,
      io.swarm4j.programs,
      io.swarm4j.raft,
      io.swarm4j.server;
  exports io.swarm4j.security.internal to
      io.swarm4j.engine,
      io.swarm4j.node,
      io.swarm4j.raft,
      io.swarm4j.server;
  exports io.swarm4j.store.internal to
      io.swarm4j,
      io.swarm4j.docker,
      io.swarm4j.engine,
      io.swarm4j.junit,
      io.swarm4j.micrometer,
      io.swarm4j.network,
      io.swarm4j.node,
      io.swarm4j.raft,
      io.swarm4j.server,
      io.swarm4j.spring;
  exports io.swarm4j.store.internal.codec to
      io.swarm4j,
      io.swarm4j.node,
      io.swarm4j.raft;
  exports io.swarm4j.store.internal.collections to
      io.swarm4j;
  exports io.swarm4j.store.internal.file to
      io.swarm4j,
      io.swarm4j.node,
      io.swarm4j.process,
      io.swarm4j.raft;
  exports io.swarm4j.store.internal.history to
      io.swarm4j;
  exports io.swarm4j.store.internal.queue to
      io.swarm4j;
  exports io.swarm4j.store.internal.seal to
      io.swarm4j,
      io.swarm4j.node,
      io.swarm4j.raft;
  exports io.swarm4j.stream.internal to
      io.swarm4j;
  exports io.swarm4j.text.internal to
      io.swarm4j,
      io.swarm4j.engine,
      io.swarm4j.network,
      io.swarm4j.server;
  exports io.swarm4j.time.internal to
      io.swarm4j,
      io.swarm4j.docker,
      io.swarm4j.engine,
      io.swarm4j.network,
      io.swarm4j.node,
      io.swarm4j.process,
      io.swarm4j.programs,
      io.swarm4j.raft,
      io.swarm4j.server;
  exports io.swarm4j.volume.internal to
      io.swarm4j,
      io.swarm4j.docker,
      io.swarm4j.engine,
      io.swarm4j.node,
      io.swarm4j.scheduler;
  exports io.swarm4j.write.internal to
      io.swarm4j,
      io.swarm4j.micrometer,
      io.swarm4j.node;
}
