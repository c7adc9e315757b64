package io.swarm4j.internal.assembly;

import io.swarm4j.agent.internal.SoleProcess;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.dispatcher.internal.LocalManagers;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.faults.FaultInjection;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CommitRing;
import io.swarm4j.store.internal.Store;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The managers that run in this JVM. This class finds the current leader and provides the newest
 * state among them. It is thread-safe after {@link #open} has been called.
 */
final class Members {
  private final List<String> names;
  private final @Nullable FaultInjection faults;
  private final List<ManagerAssembly> all = new ArrayList<>();

  /**
   * A feed that combines the changes of all managers, or null if fault injection is disabled. An
   * injected fault can disconnect any manager, so no single manager is certain to see all changes.
   */
  private volatile @Nullable ChangeFeed merged;

  Members(List<String> names, @Nullable FaultInjection faults) {
    this.names = names;
    this.faults = faults;
  }

  /**
   * Adds a manager. Managers must be added in the order of the names that were passed to the
   * constructor.
   */
  void add(ManagerAssembly member) {
    all.add(member);
  }

  List<ManagerAssembly> all() {
    return all;
  }

  /**
   * Registers a listener that receives the name and term of each manager that becomes leader. Must
   * be called before {@link #open}.
   */
  void onElection(ObjLongConsumer<String> listener) {
    for (int i = 0; i < all.size(); i++) {
      String name = names.get(i);
      Store store = all.get(i).manager().store();
      all.get(i).onLeading(() -> listener.accept(name, store.term()));
    }
  }

  /** Opens all managers. The callback {@code onLeading} runs whenever a manager becomes leader. */
  void open(Runnable onLeading) {
    if (faults != null) {
      merged = CommitRing.ofNewest(all.stream().map(member -> member.manager().store()).toList());
    }
    all.forEach(member -> member.onLeading(onLeading));
    all.forEach(member -> member.manager().open());
  }

  /**
   * Returns the index of the leader, or -1 if there is no leader. A leader that is partitioned from
   * the quorum but has not noticed yet does not count.
   */
  private int leading() {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).manager().isLeading() && (faults == null || faults.hasQuorum(names.get(i)))) {
        return i;
      }
    }
    return -1;
  }

  /**
   * Returns the leading manager, or the first manager if there is no leader. A request to that
   * first manager fails with an error that explains why it cannot be served.
   */
  Manager leader() {
    return all.get(Math.max(0, leading())).manager();
  }

  /** Returns whether there is currently no leader, but a leader can still be elected. */
  boolean isBetweenLeaders() {
    return (all.size() > 1 || faults != null)
        && leading() < 0
        && all.stream().anyMatch(member -> member.manager().store().failure().isEmpty());
  }

  List<UnavailableException> logFailures() {
    return all.stream().flatMap(member -> member.manager().store().failure().stream()).toList();
  }

  /**
   * Returns the connector through which a node's agent reaches whichever manager is the leader at
   * the time of connecting.
   */
  Managers seenFrom(String node) {
    return (receiver, closed) -> {
      int index = Math.max(0, leading());
      Managers direct = SoleProcess.over(new LocalManagers(all.get(index).manager().dispatcher()));
      return (faults == null ? direct : faults.link(node, names.get(index), direct))
          .connect(receiver, closed);
    };
  }

  /**
   * Returns the leader's state. During a leader change or under fault injection, returns the newest
   * state of any manager, which includes all confirmed changes.
   */
  View known() {
    if (faults == null && !all.isEmpty() && !isBetweenLeaders()) {
      return leader().store().view();
    }
    return all.stream()
        .map(member -> member.manager().store().view())
        .max(Comparator.comparingLong(View::revision))
        .orElse(View.EMPTY);
  }

  /**
   * Returns a feed of the changes to the swarm's state. The feed corresponds to the snapshots that
   * {@link #known} returns.
   */
  ChangeFeed feed() {
    ChangeFeed ofAll = merged;
    return ofAll != null ? ofAll : leader().store().feed();
  }

  /**
   * Returns the swarm state that is used to configure the nodes' networking. This is the first
   * manager's state or, with fault injection, the newest state of any manager. A change of leader
   * therefore does not change where the state is read.
   */
  View followedView() {
    return merged != null ? known() : first().view();
  }

  /**
   * Returns the feed of changes to the state that {@link #followedView} returns. The nodes'
   * networking is configured from this feed.
   */
  ChangeFeed followedFeed() {
    ChangeFeed ofAll = merged;
    return ofAll != null ? ofAll : first().feed();
  }

  private Store first() {
    return all.getFirst().manager().store();
  }
}
