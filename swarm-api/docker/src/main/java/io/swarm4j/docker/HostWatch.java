package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarm4j.model.Subnet;
import io.swarm4j.network.dataplane.kernel.KernelException;
import io.swarm4j.network.dataplane.kernel.KernelPlane;
import io.swarm4j.network.dataplane.kernel.NetworkNamespace;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows what others do to the rules, routes and addresses of a node's host: puts the swarm's own
 * back in place, and keeps {@link HostSubnets} current. Thread-safe.
 */
final class HostWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostWatch.class);
  private static final Duration RULES_PERIOD = Duration.ofSeconds(5);
  private static final Duration ROUTES_PERIOD = Duration.ofSeconds(2);
  private static final Path LEGACY_TABLES = Path.of("/proc/thread-self/net/ip_tables_names");

  private final NetworkNamespace host;
  private final KernelPlane plane;
  private final HostSubnets subnets;
  private final Runnable checkDataPath;
  private final Loop loop;
  private final KernelMonitor nft;
  private final KernelMonitor ip;
  private final HostCheckTimer rules;
  private final HostCheckTimer routes;
  private volatile int routeCount;

  /**
   * Reads the routes and addresses for the first time. Blocks.
   *
   * @param enter takes a thread into the namespace of the host
   * @param checkDataPath runs on such a thread when addresses may have changed
   */
  HostWatch(
      NetworkNamespace host,
      Runnable enter,
      KernelPlane plane,
      HostSubnets subnets,
      Runnable checkDataPath,
      Time time,
      String name) {
    this.host = host;
    this.plane = plane;
    this.subnets = subnets;
    this.checkDataPath = checkDataPath;
    loop = time.newLoop(name + "-host");
    loop.execute(enter);
    nft = KernelMonitor.ofRules(host, time, name, loop);
    ip = KernelMonitor.ofRoutes(host, time, name, loop);
    rules = new HostCheckTimer(loop, () -> RULES_PERIOD, this::hearsOfRules, this::restoreRules);
    routes =
        new HostCheckTimer(
            loop,
            () -> ROUTES_PERIOD.plusMillis(routeCount), // a router may have a million
            ip::isListening,
            () -> {
              checkDataPath.run();
              return readRoutes();
            });
    var unused = readRoutes();
  }

  void start() {
    nft.start(rules::changed);
    ip.start(this::routesChanged);
    loop.schedule(ROUTES_PERIOD, this::routesChanged);
  }

  /** The node has another address, though its host may have the same. */
  void moved() {
    loop.execute(checkDataPath);
  }

  private void routesChanged() {
    rules.changed();
    routes.changed();
  }

  private boolean hearsOfRules() {
    return nft.isListening() && ip.isListening() && !usesLegacyIptables();
  }

  /** The kernel does not tell of changes to those. */
  private static boolean usesLegacyIptables() {
    try {
      return Files.exists(LEGACY_TABLES)
          && Files.readString(LEGACY_TABLES, ISO_8859_1).contains("filter");
    } catch (IOException unknown) {
      return true;
    }
  }

  private CompletionStage<?> restoreRules() {
    return plane
        .restoreIfFlushed()
        .whenComplete(
            (restored, failure) -> {
              if (failure != null) {
                LOG.debug("the rules of the host are checked again", failure);
              } else if (restored) {
                LOG.info("the swarm's rules in the host's firewall and routing are back in place");
              }
            });
  }

  private CompletionStage<?> readRoutes() {
    try {
      List<Subnet> found = KernelPlane.hostRoutes(host);
      routeCount = found.size();
      subnets.routes(found);
      subnets.addresses(KernelPlane.hostAddresses(host));
      return CompletableFuture.completedFuture(found);
    } catch (KernelException unreadable) {
      LOG.debug("the routes of the host are read again", unreadable);
      return CompletableFuture.failedFuture(unreadable);
    }
  }

  @Override
  public void close() {
    nft.close();
    ip.close();
    loop.close();
  }
}
