package io.swarm4j.sim.registers;

import io.swarm4j.sim.registers.Operation.Result;
import io.swarm4j.sim.registers.Operation.Status;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Checks whether the history of calls on one register is linearizable. That is the case if some
 * sequential order of the calls respects real time and satisfies the {@link Register
 * specification}.
 *
 * <p>The algorithm visits the calls in the order in which they returned. It keeps all
 * configurations that are still possible, where a configuration is a state of the register together
 * with the calls that have taken effect.
 *
 * <p>A call takes effect as late as possible, namely when it or another call returns. A call with
 * an unknown outcome never returns, and may take effect once at any of these moments. A
 * configuration is dropped if another one is the same except that it needs only a subset of its
 * unknown calls. Unknown calls with the same effect are interchangeable once they have begun, so
 * they take effect in the order in which they began. Otherwise the search would try every subset of
 * them.
 *
 * <p>One valid order proves linearizability, so the search first keeps only a few configurations
 * for each position. If it finds no order, it is repeated with a higher limit. A violation is
 * reported only by a search that has left out no configuration.
 */
final class Linearizability {
  private static final int CALLS_SHOWN = 12;

  /**
   * A call in the history.
   *
   * @param began the value of the event counter when the call began
   * @param ended the value of the event counter when the call returned, which is ignored if the
   *     outcome is unknown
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
   * One possible state of the tested object at the current point in the history of calls.
   *
   * @param early the calls that are assumed to have taken effect although they have not returned
   *     yet
   */
  private record Position(Register state, BitSet early) {}

  /**
   * One state of the search for a valid sequential order of the calls. It consists of a possible
   * value of the register, and an assumption about the calls whose outcome is unknown.
   *
   * @param used the calls with an unknown outcome that are assumed to have taken effect
   */
  private record Configuration(Position position, BitSet used) {}

  private final List<Call> calls;

  /** For each call, the index of the previous unknown call that can replace it, or -1. */
  private final int[] previousEquivalent;

  private final int limitPerPosition;
  private boolean exhaustive = true;

  private Linearizability(List<Call> calls, int limitPerPosition) {
    this.limitPerPosition = limitPerPosition;
    this.calls = calls.stream().sorted(Comparator.comparingLong(Call::began)).toList();
    previousEquivalent = new int[calls.size()];
    Map<Operation, Integer> latest = new HashMap<>();
    for (int i = 0; i < previousEquivalent.length; i++) {
      Call call = this.calls.get(i);
      Integer previous = call.isUnknown() ? latest.put(effect(call.operation()), i) : null;
      previousEquivalent[i] = previous == null ? -1 : previous;
    }
  }

  /** Returns the operation without the arguments that its type ignores. */
  private static Operation effect(Operation call) {
    return switch (call.type()) {
      case READ, INCREMENT, REMOVE ->
          new Operation(call.kind(), call.name(), call.type(), 0, Result.UNKNOWN);
      case PUT, CREATE, SET ->
          new Operation(call.kind(), call.name(), call.type(), call.value(), Result.UNKNOWN);
      case COMPARE_AND_SET -> call;
    };
  }

  /**
   * Returns a description of the first call that no sequential order explains, together with the
   * surrounding calls. Returns an empty result if the history is linearizable.
   */
  static Optional<String> violation(List<Call> calls) {
    for (int limit = 1; ; limit *= 8) {
      Linearizability search = new Linearizability(calls, limit);
      Optional<String> violation = search.check();
      if (violation.isEmpty() || search.exhaustive) {
        return violation;
      }
    }
  }

  private Optional<String> check() {
    List<Integer> returns = new ArrayList<>();
    for (int i = 0; i < calls.size(); i++) {
      if (!calls.get(i).isUnknown()) {
        returns.add(i);
      }
    }
    returns.sort(Comparator.comparingLong(i -> calls.get(i).ended()));
    Position start =
        new Position(Register.initial(calls.getFirst().operation().kind()), new BitSet());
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
    Queue<Configuration> work =
        new PriorityQueue<>(Comparator.comparingInt(candidate -> candidate.used().cardinality()));
    work.addAll(before);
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
    int previous = previousEquivalent[index];
    if (at.early().get(index)
        || from.used().get(index)
        || (previous >= 0 && !from.used().get(previous))) {
      return Optional.empty();
    }
    return Optional.ofNullable(at.state().after(call.operation(), call.result()))
        .map(state ->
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

  /**
   * The candidate states that the linearizability search still has to consider. Each candidate
   * assumes that certain calls with an unknown outcome have taken effect. If two candidates differ
   * only in these calls, and the calls of one are a subset of those of the other, only the
   * candidate with the subset is kept.
   */
  private final class Frontier {
    private final Map<Position, List<BitSet>> used = new HashMap<>();

    /**
     * Adds a candidate to the linearizability search unless it is redundant or exceeds the limit,
     * and returns whether it was added.
     *
     * <p>Each candidate assumes that certain calls with an unknown outcome have taken effect. A
     * candidate is redundant if another one reaches the same {@link Position} by assuming only a
     * subset of those calls. Existing candidates that the new one makes redundant are removed.
     */
    boolean add(Configuration fresh) {
      List<BitSet> known = used.computeIfAbsent(fresh.position(), _ -> new ArrayList<>());
      if (known.stream().anyMatch(other -> contains(fresh.used(), other))) {
        return false;
      }
      known.removeIf(other -> contains(other, fresh.used()));
      if (known.size() >= limitPerPosition) {
        exhaustive = false;
        return false;
      }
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
