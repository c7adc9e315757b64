package io.swarm4j.docker.internal.kernel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.kernel.KernelException;
import io.swarm4j.network.internal.kernel.KernelPlane;
import io.swarm4j.network.internal.kernel.NetworkNamespace;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches for changes that other programs make to the firewall rules, IPsec settings, routes and
 * addresses of a node's host. It restores the swarm's own rules when they are removed, and keeps
 * {@link HostSubnets} up to date. This class is thread-safe.
 */
final class HostWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostWatch.class);
  private static final Duration RULES_PERIOD = Duration.ofSeconds(5);
  private static final Duration ROUTES_PERIOD = Duration.ofSeconds(2);
  private static final Path LEGACY_TABLES = Path.of("/proc/thread-self/net/ip_tables_names");
  private static final NetworkSpec ENCRYPTED = NetworkSpec.overlay("probe").withEncrypted(true);

  private final NetworkNamespace host;
  private final KernelPlane plane;
  private final HostSubnets subnets;
  private final Runnable checkDataPath;
  private final Consumer<List<Subnet>> onAttached;
  private List<Subnet> attached = List.of();
  private final Loop loop;
  private final KernelMonitor nft;
  private final KernelMonitor ip;
  private final KernelMonitor ipsec;
  private final HostCheckTimer rules;
  private final HostCheckTimer routes;
  private volatile int routeCount;
  private boolean watchesIpsec;

  /**
   * Creates the watch, and blocks while it reads the host's routes and addresses for the first
   * time.
   *
   * @param enter moves the calling thread into the host's network namespace
   * @param checkDataPath runs on a thread in that namespace whenever the host's addresses may have
   *     changed
   * @param onAttached receives the subnets to which the host is attached, whenever they change
   */
  HostWatch(
      NetworkNamespace host,
      Runnable enter,
      KernelPlane plane,
      HostSubnets subnets,
      Runnable checkDataPath,
      Consumer<List<Subnet>> onAttached,
      Time time,
      String name) {
    this.host = host;
    this.plane = plane;
    this.subnets = subnets;
    this.checkDataPath = checkDataPath;
    this.onAttached = onAttached;
    loop = time.newLoop(name + "-host");
    loop.execute(enter);
    nft = KernelMonitor.ofRules(host, time, name, loop);
    ip = KernelMonitor.ofRoutes(host, time, name, loop);
    ipsec = KernelMonitor.ofIpsec(host, time, name, loop);
    rules =
        new HostCheckTimer(
            loop, () -> RULES_PERIOD, this::isNotifiedOfRuleChanges, this::restoreRules);
    routes =
        new HostCheckTimer(
            loop,
            // Wait longer if there are many routes. A router may have a million.
            () -> ROUTES_PERIOD.plusMillis(routeCount),
            ip::isListening,
            () -> {
              checkDataPath.run();
              return readRoutes();
            });
    var _ = readRoutes();
  }

  void start() {
    nft.start(rules::changed);
    ip.start(this::routesChanged);
    loop.schedule(ROUTES_PERIOD, this::routesChanged);
  }

  /**
   * Rechecks the data path because the node's advertised address has changed, which can happen
   * without any change on the host.
   */
  void moved() {
    loop.execute(checkDataPath);
  }

  private void routesChanged() {
    rules.changed();
    routes.changed();
  }

  private boolean isNotifiedOfRuleChanges() {
    return nft.isListening()
        && ip.isListening()
        && (ipsec.isListening() || !canEncrypt())
        && !usesLegacyIptables();
  }

  private boolean canEncrypt() {
    return plane.unsupported(ENCRYPTED).isEmpty();
  }

  /**
   * Returns whether the host has a legacy iptables filter table. The kernel sends no notifications
   * for changes to legacy tables, so they must be polled.
   */
  private static boolean usesLegacyIptables() {
    try {
      return Files.exists(LEGACY_TABLES)
          && Files.readString(LEGACY_TABLES, ISO_8859_1).contains("filter");
    } catch (IOException unknown) {
      return true;
    }
  }

  private CompletionStage<?> restoreRules() {
    if (!watchesIpsec && canEncrypt()) {
      watchesIpsec = true;
      ipsec.start(rules::changed);
    }
    return plane
        .restoreIfFlushed()
        .whenComplete((restored, failure) -> {
          if (failure != null) {
            LOG.debug(
                "the check of the host's firewall and routing rules failed and will be retried",
                failure);
          } else if (restored) {
            LOG.info(
                "the swarm's firewall and routing rules on the host had been changed or"
                    + " removed, and were restored");
          }
        });
  }

  private CompletionStage<?> readRoutes() {
    try {
      List<Subnet> found = KernelPlane.hostRoutes(host);
      routeCount = found.size();
      subnets.routes(found);
      subnets.addresses(KernelPlane.hostAddresses(host));
      List<Subnet> links = KernelPlane.attachedSubnets(host);
      if (!links.equals(attached)) {
        attached = links;
        onAttached.accept(links);
      }
      return CompletableFuture.completedFuture(found);
    } catch (KernelException unreadable) {
      LOG.debug("the host's routes could not be read; the node will retry", unreadable);
      return CompletableFuture.failedFuture(unreadable);
    }
  }

  @Override
  public void close() {
    nft.close();
    ip.close();
    ipsec.close();
    loop.close();
  }
}
