package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Chance;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The manager addresses that a node knows, with the last known leader first. Thread-safe. */
public final class KnownManagers {
  private final Set<String> addresses = new LinkedHashSet<>();
  private final Set<String> tried = new HashSet<>();
  private final Map<NodeId, String> suggested = new LinkedHashMap<>();
  private final Consumer<List<String>> changed;
  private List<String> seeds = List.of();
  private @Nullable String leader;

  /**
   * Starts with what is known; the first is presumed to lead, as it did when the list was made.
   *
   * @param changed gets the addresses whenever they or their order have changed, on the caller's
   *     thread
   */
  public KnownManagers(List<String> known, Consumer<List<String>> changed) {
    this.addresses.addAll(known);
    this.changed = changed;
    this.leader = known.isEmpty() ? null : known.get(0);
  }

  /** Replaces what is known; an empty list is not believed. */
  public void set(List<String> known) {
    List<String> news;
    synchronized (this) {
      if (known.isEmpty() || List.copyOf(addresses).equals(known.stream().distinct().toList())) {
        return;
      }
      addresses.clear();
      addresses.addAll(known);
      news = List.copyOf(addresses);
    }
    changed.accept(news);
  }

  /** Addresses to try after the known ones, for good. */
  public synchronized void alsoTry(List<String> more) {
    seeds = List.copyOf(more);
  }

  /** The same until there is a session again: a manager has said that it is there. */
  public synchronized void suggest(NodeId manager, String address) {
    suggested.put(manager, address);
  }

  /** The manager at an address has opened a session. */
  synchronized void reached(String address) {
    leader = address;
    tried.clear();
    suggested.clear();
  }

  /** {@link #all}, and then the other places where a manager may be. */
  public synchronized List<HostPort> candidates() {
    return Stream.concat(all().stream(), others().map(HostPort::parse)).distinct().toList();
  }

  private Stream<String> others() {
    return Stream.concat(suggested.values().stream(), seeds.stream());
  }

  /** A manager has said who leads; null if it does not know. */
  synchronized void leads(@Nullable String address) {
    leader = address;
  }

  /** A manager has left this node without an answer: another one is asked next. */
  synchronized void isSilent(String address) {
    tried.add(address);
    if (address.equals(leader)) {
      leader = null;
    }
  }

  /** All of them, the presumed leader first. */
  public synchronized List<HostPort> all() {
    List<String> ordered = new ArrayList<>();
    if (leader != null) {
      ordered.add(leader);
    }
    addresses.stream().filter(address -> !address.equals(leader)).forEach(ordered::add);
    return ordered.stream().map(HostPort::parse).toList();
  }

  /**
   * The presumed leader, else any that has not had its turn; the presumption ends with that, and is
   * renewed by who leads.
   *
   * @throws UnavailableException if none is known
   */
  synchronized HostPort pick(Chance chance) {
    String presumed = leader;
    leader = null;
    String next = presumed == null ? untried(chance) : presumed;
    tried.add(next);
    return HostPort.parse(next);
  }

  private String untried(Chance chance) {
    List<String> left = addresses.stream().filter(each -> !tried.contains(each)).toList();
    if (left.isEmpty()) {
      left = others().filter(each -> !tried.contains(each)).toList();
    }
    if (!left.isEmpty()) {
      return left.get(chance.nextInt(left.size()));
    } else if (tried.isEmpty()) {
      throw new UnavailableException("no manager is known");
    }
    tried.clear();
    return untried(chance);
  }
}
