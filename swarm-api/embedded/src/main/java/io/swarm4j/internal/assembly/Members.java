package io.swarm4j.internal.assembly;

import io.swarm4j.agent.internal.SoleProcess;
import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.dispatcher.LocalManagers;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.internal.faults.FaultInjection;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Store;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The managers of this JVM: which one leads, and what they know together. Thread-safe once they are
 * {@linkplain #open open}.
 */
final class Members {
  private final List<String> names;
  private final @Nullable FaultInjection faults;
  private final List<ManagerAssembly> all = new ArrayList<>();

  /** Where faults can cut off any manager, no single one has all changes. */
  private volatile @Nullable ChangeFeed merged;

  Members(List<String> names, @Nullable FaultInjection faults) {
    this.names = names;
    this.faults = faults;
  }

  /** Adds the manager of the next name. */
  void add(ManagerAssembly member) {
    all.add(member);
  }

  List<ManagerAssembly> all() {
    return all;
  }

  /** Tells {@code listener} the name and term of each manager that begins to lead; before open. */
  void onElection(ObjLongConsumer<String> listener) {
    for (int i = 0; i < all.size(); i++) {
      String name = names.get(i);
      Store store = all.get(i).manager().store();
      all.get(i).onLeading(() -> listener.accept(name, store.term()));
    }
  }

  /** Opens them all; {@code onLeading} runs whenever one begins to lead. */
  void open(Runnable onLeading) {
    if (faults != null) {
      merged = ChangeFeed.ofNewest(all.stream().map(member -> member.manager().store()).toList());
    }
    all.forEach(member -> member.onLeading(onLeading));
    all.forEach(member -> member.manager().open());
  }

  /** The index of the leader; -1 if there is none, or it is cut off and has not noticed yet. */
  private int leading() {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).manager().isLeading() && (faults == null || faults.hasQuorum(names.get(i)))) {
        return i;
      }
    }
    return -1;
  }

  /** The leader; without one the first manager, which refuses by itself, with the reason. */
  Manager leader() {
    return all.get(Math.max(0, leading())).manager();
  }

  /** Whether no manager leads, and one may soon. */
  boolean isBetweenLeaders() {
    return (all.size() > 1 || faults != null)
        && leading() < 0
        && all.stream().anyMatch(member -> member.manager().store().failure().isEmpty());
  }

  /** A node's way to the leader of the moment. */
  Managers seenFrom(String node) {
    return (receiver, closed) -> {
      int index = Math.max(0, leading());
      Managers direct = SoleProcess.over(new LocalManagers(all.get(index).manager().dispatcher()));
      return (faults == null ? direct : faults.link(node, names.get(index), direct))
          .connect(receiver, closed);
    };
  }

  /** The leader's state; between two leaders the newest, which has all that was confirmed. */
  View known() {
    if (faults == null && !all.isEmpty() && !isBetweenLeaders()) {
      return leader().store().view();
    }
    return all.stream()
        .map(member -> member.manager().store().view())
        .max(Comparator.comparingLong(View::revision))
        .orElse(View.EMPTY);
  }

  /** Reports what changes in {@link #known}. */
  ChangeFeed feed() {
    ChangeFeed ofAll = merged;
    return ofAll != null ? ofAll : leader().store().feed();
  }

  /** The state that data planes follow, whichever manager leads. */
  View followedView() {
    return merged != null ? known() : first().view();
  }

  /** Reports what changes in {@link #followedView}. */
  ChangeFeed followedFeed() {
    ChangeFeed ofAll = merged;
    return ofAll != null ? ofAll : first().feed();
  }

  private Store first() {
    return all.get(0).manager().store();
  }
}
