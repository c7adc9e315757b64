package io.swarm4j.internal.faults;

import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.internal.Relays;
import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.internal.BackendRelays;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.internal.Callbacks;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens relay ports for tasks and for the load balancer, and closes a task's ports when the task
 * exits. A relay is a local proxy that applies injected network faults to the traffic that it
 * forwards.
 *
 * <p>This class is thread-safe. The table of open ports is accessed only on the thread of the
 * {@link RelayLoop}.
 */
final class TaskRelays implements BackendRelays {
  /**
   * How long {@link #dial} waits to learn whether the destination refuses a connection. The answer
   * can take longer, for example if the destination's accept queue is full.
   */
  private static final long DIAL_MILLIS = 100;

  private final RelayLoop loop;
  private final Rules rules;
  private final LocalTasks tasks;
  private final Routes routes;
  private final Outages outages;
  private final RelaySockets streamCallers = new RelaySockets();
  private final RelaySockets datagramCallers = new RelaySockets();
  private final Map<Key, Opened> ports = new HashMap<>();

  private enum Use {
    STREAMS,
    GATE,
    DATAGRAMS
  }

  /**
   * The key under which an open relay port is cached for reuse.
   *
   * @param owner the task whose exit closes the port
   */
  private record Key(TaskId owner, Use use, Peer from, InetSocketAddress destination) {}

  private record Opened(RelayLoop.Relay relay, InetSocketAddress address) {}

  TaskRelays(RelayLoop loop, Routes routes, Outages outages) {
    this.outages = outages;
    this.loop = loop;
    this.rules = routes.rules();
    this.tasks = routes.tasks();
    this.routes = routes;
    tasks.onEnd(task -> loop.execute(() -> closePortsOf(task.id())));
  }

  private void closePortsOf(TaskId task) {
    for (Key key : List.copyOf(ports.keySet())) {
      if (key.owner().equals(task)) {
        Objects.requireNonNull(ports.remove(key)).relay().close();
      }
    }
  }

  /**
   * Returns a name resolver that delegates to {@code names} and also implements {@code Relays}.
   * Through that interface, a runtime obtains the proxies that apply injected network faults to a
   * task's traffic.
   */
  NameResolver wrapResolver(NameResolver names) {
    return new RelayedNames(names);
  }

  /** Opens a {@link SocksProxy}, which lasts as long as the relay loop, and returns its address. */
  InetSocketAddress openProxy() throws IOException {
    return call(
        result -> result.complete(SocksProxy.open(loop, new NamedRoutes(routes), this::relay)));
  }

  /**
   * Returns a connection that carries the data of the application's connection to a task, subject
   * to the faults between the two.
   */
  Socket relayed(Peer task, Socket direct, ThreadFactory threads) throws IOException {
    SocketBridge bridge = new SocketBridge(direct, threads);
    Route route =
        new Route(
            Peer.ofApplication(task.node()), task, Route.Kind.DIRECT, null, null, bridge.address());
    Socket socket = new Socket(Proxy.NO_PROXY);
    try {
      InetSocketAddress entrance =
          call(result -> {
            StreamRelay relay = relay(route);
            Callbacks.thenRun(relay.ended(), () -> Closeables.quietly(bridge));
            result.complete(RelayPort.single(loop, relay).address());
          });
      socket.setTcpNoDelay(true);
      socket.connect(entrance);
      return socket;
    } catch (IOException | RuntimeException failure) {
      Closeables.quietly(socket);
      Closeables.quietly(bridge);
      throw failure;
    }
  }

  private StreamRelay relay(Route route) {
    StreamRelay relay = new StreamRelay(loop, rules, streamCallers, route);
    loop.add(relay);
    return relay;
  }

  /**
   * Opens a relay for one connection and returns the address that the caller must connect to. The
   * relay connects to the destination first, so that a refused connection can be reported to the
   * caller.
   *
   * @throws ConnectException if the destination refuses the connection
   */
  private InetSocketAddress dial(Route route) throws IOException {
    StreamRelay relay = call(result -> result.complete(relay(route)));
    try {
      if (rules.connects(route.from(), route.to())
          && !relay.dialled().get(DIAL_MILLIS, TimeUnit.MILLISECONDS)
          && rules.connects(route.from(), route.to())) {
        loop.execute(relay::close);
        throw new ConnectException("Connection refused");
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException undecided) {
      // It is not known yet whether the destination accepts the connection, so the relay keeps
      // connecting in the background. If the destination refuses later, the relay resets the
      // caller's connection.
    }
    return call(result -> result.complete(RelayPort.single(loop, relay).address()));
  }

  private InetSocketAddress port(Key key, Supplier<@Nullable Route> route, Route first)
      throws IOException {
    Supplier<Route> latest = () -> Objects.requireNonNullElse(route.get(), first);
    return call(result -> {
      Opened opened = ports.get(key);
      if (opened == null) {
        opened = open(key.use(), latest);
        ports.put(key, opened);
      }
      loop.advance(opened.relay());
      result.complete(opened.address());
    });
  }

  private Opened open(Use use, Supplier<Route> route) throws IOException {
    if (use == Use.DATAGRAMS) {
      DatagramRelay relay = DatagramRelay.open(loop, rules, datagramCallers, route);
      return new Opened(relay, relay.address());
    }
    Supplier<StreamRelay> relays = () -> relay(route.get());
    RelayPort port =
        use == Use.GATE
            ? RelayPort.gate(loop, relays, () -> routes.wouldBlock(route.get()))
            : RelayPort.shared(loop, relays);
    return new Opened(port, port.address());
  }

  private <T> T call(RelayLoop.Work<T> work) throws IOException {
    CompletableFuture<T> result = loop.submit(work);
    try {
      return result.get();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(
          "the thread was interrupted while it opened a network relay for fault injection");
    } catch (ExecutionException failed) {
      throw new IOException(
          "a network relay for fault injection cannot be opened: " + failed.getCause(), failed);
    }
  }

  /**
   * Returns the address of the proxy through which the load balancer must connect to a backend, so
   * that injected faults affect the connection.
   *
   * <p>During a partition, the proxy accepts the connection but passes no data. If the connection
   * failed instead, the load balancer would try other backends and finally reset its client's
   * connection.
   */
  @Override
  public InetSocketAddress connect(Choice choice) throws IOException {
    return dial(route(choice, streamCallers));
  }

  @Override
  public InetSocketAddress datagrams(Choice choice) throws IOException {
    Route route = route(choice, datagramCallers);
    TaskId backend = TaskId.parse(choice.backend());
    return port(
        new Key(backend, Use.DATAGRAMS, route.from(), choice.address()), () -> route, route);
  }

  @Override
  public void closePortsWith(PortCloser closer) {
    outages.closePortsWith(closer);
  }

  private Route route(Choice choice, RelaySockets callers) throws IOException {
    Peer backend = routes.peerOf(TaskId.parse(choice.backend()));
    Optional<Route> front =
        call(result -> {
          RelaySockets.Caller caller = callers.at(choice.client());
          if (caller != null && caller.route().kind() == Route.Kind.VIRTUAL) {
            caller.balanced().accept(backend);
          }
          result.complete(Optional.ofNullable(caller).map(RelaySockets.Caller::route));
        });
    Peer from = front.map(Route::behindBalancer).orElseGet(() -> routes.client(choice.frontend()));
    return new Route(from, backend, Route.Kind.DIRECT, null, null, choice.address());
  }

  final class RelayedNames implements NameResolver, Relays {
    private final NameResolver names;

    RelayedNames(NameResolver names) {
      this.names = names;
    }

    @Override
    public void covers(TaskId task) {
      tasks.covered(task);
    }

    @Override
    public void hasForeignNetwork(TaskId task) {
      tasks.markForeignNetwork(task);
    }

    @Override
    public void calls(TaskId task, Supplier<Map<InetSocketAddress, String>> destinations) {
      tasks.calls(task, destinations);
    }

    @Override
    public void hasDisk(TaskId task, Consumer<Boolean> eraseAtEnd) {
      tasks.hasDisk(task, eraseAtEnd);
    }

    @Override
    public void resolved(TaskId task) {
      tasks.resolved(task);
    }

    @Override
    public @Nullable InetSocketAddress connect(TaskId task, InetSocketAddress destination)
        throws IOException {
      return relayFor(task, destination, null);
    }

    @Override
    public @Nullable InetSocketAddress streams(TaskId task, InetSocketAddress destination)
        throws IOException {
      return relayFor(task, destination, Use.STREAMS);
    }

    @Override
    public @Nullable InetSocketAddress datagrams(TaskId task, InetSocketAddress destination)
        throws IOException {
      if (datagramCallers.at(destination) != null) {
        // Sends the datagram directly, because its destination is a relay's socket. The datagram is
        // a reply, which that relay passes back to the original sender.
        return null;
      }
      Ip sender = sender(destination.getPort());
      return sender != null && sender.toInetAddress().equals(destination.getAddress())
          ? new InetSocketAddress(RelayPort.ANY.getAddress(), destination.getPort())
          : relayFor(task, destination, Use.DATAGRAMS);
    }

    @Override
    public @Nullable Ip caller(int machinePort) {
      return streamCallers.taskAt(machinePort);
    }

    @Override
    public @Nullable Ip sender(int machinePort) {
      return datagramCallers.taskAt(machinePort);
    }

    /**
     * Returns the address of the relay through which a task must connect to a destination. The
     * relay applies the injected network faults. Returns null if no fault can affect traffic to
     * that destination.
     *
     * @param use the kind of traffic, if the relay's port is to be reused for further traffic to
     *     this destination. It is null if the relay is needed for only one TCP connection
     */
    private @Nullable InetSocketAddress relayFor(
        TaskId id, InetSocketAddress destination, @Nullable Use use) throws IOException {
      LocalTask task = tasks.get(id);
      if (task == null) {
        throw new ConnectException("task " + id + " has ended");
      }
      tasks.relayed(id);
      Route route = routes.of(task, destination);
      if (route == null) {
        return null;
      }
      Use needed = use != Use.DATAGRAMS && routes.isBlocked(route) ? Use.GATE : use;
      return needed == null
          ? dial(route)
          : port(
              new Key(id, needed, task.peer(), destination),
              () -> routes.of(task, destination),
              route);
    }

    @Override
    public List<Ip> resolve(String name, List<NetworkId> networks) {
      return names.resolve(name, networks);
    }

    @Override
    public List<Ip> servers(List<NetworkId> networks) {
      return names.servers(networks);
    }

    @Override
    public boolean isLocal(Ip address) {
      return names.isLocal(address);
    }

    @Override
    public @Nullable PortMap ports() {
      return names.ports();
    }
  }
}
