package io.swarm4j.junit;

import io.swarm4j.Faults;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/**
 * Lets the tests and lifecycle methods of one swarm take turns, and assigns each fault to the scope
 * in whose turn it began. A <em>scope</em> is a node of JUnit's tree of contexts, and is named by
 * its unique id.
 *
 * <p>A scope that has a fault in force keeps all unrelated scopes waiting. Other classes hold the
 * swarm only during their turns, because holding it for longer could deadlock with JUnit's resource
 * locks. This class is thread-safe.
 */
final class FaultScopes {
  private final Supplier<List<Faults.Active>> active;
  private final Map<Faults.Active, Turn> owners = new LinkedHashMap<>();

  /** The current turn, followed by that of its factory if it is the turn of a dynamic test. */
  private final Deque<Turn> turns = new ArrayDeque<>();

  private @Nullable Turn betweenTurns;

  /** The kinds of code that take a turn. */
  enum Kind {
    /** A lifecycle method of a class, or the constructor of an instance for all its tests. */
    CLASS,
    /** The constructor of an instance whose faults belong to the next test of the thread. */
    CONSTRUCTOR,
    /** A test with its lifecycle methods. The dynamic tests of a factory take turns within it. */
    TEST,
    /**
     * Code whose end JUnit does not report. The turn ends when another turn begins within its
     * scope, or when that scope ends.
     */
    OPEN_ENDED
  }

  /** One use of the swarm. Turns are compared by identity. */
  static final class Turn {
    private final String scope;
    private final Kind kind;
    private final Thread thread = Thread.currentThread();

    private Turn(String scope, Kind kind) {
      this.scope = scope;
      this.kind = kind;
    }

    private boolean isWithin(String other) {
      return (scope + "/").startsWith(other + "/");
    }

    private boolean isOfThisThread() {
      return thread.equals(Thread.currentThread());
    }

    private boolean awaitsTestOfThisThread() {
      return kind == Kind.CONSTRUCTOR && isOfThisThread();
    }

    private boolean yieldsTo(Turn next) {
      return (kind == Kind.TEST || kind == Kind.OPEN_ENDED) && next.isWithin(scope);
    }
  }

  FaultScopes(Supplier<List<Faults.Active>> active) {
    this.active = active;
  }

  /** Waits until no other turn runs and no unrelated scope has a fault, and then begins a turn. */
  synchronized Turn enter(String scope, Kind kind) throws InterruptedException {
    Turn next = new Turn(scope, kind);
    for (Turn other = obstacle(next); other != null; other = obstacle(next)) {
      if (other.isOfThisThread()) {
        throw new ExtensionConfigurationException(
            scope
                + " cannot use its swarm, because JUnit runs it on the thread of "
                + other.scope
                + ", which holds that swarm; annotate the latter with @Execution(SAME_THREAD)");
      }
      wait();
    }
    turns.removeIf(turn -> turn.kind == Kind.OPEN_ENDED);
    turns.push(next);
    return next;
  }

  private @Nullable Turn obstacle(Turn next) {
    assignFaults();
    Turn current = turns.peek();
    return current != null && !current.yieldsTo(next)
        ? current
        : owners.values().stream()
            .filter(owner -> !owner.isWithin(next.scope) && !next.isWithin(owner.scope))
            .findAny()
            .orElse(null);
  }

  private void assignFaults() {
    assignFaultsTo(turns.isEmpty() ? betweenTurns : turns.peek());
  }

  private void assignFaultsTo(@Nullable Turn owner) {
    List<Faults.Active> faults = active.get();
    owners.keySet().retainAll(faults);
    if (owner != null) {
      faults.forEach(fault -> owners.putIfAbsent(fault, owner));
    }
  }

  /** Passes the faults that constructors have begun on this thread to the test whose turn it is. */
  synchronized void adoptFaultsOfConstructors() {
    owners.values().removeIf(Turn::awaitsTestOfThisThread);
  }

  /** Assigns a scope the faults that have begun since the last turn, unless a turn runs. */
  synchronized void claimFaultsBetweenTurns(String scope) {
    if (turns.isEmpty()) {
      assignFaultsTo(new Turn(scope, Kind.CLASS));
    }
  }

  /** Assigns the faults that begin between two turns to a scope, until the next turn has ended. */
  synchronized void expectFaultsOf(String scope) {
    betweenTurns = new Turn(scope, Kind.CLASS);
  }

  /** Returns the turn that a scope has begun and not ended, or null if there is none. */
  synchronized @Nullable Turn turnOf(String scope, Kind kind) {
    return turns.stream()
        .filter(turn -> turn.scope.equals(scope) && turn.kind == kind)
        .findFirst()
        .orElse(null);
  }

  synchronized boolean isTurnOfThisThread() {
    return turns.stream().anyMatch(turn -> turn.isOfThisThread() && turn.kind != Kind.OPEN_ENDED);
  }

  /** Ends a turn, unless it has ended already. */
  synchronized void leave(Turn turn) {
    if (turns.contains(turn)) {
      assignFaults();
      turns.remove(turn);
      betweenTurns = null;
      notifyAll();
    }
  }

  /** Returns the faults of a scope and of the scopes within it. */
  List<Faults.Active> faultsOf(String scope) {
    return faults(owner -> owner.isWithin(scope));
  }

  /**
   * Returns the faults that constructors have begun on this thread for a test that has not begun.
   */
  List<Faults.Active> faultsOfConstructors() {
    return faults(Turn::awaitsTestOfThisThread);
  }

  private synchronized List<Faults.Active> faults(Predicate<Turn> selected) {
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
