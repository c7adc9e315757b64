package io.swarm4j.docker.internal.pod;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.TaskAddresses;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.helper.PortBridge;
import io.swarm4j.model.PortSpec;
import io.swarm4j.time.internal.Backoff;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the swarm's {@link PortMap} up to date with the ports on which the container of one task
 * listens. The container is polled, at first often and then once a second. This class is
 * thread-safe.
 */
final class PodPorts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PodPorts.class);

  private final TaskContext task;
  private final PortBridge bridge;
  private final ContainerTools tools;
  private final Backoff pauses = Backoff.doubling(Duration.ofMillis(100), Duration.ofSeconds(1));
  private final Set<Integer> streamPorts = new TreeSet<>();
  private Consumer<Integer> listener = _ -> {};
  private @Nullable CompletableFuture<Set<Integer>> scan;
  private boolean closed;

  PodPorts(TaskContext task, PortBridge bridge, ContainerTools tools) {
    this.task = task;
    this.bridge = bridge;
    this.tools = tools;
  }

  /** Maps the published UDP ports, for which no readiness check waits, and starts the polling. */
  void begin() throws IOException {
    for (PortSpec port : task.service().endpoint().ports()) {
      if (port.protocol() == PortSpec.Protocol.UDP) {
        map(port.target(), false);
      }
    }
    pollLater();
  }

  private synchronized void pollLater() {
    if (!closed) {
      tools.loop().schedule(pauses.next(), this::beginPoll);
    }
  }

  private synchronized void beginPoll() {
    if (!closed) { // The swarm may have closed its workers since.
      tools.work().execute(this::poll);
    }
  }

  private void poll() {
    try {
      scanStreams();
      for (int port : bridge.datagramPorts()) {
        map(port, false);
      }
    } catch (IOException failure) {
      LOG.debug("the ports of task={} could not be read", task.name(), failure);
    }
    pollLater();
  }

  /**
   * Maps and returns the TCP ports on which the container listens. Concurrent calls share a scan.
   */
  synchronized CompletionStage<Set<Integer>> scan() {
    if (scan == null || scan.isDone()) {
      scan = tools.work().call(this::scanStreams);
    }
    return scan;
  }

  /** Maps and returns the TCP ports on which the container listens now. This method blocks. */
  Set<Integer> scanStreams() throws IOException {
    Set<Integer> ports = bridge.streamPorts();
    for (int port : ports) {
      map(port, true);
    }
    return ports;
  }

  private synchronized void map(int port, boolean stream) throws IOException {
    PortMap map = TaskAddresses.sharedBy(task);
    if (!closed && map != null && (!bridge.isOnHost() || isDeclared(port))) {
      map.opened(TaskAddresses.assigned(task), port, bridge.open(port).getPort());
      if (stream && streamPorts.add(port)) {
        listener.accept(port);
      }
    }
  }

  private boolean isDeclared(int port) {
    return task.service().task().container().exposedPorts().contains(port)
        || task.service().endpoint().ports().stream().anyMatch(each -> each.target() == port);
  }

  synchronized boolean hasListened() {
    return !streamPorts.isEmpty();
  }

  synchronized void onPort(Consumer<Integer> newListener) {
    listener = newListener;
    streamPorts.forEach(newListener);
  }

  /** Returns the address on this machine that leads to a port of the container. */
  InetSocketAddress reach(int port) throws IOException {
    return bridge.open(port);
  }

  @Override
  public synchronized void close() {
    PortMap map = TaskAddresses.sharedBy(task);
    if (!closed && map != null) {
      TaskAddresses.assigned(task).forEach(map::closed);
    }
    closed = true;
  }
}
