package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Probes the declared TCP ports of a started task until the task listens on them. This class is
 * confined to the agent's loop.
 *
 * <p>The task must listen on the target port of every published port. It must also listen on at
 * least one port, even if none is published. Once both conditions hold, the watch waits only a few
 * more seconds for the remaining exposed ports. Those may never open, as with a debugger's port.
 *
 * <p>A service of a {@link ComposeProject} need not open all its published ports, so they are
 * treated like exposed ports.
 */
final class PortWatch implements AutoCloseable {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(5);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  /**
   * How long a task that already listens on its required ports is given to open its other exposed
   * ports.
   */
  private static final Duration SPARE_PORT_TIMEOUT = Duration.ofSeconds(3);

  /** A round probes at most twice this many ports, because each probe can take a thread. */
  private static final int PORTS_OF_GROUP = 8;

  private final Loop loop;
  private final Container container;
  private final Set<Integer> published;
  private final Runnable changed;
  private final Set<Integer> open = new HashSet<>();
  private @Nullable Integer awaited;
  private Duration pause = FIRST_PAUSE;
  private Timer next = Timer.NONE;
  private @Nullable Timer spareTimeout;
  private int rotation;
  private boolean closed;

  /**
   * Starts probing the task's declared ports.
   *
   * @param changed runs whenever the result of {@link #awaited} changes, but never during this
   *     constructor
   */
  PortWatch(Loop loop, Container container, ServiceSpec service, Runnable changed) {
    this.loop = loop;
    this.container = container;
    this.published =
        service.endpoint().ports().stream()
            .filter(port ->
                port.protocol() == PortSpec.Protocol.TCP && !ComposeProject.includes(service))
            .map(PortSpec::target)
            .collect(Collectors.toSet());
    this.changed = changed;
    this.awaited = mostWanted(closedPorts());
    if (awaited != null) {
      next = loop.schedule(pause, this::probe);
    }
  }

  /**
   * Returns a declared port that the task must still open before it counts as ready, or null if
   * there is no such port.
   */
  @Nullable Integer awaited() {
    return awaited;
  }

  private List<Integer> closedPorts() {
    return container.awaitedPorts().stream().filter(port -> !open.contains(port)).toList();
  }

  private @Nullable Integer mostWanted(List<Integer> ports) {
    return ports.stream()
        .filter(published::contains)
        .findFirst()
        .orElse(ports.isEmpty() ? null : ports.getFirst());
  }

  /** Returns the first closed ports, and a group of the others that changes with each round. */
  private List<Integer> portsOfRound() {
    List<Integer> all = closedPorts();
    if (all.size() <= 2 * PORTS_OF_GROUP) {
      return all;
    }
    rotation = rotation + PORTS_OF_GROUP < all.size() ? rotation + PORTS_OF_GROUP : PORTS_OF_GROUP;
    return Stream.concat(
            all.stream().limit(PORTS_OF_GROUP), all.stream().skip(rotation).limit(PORTS_OF_GROUP))
        .toList();
  }

  private void probe() {
    List<Integer> ports = portsOfRound();
    List<CompletableFuture<Boolean>> probes =
        ports.stream()
            .map(port -> container.listensOn(port, PROBE_TIMEOUT).toCompletableFuture())
            .map(probe -> probe.exceptionally(_ -> false))
            .toList();
    var _ =
        CompletableFuture.allOf(probes.toArray(CompletableFuture[]::new))
            .thenRunAsync(() -> probed(ports, probes), loop);
  }

  private void probed(List<Integer> ports, List<CompletableFuture<Boolean>> probes) {
    if (closed) {
      return;
    }
    int known = open.size();
    for (int i = 0; i < ports.size(); i++) {
      if (probes.get(i).join()) {
        open.add(ports.get(i));
      }
    }
    Integer port = mostWanted(closedPorts());
    if (port != null) {
      // Probe the ports again after a pause. The pause grows by only an eighth each time, so that
      // the delay in noticing an open port stays small compared with the task's startup time.
      next =
          loop.schedule(open.size() - known >= PORTS_OF_GROUP ? Duration.ZERO : pause, this::probe);
      pause = pause.compareTo(MAX_PAUSE) < 0 ? pause.plus(pause.dividedBy(8)) : pause;
      if (spareTimeout == null && !open.isEmpty() && !published.contains(port)) {
        spareTimeout = loop.schedule(SPARE_PORT_TIMEOUT, () -> await(null));
      }
    }
    await(port);
  }

  private void await(@Nullable Integer port) {
    if (port == null) {
      close();
    }
    if (port == null || !port.equals(awaited)) {
      awaited = port;
      changed.run();
    }
  }

  @Override
  public void close() {
    closed = true;
    next.cancel();
    if (spareTimeout != null) {
      spareTimeout.cancel();
    }
  }
}
