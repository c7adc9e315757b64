package io.swarm4j.sim.internal;

import io.swarm4j.sim.internal.Operation.Result;
import io.swarm4j.sim.internal.Operation.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether the calls on one register can be put in an order that keeps real time and fits
 * its {@link Register specification}.
 *
 * <p>It follows the history from one return to the next, and keeps every configuration that is
 * still possible. A call takes effect as late as it can: when it or another call returns. A call
 * with an unknown outcome never returns, and may take effect at any of these moments, once. Of two
 * configurations that differ only in that one has used more such calls, that one is dropped.
 */
final class Linearizability {
  private static final int CALLS_SHOWN = 12;

  /**
   * A call in the history.
   *
   * @param began when, by a counter of events
   * @param ended the same; counts only if the outcome is known
   */
  record Call(String client, Operation operation, Result result, long began, long ended) {
    boolean isUnknown() {
      return result.status() == Status.UNKNOWN;
    }

    @Override
    public String toString() {
      return "["
          + began
          + ", "
          + (isUnknown() ? "" : ended)
          + "] "
          + client
          + ": "
          + operation
          + " -> "
          + result;
    }
  }

  /**
   * What the calls so far may have led to.
   *
   * @param early calls that have taken effect and have not returned yet
   */
  private record Position(Register state, BitSet early) {}

  /**
   * A position and how it was reached.
   *
   * @param used calls with an unknown outcome that have taken effect
   */
  private record Configuration(Position position, BitSet used) {}

  private final List<Call> calls;

  private Linearizability(List<Call> calls) {
    this.calls = calls.stream().sorted(Comparator.comparingLong(Call::began)).toList();
  }

  /** The first call that no order explains, with those around it; empty if there is none. */
  static Optional<String> violation(List<Call> calls) {
    return new Linearizability(calls).check();
  }

  private Optional<String> check() {
    List<Integer> returns = new ArrayList<>();
    for (int i = 0; i < calls.size(); i++) {
      if (!calls.get(i).isUnknown()) {
        returns.add(i);
      }
    }
    returns.sort(Comparator.comparingLong(i -> calls.get(i).ended()));
    Position start = new Position(Register.initial(calls.get(0).operation().kind()), new BitSet());
    List<Configuration> possible = List.of(new Configuration(start, new BitSet()));
    BitSet open = new BitSet();
    int begun = 0;
    for (int returning : returns) {
      while (begun < calls.size() && calls.get(begun).began() < calls.get(returning).ended()) {
        open.set(begun++);
      }
      possible = afterReturn(returning, possible, open);
      if (possible.isEmpty()) {
        return Optional.of(describe(returning, open, begun));
      }
      open.clear(returning);
    }
    return Optional.empty();
  }

  private List<Configuration> afterReturn(int returning, List<Configuration> before, BitSet open) {
    Frontier visited = new Frontier();
    Frontier after = new Frontier();
    ArrayDeque<Configuration> work = new ArrayDeque<>(before);
    for (Configuration from = work.poll(); from != null; from = work.poll()) {
      Position at = from.position();
      if (at.early().get(returning)) {
        after.add(
            new Configuration(new Position(at.state(), flip(at.early(), returning)), from.used()));
      } else if (visited.add(from)) {
        for (int next = open.nextSetBit(0); next >= 0; next = open.nextSetBit(next + 1)) {
          step(from, next).ifPresent(work::add);
        }
      }
    }
    return after.all();
  }

  private Optional<Configuration> step(Configuration from, int index) {
    Position at = from.position();
    Call call = calls.get(index);
    if (at.early().get(index) || from.used().get(index)) {
      return Optional.empty();
    }
    return Optional.ofNullable(at.state().after(call.operation(), call.result()))
        .map(
            state ->
                call.isUnknown()
                    ? new Configuration(new Position(state, at.early()), flip(from.used(), index))
                    : new Configuration(new Position(state, flip(at.early(), index)), from.used()));
  }

  private static BitSet flip(BitSet set, int index) {
    BitSet copy = (BitSet) set.clone();
    copy.flip(index);
    return copy;
  }

  private String describe(int returning, BitSet open, int begun) {
    StringBuilder text = new StringBuilder(calls.get(returning).operation().register());
    text.append(": no order of the calls explains ").append(calls.get(returning));
    for (int i = 0; i < begun; i++) {
      if (open.get(i) || i >= returning - CALLS_SHOWN) {
        text.append("\n    ").append(calls.get(i));
      }
    }
    return text.toString();
  }

  /** Configurations of which none has used all the unknown calls of another at its position. */
  private static final class Frontier {
    private final Map<Position, List<BitSet>> used = new HashMap<>();

    /** Returns whether it offers something new. */
    boolean add(Configuration fresh) {
      List<BitSet> known = used.computeIfAbsent(fresh.position(), any -> new ArrayList<>());
      if (known.stream().anyMatch(other -> contains(fresh.used(), other))) {
        return false;
      }
      known.removeIf(other -> contains(other, fresh.used()));
      return known.add(fresh.used());
    }

    List<Configuration> all() {
      List<Configuration> all = new ArrayList<>();
      used.forEach((at, sets) -> sets.forEach(set -> all.add(new Configuration(at, set))));
      return all;
    }

    private static boolean contains(BitSet whole, BitSet part) {
      return part.stream().allMatch(whole::get);
    }
  }
}
