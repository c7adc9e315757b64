package io.swarm4j.sim;

import io.swarm4j.Admission;
import io.swarm4j.Program;
import io.swarm4j.Records;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.jobs.JobsApi;
import io.swarm4j.internal.records.RecordsApi;
import io.swarm4j.internal.records.TransactCall;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Scope;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.ReadBarrier;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The simulated client programs of the simulator's {@code calls} scenario. They use the Java API on
 * each manager, and report their observations to {@link CallInvariants}.
 */
public final class ScenarioClients implements SimulatedCallers {
  static final String ORDER = "order";
  static final String LINE = "line";
  static final String CHARGE = "charge";
  static final String CLAIM = "claim";
  static final String CURSOR = "cursor";

  private static final String THE_ORDER = "o";
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(5);

  /**
   * The number of consecutive action numbers that map to the same claimed name. Claims that are
   * made at about the same time are therefore likely to compete for one name.
   */
  private static final int CLAIMS_PER_NAME = 8;

  private final Time time;
  private final CallInvariants invariants;
  private final RequestLedger requests;
  private final Function<ReplicaBackend, StateAccess> access;

  /**
   * Creates the client programs for one simulated swarm.
   *
   * @param breach receives the name and a description of each violated invariant
   * @param access creates the object through which a program accesses its manager's state. Tests
   *     use this function to inject defects
   */
  public ScenarioClients(
      Time time, BiConsumer<String, String> breach, Function<ReplicaBackend, StateAccess> access) {
    this.time = time;
    this.invariants = new CallInvariants(breach);
    this.requests = new RequestLedger(time, breach);
    this.access = access;
  }

  @Override
  public Program start(Manager manager, Forwarder forwarder, ReadBarrier reads) {
    return new Caller(new ReplicaBackend(manager, forwarder, reads));
  }

  @Override
  public void committed(Commit commit) {
    invariants.committed(commit);
    requests.committed(commit);
  }

  @Override
  public void running(List<Map<String, String>> environments) {
    requests.running(environments);
  }

  @Override
  public void started(Map<String, String> environment, CompletionStage<Boolean> finished) {
    String id = environment.get("id");
    if (id != null && environment.containsKey("SWARM_JOB_KEY")) {
      requests.began(id);
      var _ = finished.thenAccept(done -> requests.ended(id, done));
    }
  }

  @Override
  public void atRest(View view) {
    invariants.atRest(view);
    requests.atRest(view);
  }

  static long holders(State state, String name) {
    return state.records(CLAIM).stream()
        .filter(claim -> CallInvariants.text(claim).equals(name))
        .count();
  }

  private static void admitOneClaim(Admission.Request request) {
    request
        .after(Payload.class)
        .map(value -> new String(value.bytes(), StandardCharsets.UTF_8))
        .filter(name -> holders(request.state(), name) > 1)
        .ifPresent(name -> request.refuse(name + " is taken"));
  }

  private static RecordsApi<String> records(Host host, String kind) {
    return new RecordsApi<>(host, kind, Records.Codec.TEXT);
  }

  private final class Caller implements Program {
    private final Loop loop = time.newLoop("caller");
    private final Host host;

    /**
     * A second API host that has an admission hook, and is used only for {@code CLAIM} actions. The
     * other actions avoid the hook, because running a hook makes a follower catch up with the
     * leader.
     */
    private final Host hooked;

    private final RecordsApi<String> orders;
    private Runnable endWatch = () -> {};

    Caller(ReplicaBackend backend) {
      StateAccess state = access.apply(backend);
      host =
          new Host(
              SwarmOptions.named("caller", time).build(), loop, state, backend, NetworkAccess.NONE);
      SwarmOptions withHook =
          SwarmOptions.named("caller", time)
              .admission(List.of(ScenarioClients::admitOneClaim))
              .build();
      hooked = new Host(withHook, loop, state, backend, NetworkAccess.NONE);
      orders = records(host, ORDER);
      watch();
    }

    @Override
    public void act(Action action, int number) {
      String id = Integer.toString(number);
      switch (action) {
        case CALL -> call(id);
        case CALL_IN_ORDER -> {
          invariants.calledInOrder(id);
          call(id);
        }
        case RUN ->
            expect(
                id,
                new JobsApi(host)
                    .runAsync(CALLED_JOB, Map.of("id", id))
                    .thenRun(() -> invariants.confirmed(id)));
        case PUT_ORDER -> expect(id, orders.putting(THE_ORDER, id).start());
        case REMOVE_ORDER -> expect(id, orders.removing(THE_ORDER).start());
        case REPLACE_ORDER -> {
          act(Action.REMOVE_ORDER, number);
          act(Action.PUT_ORDER, number);
        }
        case ADD_LINE ->
            expect(
                id,
                TransactCall.of(
                        host,
                        id,
                        null,
                        tx -> {
                          tx.put(records(host, LINE), id, "tea").ownedBy(orders, THE_ORDER);
                          tx.put(records(host, CHARGE), id, "3 euros");
                        })
                    .start());
        case CLAIM ->
            expect(
                id, records(hooked, CLAIM).putting(id, "name " + number / CLAIMS_PER_NAME).start());
        case WATCH -> watch();
        case CANCELLED_WRITE -> cancelWrite(id);
        default -> expect(id, actOnQueue(action, number));
      }
    }

    private CompletionStage<?> actOnQueue(Action action, int number) {
      String id = Integer.toString(number);
      Scope tenant = host.known().scopeNamed(TENANT);
      Host own = tenant == null ? host : host.in(tenant);
      return switch (action) {
        case ENQUEUE -> requests.enqueue(new JobsApi(own), id, Map.of(), null, null);
        case ENQUEUE_FROM_THREADS ->
            CompletableFuture.allOf(
                Stream.of("a", "b", "c")
                    .map(thread -> requests.enqueueShared(own, id + thread).toCompletableFuture())
                    .toArray(CompletableFuture[]::new));
        case ENQUEUE_FOR_LATER -> requests.enqueueForLater(own, number);
        case ENQUEUE_SHARED_KEY -> requests.enqueue(new JobsApi(own), id, Map.of(), null, "shared");
        case CANCEL_REQUEST -> requests.cancel(own, number);
        case POSTPONE_REQUEST -> requests.postpone(own, number);
        case RETRY_REQUEST -> requests.retry(own);
        case CANCEL_ATTEMPT -> requests.cancelAttempt(own);
        default -> new QueueRepairs(own, requests).act(action, id);
      };
    }

    private void call(String id) {
      expect(
          id,
          new JobsApi(host)
              .callAsync(CALLED_JOB, Map.of("id", id), CALL_TIMEOUT)
              .thenRun(() -> invariants.confirmed(id)));
    }

    private void expect(String id, CompletionStage<?> result) {
      var _ =
          result.whenComplete((_, failure) -> {
            if (failure != null) {
              invariants.failed(id, Failures.cause(failure));
            }
          });
    }

    /**
     * Starts a write and cancels it after one second. Does nothing on the leader, because the
     * leader appends a write to its log immediately and cannot withdraw it.
     */
    private void cancelWrite(String id) {
      if (!host.state().isLeading()) {
        CompletableFuture<Long> write =
            records(host, CURSOR).putting(id, id).start().toCompletableFuture();
        loop.schedule(
            Duration.ofSeconds(1),
            () -> {
              if (write.cancel(false)) {
                invariants.cancelled(id);
              }
            });
      }
    }

    private void watch() {
      endWatch.run();
      CallInvariants.Watch listener = invariants.newWatch();
      AutoCloseable watch = orders.watch(listener);
      endWatch =
          () -> {
            listener.end();
            Closeables.quietly(watch);
          };
    }

    @Override
    public void close() {
      endWatch.run();
      host.release();
      hooked.release();
      loop.close();
    }
  }
}
