package io.swarm4j.sim.registers;

import io.swarm4j.sim.registers.Linearizability.Call;
import io.swarm4j.sim.registers.Operation.Kind;
import io.swarm4j.sim.registers.Operation.Result;
import io.swarm4j.sim.registers.Operation.Status;
import io.swarm4j.sim.registers.Operation.Type;
import io.swarm4j.time.Chance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Generates random calls of clients on a few registers, records their history, and checks that it
 * is linearizable. This class is thread-safe.
 */
public final class Workload {
  /**
   * The number of calls after which the workload starts to read and write a new set of objects.
   * This splits the linearizability check into several short call histories.
   *
   * <p>Short histories reveal more violations than one long history. A write with an unknown
   * outcome may take effect at any later time, so the checker must accept its value for the rest of
   * the history.
   */
  private static final int CALLS_PER_GENERATION = 400;

  private static final double SAME_REGISTER = 0.7;
  private static final double READS = 0.3;
  private static final double REPEATS = 0.4;

  private final List<Kind> kinds;
  private final Chance chance;
  private final Map<Long, Call> calls = new LinkedHashMap<>();

  /**
   * The value and version that each client last saw for each swarm object that the test reads and
   * writes.
   */
  private final Map<String, Result> seen = new HashMap<>();

  private Kind kind;
  private long events;

  /** A call that has begun, to be passed to {@link Workload#end} with its result. */
  public record Invocation(long id, String client, Operation operation) {}

  /**
   * Creates a workload of random reads and writes for the linearizability test. The given kinds of
   * swarm objects serve as the registers.
   */
  public Workload(List<Kind> kinds, Chance chance) {
    this.kinds = List.copyOf(kinds);
    this.chance = chance;
    this.kind = kinds.getFirst();
  }

  /**
   * Generates the next read or write that a client of the linearizability test performs, and
   * records that the call begins now.
   *
   * @param mayWrite whether the call may be a write instead of a read
   */
  public synchronized Invocation begin(String client, boolean mayWrite) {
    if (!chance.withProbability(SAME_REGISTER)) {
      kind = any(kinds);
    }
    String name = "r" + calls.size() / CALLS_PER_GENERATION;
    Result last = seen.getOrDefault(client + kind + name, Result.UNKNOWN);
    Type type = !mayWrite || chance.withProbability(READS) ? Type.READ : any(kind.writes());
    if (type == Type.COMPARE_AND_SET && last.version() == 0) {
      type = Type.READ;
    }
    // Often writes the value that the client saw last, instead of a random value. This tests
    // managers that lag behind, because their stale state probably still has that value.
    boolean repeats = last.value() != Operation.ABSENT && chance.withProbability(REPEATS);
    int value = repeats ? last.value() : chance.nextInt(Operation.VALUES);
    Operation operation = new Operation(kind, name, type, value, last);
    long id = ++events;
    calls.put(id, new Call(client, operation, Result.UNKNOWN, id, 0));
    return new Invocation(id, client, operation);
  }

  private <T> T any(List<T> all) {
    return all.get(chance.nextInt(all.size()));
  }

  /**
   * Records the result of a call. A call for which this method is never invoked has an unknown
   * outcome.
   */
  public synchronized void end(Invocation invocation, Result result) {
    Operation operation = invocation.operation();
    String client = invocation.client();
    calls.put(invocation.id(), new Call(client, operation, result, invocation.id(), ++events));
    if (result.status() == Status.VALUE) {
      seen.put(client + operation.kind() + operation.name(), result);
    }
  }

  /**
   * Returns a description of the offending calls for each register whose history is not
   * linearizable.
   */
  public synchronized List<String> violations() {
    Map<String, List<Call>> byRegister = new TreeMap<>();
    for (Call call : calls.values()) {
      if (!call.isUnknown() || call.operation().type() != Type.READ) {
        byRegister.computeIfAbsent(call.operation().register(), _ -> new ArrayList<>()).add(call);
      }
    }
    return byRegister.values().stream()
        .flatMap(history -> Linearizability.violation(history).stream())
        .toList();
  }

  /** Returns the complete history, with one line per call. */
  public synchronized List<String> history() {
    return calls.values().stream().map(call -> call.operation().register() + " " + call).toList();
  }

  /**
   * Returns the number of calls with the given outcome. Calls that have not returned count as
   * {@code UNKNOWN}.
   */
  public synchronized long count(Status status) {
    return calls.values().stream().filter(call -> call.result().status() == status).count();
  }
}
