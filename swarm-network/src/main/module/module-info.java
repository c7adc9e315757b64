/** Address and port allocation, service discovery, load balancing and the data planes. */
module io.swarm4j.network {
  requires transitive io.swarm4j.core;
  requires org.slf4j;
  // The relocated copy of Netty in this module needs the following modules.
  requires java.logging;
  requires java.naming;
  requires jdk.unsupported;

  exports io.swarm4j.network.dataplane;
  exports io.swarm4j.network.ipam;

  exports io.swarm4j.network.internal to
      io.swarm4j,
      io.swarm4j.docker,
      io.swarm4j.engine,
      io.swarm4j.node;
  exports io.swarm4j.network.internal.allocator to
      io.swarm4j;
  exports io.swarm4j.network.internal.dataplane to
      io.swarm4j,
      io.swarm4j.engine,
      io.swarm4j.node;
  exports io.swarm4j.network.internal.dns to
      io.swarm4j,
      io.swarm4j.docker,
      io.swarm4j.node;
  exports io.swarm4j.network.internal.endpoint to
      io.swarm4j,
      io.swarm4j.node;
  exports io.swarm4j.network.internal.ipam to
      io.swarm4j,
      io.swarm4j.engine,
      io.swarm4j.node;
  exports io.swarm4j.network.internal.kernel to
      io.swarm4j.docker;
  exports io.swarm4j.network.internal.lb to
      io.swarm4j.docker;
  exports io.swarm4j.network.internal.ports to
      io.swarm4j,
      io.swarm4j.node;
}
