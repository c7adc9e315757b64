package io.swarm4j.sim.registers;

import static io.swarm4j.sim.registers.Operation.ABSENT;

import io.swarm4j.Records;
import io.swarm4j.Stacks.Leftovers;
import io.swarm4j.Swarm;
import io.swarm4j.SwarmTransaction;
import io.swarm4j.compose.Stack;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.internal.records.RecordsApi;
import io.swarm4j.internal.records.TransactCall;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.internal.runtime.NodeAccess;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.sim.registers.Operation.Result;
import io.swarm4j.sim.registers.Operation.Type;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Failures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs the operations of the linearizability checker against the swarm's public API.
 *
 * <p>The checker reads and writes abstract registers. This class stores the value of each register
 * in the swarm, as a record, a pair of records, a service label, a node label, a stack or a scope's
 * quota. This tests the API's real read and write paths, but limits the registers to a few small
 * values. The class keeps no mutable state and is thread-safe.
 */
public final class Registers implements RegisterClient {
  private static final String LABEL = "register";

  /**
   * The value that a read returns if a register consists of two objects and only one of them
   * exists. No operation writes this value, so the linearizability checker reports such a read as a
   * violation.
   */
  private static final int TORN = -2;

  private static final Records.Codec<Integer> NUMBER =
      Records.Codec.of(number -> new byte[] {number.byteValue()}, bytes -> (int) bytes[0]);

  private final Swarm swarm;
  private final RecordsApi<Integer> records;
  private final Host host;
  private final String node;
  private final Runnable close;

  private Registers(Swarm swarm, String node, Runnable close) {
    this.swarm = swarm;
    this.records = (RecordsApi<Integer>) swarm.records(LABEL, NUMBER);
    this.host = records.host().whole();
    this.node = node;
    this.close = close;
  }

  /**
   * Returns a client that runs the operations of the linearizability test against an existing
   * swarm. Closing the client does not close the swarm.
   *
   * @param node the host name of the node whose labels the test reads and writes
   */
  public static Registers of(Swarm swarm, String node) {
    return new Registers(swarm, node, () -> {});
  }

  /**
   * Returns a client for the linearizability test, which reads and writes swarm objects through a
   * simulated manager.
   */
  public static Registers of(Time time, StateAccess state, NodeAccess nodes, String node) {
    Loop loop = time.newLoop("registers");
    Host host =
        new Host(
            SwarmOptions.named("registers", time).build(), loop, state, nodes, NetworkAccess.NONE);
    return new Registers(
        SwarmInternals.swarmOn(host),
        node,
        () -> {
          host.release();
          loop.close();
        });
  }

  @Override
  public CompletionStage<Result> perform(Operation call) {
    return CompletableFuture.completedFuture(call)
        .thenCompose(this::start)
        .exceptionally(Registers::failed);
  }

  private static Result failed(Throwable failure) {
    Throwable cause = Failures.cause(failure);
    if (cause instanceof UnavailableException) {
      return Result.UNKNOWN;
    } else if (cause instanceof NotFoundException || cause instanceof ConflictException) {
      return Result.REFUSED;
    }
    throw new CompletionException(cause);
  }

  private CompletionStage<Result> start(Operation call) {
    if (call.type() == Type.READ) {
      return host.state().caughtUp().thenApply(_ -> read(call, host.known()));
    }
    return switch (call.kind()) {
      case RECORD -> record(call);
      case TRANSACTION ->
          done(TransactCall.anonymous(records.host(), tx -> transact(call, tx)).start());
      case SERVICE -> service(call);
      case NODE -> node(call).thenApply(written -> result(call, written));
      case STACK -> done(stack(call));
      case SCOPE -> scope(call);
    };
  }

  private static CompletionStage<Result> done(CompletionStage<?> write) {
    return write.thenApply(_ -> Result.DONE);
  }

  private Result read(Operation call, View view) {
    String name = call.name();
    return switch (call.kind()) {
      case RECORD -> result(view.record(records.id(name)));
      case TRANSACTION ->
          pair(
              result(view.record(records.id(high(name)))),
              result(view.record(records.id(low(name)))));
      case SERVICE -> result(view.serviceNamed(name));
      case NODE -> result(call, Lookup.TO_READ.node(view, node));
      case STACK ->
          pair(result(view.serviceNamed(high(name))), result(view.serviceNamed(low(name))));
      case SCOPE -> result(view.scopeNamed(name));
    };
  }

  private static String high(String name) {
    return name + "_high";
  }

  private static String low(String name) {
    return name + "_low";
  }

  private static Result pair(Result high, Result low) {
    if (high.value() == ABSENT || low.value() == ABSENT) {
      return Result.of(high.value() == low.value() ? ABSENT : TORN, 0);
    }
    return Result.of(high.value() << 1 | low.value(), 0);
  }

  /**
   * Returns the value that a read-modify-write operation writes, given the register's current
   * value.
   */
  private static int next(Operation call, int present) {
    return call.type() == Type.INCREMENT ? (present + 1) % Operation.VALUES : call.value();
  }

  private CompletionStage<Result> record(Operation call) {
    if (call.type() == Type.REMOVE) {
      return done(records.removing(call.name()).start());
    }
    TransactCall put =
        call.type() == Type.PUT
            ? records.putting(call.name(), call.value())
            : records.putting(call.name(), call.seen().version(), call.value());
    return put.start().thenApply(version -> Result.of(call.value(), version));
  }

  private Result result(@Nullable StoredRecord record) {
    return record == null
        ? Result.of(ABSENT, 0)
        : Result.of(records.decode(record), record.meta().version());
  }

  private void transact(Operation call, SwarmTransaction tx) {
    String high = high(call.name());
    String low = low(call.name());
    if (call.type() == Type.REMOVE) {
      tx.remove(records, high);
      tx.remove(records, low);
      return;
    }
    int value =
        call.type() == Type.PUT ? call.value() : next(call, get(tx, high) << 1 | get(tx, low));
    if (call.type() != Type.SET) {
      tx.put(records, high, value >> 1);
    }
    tx.put(records, low, value & 1);
  }

  private int get(SwarmTransaction tx, String name) {
    return tx.get(records, name).orElseThrow(() -> NotFoundException.of(LABEL, name));
  }

  private CompletionStage<Result> service(Operation call) {
    if (call.type() == Type.REMOVE) {
      return done(swarm.services().removeAsync(call.name()));
    }
    ServiceSpec wanted = labelled(idle(call.name()), call.value());
    CompletionStage<Service> write =
        switch (call.type()) {
          case PUT -> swarm.services().applyAsync(wanted);
          case CREATE -> swarm.services().createAsync(wanted);
          case COMPARE_AND_SET ->
              swarm.services().updateAsync(call.name(), call.seen().version(), wanted);
          default ->
              swarm
                  .services()
                  .updateAsync(
                      call.name(), spec -> labelled(spec, next(call, value(spec.labels(), LABEL))));
        };
    return write.thenApply(Registers::result);
  }

  private static ServiceSpec idle(String name) {
    return ServiceSpec.of(name, "idle").withReplicas(0);
  }

  private static ServiceSpec labelled(ServiceSpec spec, int value) {
    return spec.withLabels(with(spec.labels(), LABEL, value));
  }

  private static Map<String, String> with(Map<String, String> labels, String label, int value) {
    Map<String, String> all = new HashMap<>(labels);
    all.put(label, Integer.toString(value));
    return all;
  }

  private static int value(Map<String, String> labels, String label) {
    return Integer.parseInt(labels.getOrDefault(label, "0"));
  }

  private static Result result(@Nullable Service service) {
    return service == null
        ? Result.of(ABSENT, 0)
        : Result.of(value(service.spec().labels(), LABEL), service.meta().version());
  }

  private CompletionStage<Node> node(Operation call) {
    if (call.type() != Type.COMPARE_AND_SET) {
      return swarm.nodes().updateAsync(node, spec -> labelled(call, spec));
    }
    // Waits until this manager's state has caught up with the leader before reading the node's
    // spec. The update replaces the whole spec, so it must be based on the version that the
    // compare-and-set expects.
    return host.state()
        .caughtUp()
        .thenApply(_ -> labelled(call, Lookup.TO_READ.node(host.known(), node).spec()))
        .thenCompose(spec -> swarm.nodes().updateAsync(node, call.seen().version(), spec));
  }

  private static NodeSpec labelled(Operation call, NodeSpec spec) {
    return spec.withLabels(
        with(spec.labels(), call.name(), next(call, value(spec.labels(), call.name()))));
  }

  private static Result result(Operation call, Node node) {
    return Result.of(value(node.spec().labels(), call.name()), node.meta().version());
  }

  private CompletionStage<?> stack(Operation call) {
    String name = call.name();
    if (call.type() == Type.REMOVE) {
      return swarm.stacks().removeAsync(name);
    } else if (call.type() == Type.SET) {
      return swarm.services().updateAsync(low(name), spec -> labelled(spec, call.value() & 1));
    }
    Map<String, String> owner = Map.of(Stack.NAMESPACE_LABEL, name);
    List<ServiceSpec> services =
        List.of(
            labelled(idle(high(name)).withLabels(owner), call.value() >> 1),
            labelled(idle(low(name)).withLabels(owner), call.value() & 1));
    Stack stack = new Stack(name, services, List.of(), List.of(), List.of(), List.of(), List.of());
    return swarm.stacks().deployAsync(stack, Leftovers.KEEP);
  }

  private CompletionStage<Result> scope(Operation call) {
    ScopeQuota quota = ScopeQuota.NONE.with(ScopeQuota.Resource.TASKS, call.value());
    return switch (call.type()) {
      case CREATE -> done(swarm.scopes().createAsync(call.name(), quota));
      case REMOVE -> done(swarm.scopes().removeAsync(call.name()));
      default -> swarm.scopes().updateAsync(call.name(), quota).thenApply(Registers::result);
    };
  }

  private static Result result(@Nullable Scope scope) {
    return scope == null || scope.isRemoved()
        ? Result.of(ABSENT, 0)
        : Result.of(
            (int) scope.quota().limit(ScopeQuota.Resource.TASKS).orElseThrow(),
            scope.meta().version());
  }

  @Override
  public void close() {
    close.run();
  }
}
