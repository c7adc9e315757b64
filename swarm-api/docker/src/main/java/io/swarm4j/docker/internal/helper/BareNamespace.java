package io.swarm4j.docker.internal.helper;

import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.internal.runtime.PacketFaults.Connection;
import io.swarm4j.model.Ip;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The network namespace of a container that has no helper of its own. A helper that sees the
 * processes of the engine's host lists the sockets. Connections take the {@link DirectRoute}, or
 * else pass through a helper that all containers of a network share.
 *
 * <p>The engine creates the namespace anew at each start of the container. The container's
 * addresses are reserved, so one instance serves all these runs. This class is thread-safe.
 */
public final class BareNamespace implements NamespaceAccess {
  private final ContainerTools tools;
  private final String container;
  private final List<Place> places;
  private final Supplier<HelperContainer> observer;
  private final Map<String, Ip> addresses = new TreeMap<>();
  private final DirectRoute direct = new DirectRoute();
  private final Set<SocketChannel> clients = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<String> ended = new CompletableFuture<>();

  /** The container's first process on the engine's host, or 0 if that is not known. */
  private long pid;

  /** A network of the engine on which addresses can be reserved. */
  public interface SharedNetwork {
    String name();

    String id();

    /** Returns the helper of the network, and starts it if necessary. This method blocks. */
    HelperContainer helper() throws IOException;

    void release(Ip address);
  }

  /** An address that is reserved for one container. */
  public record Place(SharedNetwork network, Ip address) {
    public void release() {
      network.release(address);
    }
  }

  /**
   * Prepares the access to a container that has been created. If this JVM has no route to the
   * container, the helper of its network starts now, so that no client has to wait for it.
   *
   * @param places the container's addresses, of which there must be at least one
   * @param observer returns the helper that sees the processes of the engine's host
   */
  public BareNamespace(
      ContainerTools tools,
      String container,
      List<Place> places,
      Supplier<HelperContainer> observer)
      throws IOException {
    this.tools = tools;
    this.container = container;
    this.places =
        places.stream().sorted(Comparator.comparing(place -> place.network().name())).toList();
    this.observer = observer;
    for (Place place : places) {
      addresses.put(place.network().name(), place.address());
      direct.discover(place.address(), place.network().id());
    }
    if (!direct.exists()) {
      this.places.getFirst().network().helper();
    }
  }

  @Override
  public Map<String, Ip> addresses() {
    return addresses;
  }

  /** Forgets the process of the last run. Must be called before the container starts again. */
  public synchronized void expectStart() {
    pid = 0;
  }

  /** Checks whether the container has started since {@link #expectStart}. This method blocks. */
  public boolean hasStarted() throws IOException {
    return pid() != 0;
  }

  private synchronized long pid() throws IOException {
    if (pid == 0) {
      try {
        pid =
            Objects.requireNonNullElse(
                tools.onEngine().inspect(container).getState().getPidLong(), 0L);
      } catch (RuntimeException failure) {
        throw new IOException(EngineFailures.text(failure), failure);
      }
    }
    return pid;
  }

  @Override
  public List<Connection> sockets(String protocol, String states) throws IOException {
    long process = pid();
    return process == 0
        ? List.of()
        : observer.get().socketsOf(Long.toString(process), protocol, states);
  }

  @Override
  public HelperContainer helperFor(InetSocketAddress target) throws IOException {
    return places.stream()
        .filter(place -> place.address().equals(Ip.of(target.getAddress())))
        .findFirst()
        .orElse(places.getFirst())
        .network()
        .helper();
  }

  @Override
  public void connect(SocketChannel local, InetSocketAddress target, KafkaAddresses kafka)
      throws IOException {
    clients.add(local);
    try {
      if (ended.isDone()) {
        throw new ConnectException("the container has ended"); // Another may have its address.
      } else if (!direct.join(local, target, kafka, tools.work())) {
        helperFor(target).connect(local, target, kafka);
      }
    } finally {
      clients.remove(local);
    }
  }

  @Override
  public CompletableFuture<String> ended() {
    return ended;
  }

  @Override
  public boolean isIdle() {
    return clients.isEmpty();
  }

  @Override
  public void close() {
    if (ended.complete("its container has ended")) {
      direct.close();
      clients.forEach(DirectRoute::abort);
      if (tools.engine().isPodman()) {
        HelperContainer.stop(tools, container);
      }
      places.forEach(Place::release);
    }
  }
}
