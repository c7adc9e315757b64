package io.swarm4j.docker.internal.helper;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.HostConfig;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.HijackedStream;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.DockerHealthChecks;
import io.swarm4j.docker.internal.container.NamedLogConfig;
import io.swarm4j.docker.internal.helper.HelperChannel.Frame;
import io.swarm4j.docker.internal.helper.HelperChannel.Type;
import io.swarm4j.internal.runtime.PacketFaults;
import io.swarm4j.internal.runtime.PacketFaults.Connection;
import io.swarm4j.model.Ip;
import io.swarm4j.model.TaskSpec.LogDriver;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running helper container, which opens sockets and diverts packets in its network namespace on
 * behalf of this JVM. That traffic passes through the engine's API, so the JVM needs no route to
 * the container. TCP connections take the {@link DirectRoute} if there is one. The helper exits
 * when the connection ends, even if the JVM was killed.
 *
 * <p>This class is thread-safe. It owns a thread for each direction of its {@link HelperChannel},
 * and two threads for each {@link Tunnel}.
 */
public final class HelperContainer
    implements NamespaceAccess, PacketFaults.Namespace, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HelperContainer.class);
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);
  private static final int DNS_PORT = 53;
  private static final int ACCEPT_MILLIS = 30_000;

  private final ContainerTools tools;
  private final String id;
  private final HelperChannel channel;
  private final AtomicInteger lastChannel = new AtomicInteger(-1);
  private final Map<Integer, CompletableFuture<String>> requests = new ConcurrentHashMap<>();
  private final Map<Integer, Consumer<Frame>> receivers = new ConcurrentHashMap<>();
  private final Map<Integer, Tunnel> tunnels = new ConcurrentHashMap<>();
  private final Map<Integer, Acceptor> acceptors = new ConcurrentHashMap<>();
  private final Set<Integer> listening = new HashSet<>();
  private final CompletableFuture<String> ended = new CompletableFuture<>();
  private volatile boolean dismissed;
  private volatile boolean lost;
  private volatile Map<String, Ip> addresses = Map.of();
  private volatile Set<Ip> gateways = Set.of();
  private volatile Set<Ip> outside = Set.of();
  private final DirectRoute direct = new DirectRoute();
  private volatile Consumer<byte[]> packets = _ -> {};

  /** Decides where the connections go that the helper accepts on a port. */
  public interface Acceptor {
    /** Returns the address that this JVM must connect to. This method may block. */
    InetSocketAddress destination(Ip caller) throws IOException;
  }

  private HelperContainer(ContainerTools tools, String id, HelperChannel channel) {
    this.tools = tools;
    this.id = id;
    this.channel = channel;
  }

  /** Returns the command that creates a helper, to which the caller adds the network settings. */
  public static CreateContainerCmd command(EngineConnection engine, String image) {
    return engine
        .create(image)
        .withEntrypoint(commandLine())
        .withUser("0")
        .withStopSignal("SIGKILL")
        .withStdinOpen(true)
        .withStdInOnce(true)
        .withAttachStdin(true)
        .withHealthcheck(DockerHealthChecks.none())
        .withHostConfig(
            HostConfig.newHostConfig()
                .withNetworkMode("none")
                // The output is the traffic of the containers, which must not be stored.
                .withLogConfig(new NamedLogConfig(new LogDriver("none", Map.of()))));
  }

  /** Returns the command line of the helper's program, whose head describes the arguments. */
  public static String[] commandLine(String... arguments) {
    return Stream.concat(Stream.of("python3", "-I", "-S", "-c", program()), Stream.of(arguments))
        .toArray(String[]::new);
  }

  private static String program() {
    try (InputStream in = HelperContainer.class.getResourceAsStream("helper.py")) {
      return new String(Objects.requireNonNull(in, "helper.py").readAllBytes(), UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Starts a container that {@link #command} has created, and blocks until its program runs. */
  public static HelperContainer start(ContainerTools tools, String id) throws IOException {
    EngineConnection engine = tools.engine();
    String path = "/" + engine.version() + "/containers/" + id + "/attach";
    HijackedStream stream =
        HijackedStream.open(engine, path + "?stream=1&stdin=1&stdout=1&stderr=1", "");
    return greet(tools, id, stream, () -> tools.onEngine().start(id));
  }

  /** Starts another instance of the program in a running helper, and blocks until it runs. */
  public static HelperContainer join(ContainerTools tools, String id, String... arguments)
      throws IOException {
    EngineConnection engine = tools.engine();
    String command =
        engine
            .calls()
            .execCreateCmd(id)
            .withAttachStdin(true)
            .withAttachStdout(true)
            .withAttachStderr(true)
            .withCmd(commandLine(arguments))
            .exec()
            .getId();
    String path = "/" + engine.version() + "/exec/" + command + "/start";
    HijackedStream stream = HijackedStream.open(engine, path, "{\"Detach\":false,\"Tty\":false}");
    return greet(tools, id, stream, () -> {});
  }

  private static HelperContainer greet(
      ContainerTools tools, String id, HijackedStream stream, Runnable start) throws IOException {
    HelperContainer helper = new HelperContainer(tools, id, new HelperChannel(stream));
    CompletableFuture<String> greeting = helper.expect(0);
    try {
      tools.work().execute(helper.channel::write);
      tools.work().execute(helper::read);
      start.run();
      helper.await(greeting);
      helper.keepAlive();
      return helper;
    } catch (IOException | RuntimeException failure) {
      helper.channel.close();
      throw failure;
    }
  }

  /** Looks up the addresses that the engine has assigned to the helper. This method blocks. */
  public HelperContainer locate() {
    Map<String, Ip> found = new TreeMap<>();
    Set<Ip> ofHost = new HashSet<>();
    for (Map.Entry<String, ContainerNetwork> network :
        tools.onEngine().inspect(id).getNetworkSettings().getNetworks().entrySet()) {
      String address = network.getValue().getIpAddress();
      if (address != null && !address.isEmpty()) {
        found.put(network.getKey(), Ip.parse(address));
        direct.discover(Ip.parse(address), network.getValue().getNetworkID());
      }
      String gateway = network.getValue().getGateway();
      if (gateway != null && !gateway.isEmpty()) {
        ofHost.add(Ip.parse(gateway));
      }
    }
    addresses = found;
    gateways = ofHost;
    return this;
  }

  public String id() {
    return id;
  }

  /** Returns a stage that completes with an explanation when the helper has exited. */
  @Override
  public CompletableFuture<String> ended() {
    return ended;
  }

  /** Checks whether the connection to the helper has ended although this JVM did not close it. */
  public boolean isLost() {
    return lost;
  }

  /** Returns a future that completes when the helper has answered, or fails when it has ended. */
  public CompletableFuture<String> ping() {
    return send("ping");
  }

  /**
   * Sends an empty request regularly, because a proxy before the engine may close an idle
   * connection.
   */
  private void keepAlive() {
    if (!ended.isDone()) {
      channel.send(Frame.of(Type.REQUEST, 0, "ping"));
      tools.loop().schedule(KEEP_ALIVE, this::keepAlive);
    }
  }

  private void read() {
    String error = channel.read(this::dispatch);
    lost = !dismissed;
    channel.close();
    ended.complete("its helper container has exited" + (error.isEmpty() ? "" : ": " + error));
    requests.values().forEach(this::failIfEnded);
    tunnels.values().forEach(Tunnel::reset);
    direct.close();
  }

  private void dispatch(Frame frame) {
    switch (frame.type()) {
      case PACKET -> packets.accept(frame.payload().array());
      case ACCEPTED -> accepted(frame.channel(), frame.text().split(" ", -1));
      case ANSWER, FAILURE -> {
        CompletableFuture<String> request = requests.remove(frame.channel());
        if (request != null && frame.type() == Type.ANSWER) {
          request.complete(frame.text());
        } else if (request != null) {
          request.completeExceptionally(new IOException(frame.text()));
        }
      }
      default -> receivers.getOrDefault(frame.channel(), _ -> {}).accept(frame);
    }
  }

  // --- Requests ---

  private CompletableFuture<String> expect(int number) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    requests.put(number, answer);
    failIfEnded(answer);
    return answer;
  }

  private void failIfEnded(CompletableFuture<String> answer) {
    if (ended.isDone()) {
      answer.completeExceptionally(new IOException(ended.join()));
    }
  }

  /** Sends a request to the helper's program, and blocks until the program has answered. */
  public String ask(String request) throws IOException {
    return await(send(request));
  }

  private CompletableFuture<String> send(String request) {
    int number = lastChannel.addAndGet(2);
    CompletableFuture<String> answer = expect(number);
    channel.send(Frame.of(Type.REQUEST, number, request));
    return answer;
  }

  private String await(CompletableFuture<String> answer) throws IOException {
    try {
      return answer.get(tools.engine().answerLimit().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      throw new IOException(EngineFailures.text(failed), failed);
    } catch (TimeoutException silent) {
      throw new IOException("its helper container does not answer", silent);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the wait for a helper container was interrupted");
    }
  }

  @Override
  public List<Connection> sockets(String protocol, String states) throws IOException {
    return socketsOf("self", protocol, states);
  }

  /** Lists the sockets in the namespace of a process, or none if the process has ended. */
  List<Connection> socketsOf(String process, String protocol, String states) throws IOException {
    return ask("sockets " + process + " " + protocol + " " + states)
        .lines()
        .map(line -> line.split(" ", -1))
        .map(words -> new Connection(endpoint(words[0], words[1]), endpoint(words[2], words[3])))
        .toList();
  }

  private static InetSocketAddress endpoint(String address, String port) {
    return new InetSocketAddress(Ip.parse(address).toInetAddress(), Integer.parseInt(port));
  }

  // --- Connections ---

  @Override
  public HelperContainer helperFor(InetSocketAddress target) {
    return this;
  }

  @Override
  public void connect(SocketChannel local, InetSocketAddress target, KafkaAddresses kafka) {
    if (direct.join(local, target, kafka, tools.work())) {
      return;
    }
    int number = lastChannel.addAndGet(2);
    Tunnel tunnel = newTunnel(number, kafka);
    channel.send(connectFrame(number, "tcp", target));
    try {
      tunnel.run(local, tools.work());
    } finally {
      forget(number);
    }
  }

  /**
   * Connects to {@code target}, and returns a port of this machine whose first client is joined to
   * that connection. Unlike with {@link ForwardedPorts}, the caller thus learns of a refusal.
   */
  InetSocketAddress connectOnce(InetSocketAddress target, Duration limit)
      throws IOException, InterruptedException {
    int number = lastChannel.addAndGet(2);
    Tunnel tunnel = newTunnel(number, new KafkaAddresses(Map.of()));
    channel.send(connectFrame(number, "tcp", target));
    ServerSocketChannel listener = null;
    try {
      tunnel.awaitConnection(limit);
      listener = ServerSocketChannel.open();
      ServerSocket port =
          listener.bind(new InetSocketAddress(ForwardedPorts.LOCALHOST, 0)).socket();
      port.setSoTimeout(ACCEPT_MILLIS);
      InetSocketAddress local =
          new InetSocketAddress(ForwardedPorts.LOCALHOST, port.getLocalPort());
      tools.work().execute(() -> joinFirstClient(port, tunnel, number));
      return local;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      Closeables.quietly(listener);
      tunnel.reset();
      forget(number);
      throw failure;
    }
  }

  private void joinFirstClient(ServerSocket port, Tunnel tunnel, int number) {
    try {
      SocketChannel client;
      try (port) {
        client = port.accept().getChannel();
      }
      tunnel.run(client, tools.work());
    } catch (IOException noClient) {
      tunnel.reset();
    } finally {
      forget(number);
    }
  }

  private static Frame connectFrame(int number, String protocol, InetSocketAddress target) {
    String address = target.getAddress().getHostAddress();
    return Frame.of(Type.CONNECT, number, protocol + " " + address + " " + target.getPort());
  }

  private Tunnel newTunnel(int number, KafkaAddresses kafka) {
    Tunnel tunnel = new Tunnel(channel, number, kafka);
    tunnels.put(number, tunnel);
    receivers.put(number, tunnel::receive);
    if (ended.isDone()) {
      tunnel.reset();
    }
    return tunnel;
  }

  private void forget(int number) {
    tunnels.remove(number);
    receivers.remove(number);
  }

  @Override
  public boolean isIdle() {
    return tunnels.isEmpty() && direct.isIdle();
  }

  /** Makes the helper accept TCP connections, unless it does so already. This method blocks. */
  public synchronized void listen(int port, Acceptor acceptor) throws IOException {
    if (!listening.contains(port)) {
      acceptors.put(port, acceptor);
      ask("listen " + port);
      listening.add(port);
    }
  }

  private void accepted(int number, String[] callerAndPort) {
    Tunnel tunnel = newTunnel(number, new KafkaAddresses(Map.of()));
    Acceptor acceptor = Objects.requireNonNull(acceptors.get(Integer.valueOf(callerAndPort[1])));
    var _ =
        tools
            .work()
            .call(() -> {
              try {
                InetSocketAddress destination = acceptor.destination(Ip.parse(callerAndPort[0]));
                tunnel.run(SocketChannel.open(destination), tools.work());
              } catch (IOException | RuntimeException refused) {
                LOG.debug("a connection to port {} is reset", callerAndPort[1], refused);
                tunnel.reset();
              } finally {
                forget(number);
              }
              return true;
            });
  }

  /**
   * Opens a UDP socket in the namespace, and returns the number of that flow.
   *
   * @param replies receives each datagram from {@code target}, and must not block
   */
  int openFlow(InetSocketAddress target, Consumer<ByteBuffer> replies) {
    int number = lastChannel.addAndGet(2);
    receivers.put(
        number,
        frame -> {
          if (frame.type() == Type.DATA) {
            replies.accept(frame.payload());
          }
        });
    channel.send(connectFrame(number, "udp", target));
    return number;
  }

  void sendDatagram(int flow, ByteBuffer datagram) {
    channel.offer(new Frame(Type.DATA, flow, datagram));
  }

  void closeFlow(int flow) {
    channel.send(Frame.of(Type.RESET, flow, ""));
    forget(flow);
  }

  // --- Faults ---

  @Override
  public Map<String, Ip> addresses() {
    return addresses;
  }

  @Override
  public void divert(Map<Ip, Ip> sourceByPeer, Consumer<byte[]> receiver) throws IOException {
    StringBuilder request = new StringBuilder("divert");
    sourceByPeer.forEach((peer, own) -> request.append(' ').append(peer).append(' ').append(own));
    changeDiversion(request.toString(), receiver);
  }

  /**
   * Makes the helper resolve, in the background, the names by which its container reaches the
   * test's machine.
   */
  public void resolveHost(Set<String> names) {
    channel.send(Frame.of(Type.REQUEST, 0, "resolve " + String.join(" ", names)));
  }

  @Override
  public Set<Ip> hostAddresses() throws IOException {
    Set<Ip> all = new HashSet<>(gateways);
    try {
      ask("resolved")
          .lines()
          .map(Ip::parse)
          .filter(address ->
              !address.toInetAddress().isLoopbackAddress()
                  && !address.toInetAddress().isAnyLocalAddress())
          .forEach(all::add);
    } catch (IOException failure) {
      if (!ended.isDone()) {
        throw failure;
      }
    }
    return all;
  }

  @Override
  public void divertOutside(Set<Ip> peers, Consumer<byte[]> receiver) throws IOException {
    // Podman's name server listens on the gateway. The relays have already applied the faults to
    // the connections of the direct route.
    StringBuilder request = new StringBuilder("divert-outside " + DNS_PORT + "-" + DNS_PORT);
    if (direct.exists()) {
      request.append(',').append(DirectRoute.FIRST_PORT).append('-').append(DirectRoute.LAST_PORT);
    }
    peers.forEach(peer -> request.append(' ').append(peer));
    outside = Set.copyOf(peers);
    changeDiversion(request.toString(), receiver);
  }

  private void changeDiversion(String request, Consumer<byte[]> receiver) throws IOException {
    packets = receiver;
    try {
      ask(request);
    } catch (IOException failure) {
      if (!ended.isDone()) { // A helper that has exited has no traffic left to divert.
        throw new IOException(
            failure.getMessage()
                + "; use an engine that can give a container NET_ADMIN and /dev/net/tun",
            failure);
      }
    }
  }

  @Override
  public void deliver(byte[] packet) {
    channel.offer(new Frame(Type.PACKET, 0, ByteBuffer.wrap(packet)));
  }

  @Override
  public List<Connection> connections() throws IOException {
    // These are the states ESTABLISHED, FIN_WAIT1, FIN_WAIT2 and CLOSE_WAIT.
    return ended.isDone()
        ? List.of()
        : sockets("tcp", "01 04 05 08").stream().filter(open -> !isSpared(open.remote())).toList();
  }

  private boolean isSpared(InetSocketAddress remote) {
    return direct.isSource(remote)
        || (remote.getPort() == DNS_PORT && outside.contains(Ip.of(remote.getAddress())));
  }

  /** Stops the helper, which releases its addresses and names. This method blocks. */
  @Override
  public void close() {
    dismissed = true;
    stop(tools, id);
    disconnect();
  }

  /**
   * Stops a container, and returns when the engine has released its addresses. After a kill or an
   * exit, Podman would release them only some time later.
   */
  static void stop(ContainerTools tools, String container) {
    try {
      tools.engine().calls().stopContainerCmd(container).withTimeout(0).exec();
    } catch (RuntimeException exited) {
      LOG.debug("container {} could not be stopped", container, exited);
    }
  }

  /** Closes the connection to the helper, which then exits by itself. */
  public void disconnect() {
    dismissed = true;
    channel.close();
  }
}
