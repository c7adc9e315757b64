/** Address and port allocation, service discovery, load balancing and the data planes. */
module io.swarm4j.network {
  requires transitive io.swarm4j.core;
  requires org.slf4j;
  // The relocated copy of Netty in this module needs the following modules.
  requires java.logging;
  requires java.naming;
  requires jdk.unsupported;

  exports io.swarm4j.network.dataplane;
  exports io.swarm4j.network.dataplane.kernel;
  exports io.swarm4j.network.ipam;
  exports io.swarm4j.network.lb;
  exports io.swarm4j.network to
      io.swarm4j,
      io.swarm4j.docker,
      io.swarm4j.engine,
      io.swarm4j.node;
  exports io.swarm4j.network.allocator to
      io.swarm4j,
      io.swarm4j.node;
  exports io.swarm4j.network.dns to
      io.swarm4j,
      io.swarm4j.docker,
      io.swarm4j.node;
  exports io.swarm4j.network.endpoint to
      io.swarm4j,
      io.swarm4j.node;
  exports io.swarm4j.network.internal to
      io.swarm4j,
      io.swarm4j.docker;
  exports io.swarm4j.network.ports to
      io.swarm4j,
      io.swarm4j.node;
}
