package io.swarm4j.docker.internal.server;

import io.swarm4j.agent.Container.ProbeResult;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.internal.NetProbe;
import io.swarm4j.agent.internal.TaskConnection;
import io.swarm4j.docker.internal.kernel.KernelNetworking;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Ip;
import io.swarm4j.model.TaskId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Connects probes and clients to the ports of one running container. This class is thread-safe, and
 * its methods block.
 */
final class ContainerSockets {
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);

  private final ServerTools server;
  private final TaskId task;
  private final Ip address;
  private final boolean onOverlay;
  private volatile @Nullable InetAddress source;

  /**
   * Creates an instance for a container at an address.
   *
   * @param onOverlay whether the swarm has assigned that address
   */
  ContainerSockets(ServerTools server, TaskId task, Ip address, boolean onOverlay) {
    this.server = server;
    this.task = task;
    this.address = address;
    this.onOverlay = onOverlay;
  }

  Interaction connect(int port, ExecStreams streams) throws IOException, InterruptedException {
    return TaskConnection.open(
        source(), target(port, CONNECT_LIMIT), streams, server.common().work());
  }

  ProbeResult probe(Probe.Http probe, Duration timeout) throws IOException, InterruptedException {
    InetSocketAddress at = target(probe.port(), timeout);
    return NetProbe.http(source(), at.getAddress(), at.getPort(), probe.path(), timeout);
  }

  ProbeResult probe(Probe.Tcp probe, Duration timeout) throws IOException, InterruptedException {
    InetSocketAddress at = target(probe.port(), timeout);
    return NetProbe.tcp(source(), at.getAddress(), at.getPort(), timeout);
  }

  private InetSocketAddress target(int port, Duration limit)
      throws IOException, InterruptedException {
    RoutesToContainers routes = server.networks().routes();
    return routes == null
        ? new InetSocketAddress(address.toInetAddress(), port)
        : routes.connect(task, port, limit);
  }

  /**
   * Returns the source address for a connection to the container, or null to let the operating
   * system choose it. With the kernel data plane, this also moves the calling thread into the
   * host's network namespace.
   *
   * <p>The host routes a packet into an overlay network only if the packet comes from the host's
   * own address on that overlay. Any other packet would leave through the default route.
   */
  private @Nullable InetAddress source() throws SocketException {
    KernelNetworking kernel = server.kernel();
    if (kernel == null) {
      return null;
    }
    kernel.enterHost();
    if (source == null) {
      source = KernelNetworking.sourceFor(address);
    }
    if (source == null && onOverlay) {
      throw new NoRouteToHostException(
          "the node cannot reach the container at "
              + address
              + " because its host has no address on that overlay network");
    }
    return source;
  }
}
