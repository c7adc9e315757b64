package io.swarm4j.docker.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.dns.DnsServer;
import io.swarm4j.network.internal.dns.ResolvConf;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.time.Loop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the node's DNS server listening on the bridge address of each overlay network. If an
 * address cannot be bound, for example because another program uses the port, it is retried every
 * second. This class is thread-safe.
 */
final class KernelNameSockets implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KernelNameSockets.class);
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final DnsServer server;
  private final Loop loop;
  private Map<InetSocketAddress, List<NetworkId>> wanted = Map.of();
  private boolean retrying;
  private volatile boolean stopped;

  /** The addresses that could not be bound in the last attempt, each with its error message. */
  private volatile Map<InetSocketAddress, String> closed = Map.of();

  KernelNameSockets(DnsServer server, Loop loop) {
    this.server = server;
    this.loop = loop;
  }

  /**
   * Makes the node's DNS server listen on the given overlay networks, and stop listening on all
   * others. This method must be called on this object's event loop.
   */
  void listenOn(Map<NetworkId, Overlay> overlays) {
    Map<NetworkId, Ip> own = new LinkedHashMap<>();
    overlays.forEach((network, overlay) -> own.put(network, overlay.address()));
    wanted = sockets(own);
    listen();
  }

  /** Listens on those of the node's addresses that an earlier process has left on the host. */
  CompletionStage<?> listenOnExisting(Map<NetworkId, Ip> own) {
    return server.listen(sockets(own));
  }

  private static Map<InetSocketAddress, List<NetworkId>> sockets(Map<NetworkId, Ip> own) {
    Map<InetSocketAddress, List<NetworkId>> sockets = new LinkedHashMap<>();
    own.forEach((network, address) ->
        sockets.put(
            new InetSocketAddress(address.toInetAddress(), ResolvConf.PORT), List.of(network)));
    return sockets;
  }

  private void listen() {
    server.listen(wanted).thenAccept(result -> loop.execute(() -> learn(result.failures())));
  }

  private void learn(List<DnsServer.Failure> failures) {
    if (stopped) {
      return;
    }
    Map<InetSocketAddress, String> now = new LinkedHashMap<>();
    for (DnsServer.Failure failure : failures) {
      Throwable cause = Objects.requireNonNullElse(failure.cause().getCause(), failure.cause());
      now.put(failure.address(), String.valueOf(cause.getMessage()));
      if (!closed.containsKey(failure.address())) {
        LOG.warn(
            "containers cannot resolve names because the swarm's DNS server cannot listen on {}:"
                + " {}; configure the other DNS servers on this host to listen only on their own"
                + " addresses",
            text(failure.address()),
            cause.getMessage());
      }
    }
    closed = now;
    if (!now.isEmpty() && !retrying) {
      retrying = true;
      loop.schedule(RETRY, this::retry);
    }
  }

  private void retry() {
    retrying = false;
    listen();
  }

  /** Returns one problem report for each address on which the DNS server could not listen. */
  List<Difference> differences() {
    List<Difference> found = new ArrayList<>();
    closed.forEach(
        (address, why) -> found.add(new Difference("name server " + text(address), "open", why)));
    return found;
  }

  /** Stops the DNS server. */
  @Override
  public void close() {
    stopped = true;
    server.close();
  }

  private static String text(InetSocketAddress address) {
    return address.getHostString() + ":" + address.getPort();
  }
}
