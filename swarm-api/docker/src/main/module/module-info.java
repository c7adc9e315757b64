/** Runs tasks as containers on a Docker Engine or Podman. */
module io.swarm4j.docker {
  requires transitive io.swarm4j;
  requires com.fasterxml.jackson.core;
  requires com.fasterxml.jackson.databind;
  requires com.github.dockerjava.api;
  requires com.github.dockerjava.core;
  requires com.github.dockerjava.transport;
  requires org.apache.commons.compress; // docker-java needs it, but has no module descriptor.
  requires org.apache.httpcomponents.core5.httpcore5;
  requires org.slf4j;

  exports io.swarm4j.docker;

  provides io.swarm4j.internal.runtime.ContainerRuntimes.Provider with
      io.swarm4j.docker.internal.RuntimeProvider;
}
