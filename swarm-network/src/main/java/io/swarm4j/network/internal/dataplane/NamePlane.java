package io.swarm4j.network.internal.dataplane;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.dns.AddressHolders;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.network.internal.dns.DnsServer;
import io.swarm4j.network.internal.dns.ResolvConf;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Backoff;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the DNS server of the user-space data plane, for tasks that are separate programs. The
 * server listens on the gateway address of every network that is in use. This class runs on the
 * data plane's loop.
 */
final class NamePlane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NamePlane.class);

  /** The fallback port, which is used if port 53 requires privileges or is already in use. */
  private static final int OTHER_PORT = 10_053;

  /**
   * The initial delay before a failed bind is retried. The delay doubles after each attempt, up to
   * {@link #LAST_RETRY}.
   */
  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);

  private static final Duration LAST_RETRY = Duration.ofSeconds(64);

  private final String name;
  private final Loop loop;
  private final Chance chance;
  private final Discovery discovery;
  private final Predicate<Ip> held;
  private final Set<InetSocketAddress> refused = new HashSet<>();

  /**
   * Maps each address in the swarm to the task or service that has it. This field is null until the
   * DNS server starts, and the map is kept up to date from then on.
   */
  private @Nullable AddressHolders holders;

  private View view = View.EMPTY;
  private final Backoff backoff = Backoff.doubling(FIRST_RETRY, LAST_RETRY);
  private boolean retrying;
  private volatile @Nullable DnsServer server;
  private boolean closed;
  private volatile CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);
  private volatile Map<NetworkId, InetSocketAddress> open = Map.of();

  /**
   * Creates the DNS service for the gateway addresses of the swarm's networks. The service does not
   * listen yet.
   *
   * @param held tests whether an address belongs to this machine. The service listens only on
   *     gateway addresses that pass this test
   */
  NamePlane(String name, Loop loop, Chance chance, Discovery discovery, Predicate<Ip> held) {
    this.name = name;
    this.loop = loop;
    this.chance = chance;
    this.discovery = discovery;
    this.held = held;
  }

  void reset(View state) {
    if (holders != null) {
      holders.reset(state);
    }
    listen(state);
  }

  void follow(Commit commit) {
    if (holders != null) {
      holders.apply(commit.changes());
    }
    for (Change change : commit.changes()) {
      if (change.latest() instanceof Network) {
        listen(commit.after());
        return;
      }
    }
  }

  /**
   * Returns a future that completes once the most recently requested DNS sockets have been opened
   * or have failed to open. May be called from any thread.
   */
  CompletableFuture<Void> settled() {
    // Checks the field again after the wait, because it may hold a newer future by then. That
    // happens if port 53 could not be bound and the fallback port is being tried.
    return settled.thenCompose(_ -> settled.isDone() ? settled : settled());
  }

  /** Returns the number of DNS queries received since the start. May be called from any thread. */
  long queries() {
    DnsServer present = server;
    return present == null ? 0 : present.queries();
  }

  /**
   * Returns a difference for each network whose DNS socket is missing, or is open although it
   * should not be.
   */
  List<Difference> differences(View state) {
    Map<NetworkId, InetSocketAddress> actual = new TreeMap<>(open);
    List<Difference> found = new ArrayList<>();
    gateways(state)
        .forEach((gateway, network) -> {
          if (actual.remove(network) == null) {
            found.add(new Difference("name server of network " + network, "" + gateway, ""));
          }
        });
    actual.forEach((network, address) ->
        found.add(new Difference("name server of network " + network, "", "" + address)));
    return found;
  }

  private Map<Ip, NetworkId> gateways(View state) {
    Map<Ip, NetworkId> gateways = new LinkedHashMap<>();
    for (Network network : state.networks()) {
      for (IpPool pool : network.pools()) {
        Ip gateway = pool.gateway();
        if (!network.spec().ingress() && gateway != null && gateway.isV4() && held.test(gateway)) {
          gateways.put(gateway, network.id());
        }
      }
    }
    return gateways;
  }

  private void listen(View state) {
    view = state;
    Map<Ip, NetworkId> gateways = gateways(state);
    if (closed || (gateways.isEmpty() && server == null)) {
      return;
    }
    DnsServer listening = server;
    if (listening == null) {
      holders = new AddressHolders();
      holders.reset(state);
      listening =
          DnsServer.builder(name, discovery, holders, chance)
              .upstreams(ResolvConf::nameServers)
              .build();
      server = listening;
    }
    Map<InetSocketAddress, List<NetworkId>> addresses = new LinkedHashMap<>();
    gateways.forEach((gateway, network) -> {
      InetSocketAddress usual = at(gateway, ResolvConf.PORT);
      addresses.put(usual, List.of(network));
      if (refused.contains(usual)) {
        addresses.put(at(gateway, OTHER_PORT), List.of(network));
      }
    });
    settled =
        listening
            .listen(addresses)
            .thenAcceptAsync(result -> opened(gateways, result), loop)
            .exceptionally(_ -> null)
            .toCompletableFuture();
  }

  private static InetSocketAddress at(Ip gateway, int port) {
    return new InetSocketAddress(gateway.toInetAddress(), port);
  }

  private void opened(Map<Ip, NetworkId> gateways, DnsServer.Listening result) {
    Map<NetworkId, InetSocketAddress> now = new TreeMap<>();
    gateways.forEach((gateway, network) -> {
      InetSocketAddress usual = result.open().get(at(gateway, ResolvConf.PORT));
      InetSocketAddress other = result.open().get(at(gateway, OTHER_PORT));
      if (usual != null || other != null) {
        now.put(network, usual != null ? usual : other);
      }
    });
    open = Map.copyOf(now);
    Set<InetSocketAddress> before = Set.copyOf(refused);
    refused.clear();
    for (DnsServer.Failure failure : result.failures()) {
      refused.add(failure.address());
      if (failure.address().getPort() == OTHER_PORT && !before.contains(failure.address())) {
        LOG.warn(
            "the name server cannot listen on {}: {}",
            failure.address(),
            failure.cause().getMessage());
      }
    }
    if (!before.containsAll(refused)) {
      backoff.reset();
      listen(view); // Try the fallback port immediately.
    } else if (!refused.isEmpty() && !retrying) {
      retrying = true;
      loop.schedule(backoff.next(), this::retry);
    }
  }

  private void retry() {
    retrying = false;
    listen(view);
  }

  /** Returns the address of the DNS server for each network. May be called from any thread. */
  Map<NetworkId, InetSocketAddress> open() {
    return open;
  }

  @Override
  public void close() {
    closed = true;
    DnsServer listening = server;
    if (listening != null) {
      listening.close();
    }
  }
}
