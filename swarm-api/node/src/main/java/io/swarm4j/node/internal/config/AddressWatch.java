package io.swarm4j.node.internal.config;

import io.swarm4j.model.SwarmException;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks whether the host of a running node still has the node's addresses. A lost
 * address is replaced if it was chosen automatically or through an interface name. Otherwise the
 * loss is reported as a problem.
 */
public final class AddressWatch {
  private static final Logger LOG = LoggerFactory.getLogger(AddressWatch.class);
  static final Duration PERIOD = Duration.ofSeconds(2);

  /**
   * The maximum number of consecutive quick checks, which only confirm that the host still has the
   * addresses in use. The next check then lists all network interfaces, because only that detects
   * an address that the host has gained.
   */
  private static final int MAX_SKIPPED = 30;

  private final String node;
  private final Loop loop;
  private final Supplier<HostAddresses> host;
  private final Predicate<String> surelyHas;
  private final Consumer<AddressSelection> moved;
  private final Set<String> seenAddresses = new HashSet<>();
  private AddressSelection selection;
  private boolean missedBefore;
  private int skipped = MAX_SKIPPED;
  private volatile List<String> troubles = List.of();

  /**
   * Creates a watch that does nothing until {@link #start} is called.
   *
   * @param node the name of the node, for messages
   * @param surelyHas a quick check that the host has an address; it is much cheaper than {@code
   *     host}, which lists the interface of every container
   * @param moved is called on the loop with the new addresses
   */
  public AddressWatch(
      String node,
      AddressSelection selection,
      Loop loop,
      Supplier<HostAddresses> host,
      Predicate<String> surelyHas,
      Consumer<AddressSelection> moved) {
    this.node = node;
    this.selection = selection;
    this.loop = loop;
    this.host = host;
    this.surelyHas = surelyHas;
    this.moved = moved;
  }

  public void start() {
    if (!inUse().allMatch(each -> AddressSelection.isLoopback(each) || each.equals("0.0.0.0"))) {
      loop.execute(this::check);
    }
  }

  /**
   * Returns a message for each address that the host has lost. This method can be called from any
   * thread.
   */
  public List<String> troubles() {
    return troubles;
  }

  private Stream<String> inUse() {
    NodeAddresses all = selection.inUse();
    return Stream.of(all.advertisedHost(), all.dataAddress(), all.listener().host())
        .filter(Objects::nonNull)
        .distinct();
  }

  private void check() {
    loop.schedule(PERIOD, this::check);
    if (!missedBefore
        && skipped < MAX_SKIPPED
        && inUse().filter(seenAddresses::contains).allMatch(surelyHas)) {
      skipped++;
      return;
    }
    try {
      compare(host.get());
      skipped = 0;
    } catch (SwarmException failed) {
      LOG.debug("the addresses of the host could not be read; the check will be repeated", failed);
    }
  }

  private void compare(HostAddresses present) {
    boolean misses = !lost(present).isEmpty();
    // Treats an address as lost only if two consecutive checks find an address missing, because an
    // address disappears briefly while its DHCP lease is renewed.
    boolean lasts = misses && missedBefore;
    missedBefore = misses;
    if (lasts) {
      AddressSelection now = selection.follow(present);
      if (!now.inUse().equals(selection.inUse())) {
        List<String> before = inUse().toList();
        moved.accept(now);
        selection = now;
        LOG.info("the addresses of this node have changed from {} to {}", before, inUse().toList());
      }
    }
    List<String> found =
        lasts
            ? lost(present).stream().map(each -> lossMessage(each, present.familyOf(each))).toList()
            : List.of();
    found.stream().filter(each -> !troubles.contains(each)).forEach(LOG::warn);
    troubles = found;
  }

  /**
   * Returns the node's addresses that have disappeared from the host's interfaces. An address that
   * was never on an interface does not count, because NAT may forward it to the host.
   */
  private List<String> lost(HostAddresses present) {
    inUse().filter(present::has).forEach(seenAddresses::add);
    return inUse().filter(each -> seenAddresses.contains(each) && !present.has(each)).toList();
  }

  private String lossMessage(String address, HostAddresses present) {
    NodeAddresses all = selection.inUse();
    String setting;
    if (address.equals(all.listener().host())) {
      setting = "listen";
    } else {
      setting = address.equals(all.advertisedHost()) ? "advertise" : "data-path-addr";
    }
    return "the host of node "
        + node
        + " no longer has the node's address "
        + address
        + (present.usable().isEmpty() ? "" : ", only " + String.join(", ", present.usable()))
        + "; restore the address, or restart the node with its new address in the setting "
        + setting;
  }
}
