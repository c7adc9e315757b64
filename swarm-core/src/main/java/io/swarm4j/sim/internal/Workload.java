package io.swarm4j.sim.internal;

import io.swarm4j.sim.internal.Linearizability.Call;
import io.swarm4j.sim.internal.Operation.Kind;
import io.swarm4j.sim.internal.Operation.Result;
import io.swarm4j.sim.internal.Operation.Status;
import io.swarm4j.sim.internal.Operation.Type;
import io.swarm4j.time.Chance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Draws the calls of clients that overwrite a few registers, records their history, and checks it.
 * Thread-safe.
 */
public final class Workload {
  /**
   * After so many calls, new registers take over. A call with an unknown outcome can excuse a wrong
   * value at any later time, so a long history proves less than several short ones.
   */
  private static final int CALLS_PER_GENERATION = 400;

  private static final double SAME_REGISTER = 0.7;
  private static final double READS = 0.3;
  private static final double REPEATS = 0.4;

  private final List<Kind> kinds;
  private final Chance chance;
  private final Map<Long, Call> calls = new LinkedHashMap<>();

  /** What each client was last told of each register. */
  private final Map<String, Result> seen = new HashMap<>();

  private Kind kind;
  private long events;

  /** A call that has begun. */
  public record Invocation(long id, String client, Operation operation) {}

  /** On registers of these kinds. */
  public Workload(List<Kind> kinds, Chance chance) {
    this.kinds = List.copyOf(kinds);
    this.chance = chance;
    this.kind = kinds.get(0);
  }

  /** Draws a client's next call, which begins now. */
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
    // What a client has seen last is what its manager is likely to have, if that one lags.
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

  /** Notes how a call has ended; one that never does has an unknown outcome. */
  public synchronized void end(Invocation invocation, Result result) {
    Operation operation = invocation.operation();
    String client = invocation.client();
    calls.put(invocation.id(), new Call(client, operation, result, invocation.id(), ++events));
    if (result.status() == Status.VALUE) {
      seen.put(client + operation.kind() + operation.name(), result);
    }
  }

  /** For each register whose history is not linearizable, the calls that show it. */
  public synchronized List<String> violations() {
    Map<String, List<Call>> byRegister = new TreeMap<>();
    for (Call call : calls.values()) {
      if (!call.isUnknown() || call.operation().type() != Type.READ) {
        byRegister.computeIfAbsent(call.operation().register(), any -> new ArrayList<>()).add(call);
      }
    }
    return byRegister.values().stream()
        .flatMap(history -> Linearizability.violation(history).stream())
        .toList();
  }

  /** The whole history, a call to a line. */
  public synchronized List<String> history() {
    return calls.values().stream().map(call -> call.operation().register() + " " + call).toList();
  }

  /** How many calls have ended in a way; those that have not ended are unknown. */
  public synchronized long count(Status status) {
    return calls.values().stream().filter(call -> call.result().status() == status).count();
  }
}
