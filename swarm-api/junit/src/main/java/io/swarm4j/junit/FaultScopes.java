package io.swarm4j.junit;

import io.swarm4j.Faults;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/**
 * Lets the tests and lifecycle methods of one swarm take turns, and assigns each fault to the scope
 * in whose turn it began. A <em>scope</em> is a test or a class, and is named by JUnit's unique id.
 *
 * <p>A scope that has a fault in force keeps all unrelated scopes waiting. Other classes hold the
 * swarm only during their turns, because holding it for longer could deadlock with JUnit's resource
 * locks. This class is thread-safe.
 */
final class FaultScopes {
  private final Supplier<List<Faults.Active>> active;
  private final Map<Faults.Active, Owner> owners = new LinkedHashMap<>();
  private @Nullable Owner turn;
  private @Nullable Owner betweenTurns;

  /**
   * The scope of a turn or of a fault.
   *
   * @param forNextTest whether the scope is a class that only stands in for the next test of the
   *     thread, because JUnit does not say for which test it calls a constructor
   */
  private record Owner(String scope, Thread thread, boolean forNextTest) {
    boolean isWithin(String other) {
      return (scope + "/").startsWith(other + "/");
    }

    boolean awaitsTestOfThisThread() {
      return forNextTest && thread.equals(Thread.currentThread());
    }
  }

  FaultScopes(Supplier<List<Faults.Active>> active) {
    this.active = active;
  }

  /** Waits until no other turn runs and no unrelated scope has a fault, and then begins a turn. */
  synchronized void enter(String scope, boolean forNextTest) throws InterruptedException {
    Owner next = new Owner(scope, Thread.currentThread(), forNextTest);
    for (Owner other = obstacle(next); other != null; other = obstacle(next)) {
      if (other.thread().equals(next.thread())) {
        throw new ExtensionConfigurationException(
            scope
                + " cannot use its swarm, because JUnit runs it on the thread of "
                + other.scope()
                + ", which holds that swarm; annotate the latter with @Execution(SAME_THREAD)");
      }
      wait();
    }
    turn = next;
  }

  private @Nullable Owner obstacle(Owner next) {
    assignFaults();
    return turn != null
        ? turn
        : owners.values().stream()
            .filter(owner -> !owner.isWithin(next.scope()) && !next.isWithin(owner.scope()))
            .findAny()
            .orElse(null);
  }

  private void assignFaults() {
    List<Faults.Active> faults = active.get();
    owners.keySet().retainAll(faults);
    Owner owner = turn != null ? turn : betweenTurns;
    if (owner != null) {
      faults.forEach(fault -> owners.putIfAbsent(fault, owner));
    }
  }

  /** Passes the faults that constructors have begun on this thread to the test whose turn it is. */
  synchronized void adoptFaultsOfConstructors() {
    owners.values().removeIf(Owner::awaitsTestOfThisThread);
  }

  /** Assigns the faults that begin between two turns to a scope, until the next turn has ended. */
  synchronized void expectFaultsOf(String scope) {
    betweenTurns = new Owner(scope, Thread.currentThread(), false);
  }

  synchronized boolean isTurnOf(String scope) {
    return turn != null && turn.scope().equals(scope);
  }

  synchronized boolean isTurnOfThisThread() {
    return turn != null && turn.thread().equals(Thread.currentThread());
  }

  synchronized void leave() {
    assignFaults();
    turn = null;
    betweenTurns = null;
    notifyAll();
  }

  /** Returns the faults of a scope and of the scopes within it. */
  List<Faults.Active> faultsOf(String scope) {
    return faults(owner -> owner.isWithin(scope));
  }

  /**
   * Returns the faults that constructors have begun on this thread for a test that has not begun.
   */
  List<Faults.Active> faultsOfConstructors() {
    return faults(Owner::awaitsTestOfThisThread);
  }

  private synchronized List<Faults.Active> faults(Predicate<Owner> selected) {
    assignFaults();
    return owners.entrySet().stream()
        .filter(entry -> selected.test(entry.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Wakes the waiting scopes after faults have ended outside of a turn. */
  synchronized void faultsEnded() {
    notifyAll();
  }
}
