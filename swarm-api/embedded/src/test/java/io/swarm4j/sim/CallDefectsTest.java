package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.internal.leader.Receipts;
import io.swarm4j.internal.queue.CallQueue;
import io.swarm4j.internal.queue.RequestStarter;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.JobScheduler;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.ReadSet;
import io.swarm4j.store.internal.queue.CallTickets;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.store.internal.queue.RequestTable;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Time;
import io.swarm4j.write.internal.RequestContext;
import io.swarm4j.write.internal.RequestReceipts;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The checker of the story about calls finds each of these planted defects. */
@Tag("slow")
@Tag("tools")
class CallDefectsTest {
  private static final int SEEDS = 60;

  @Test
  void aReceiptThatIsNotKeptIsFound() {
    assertFound(
        CallInvariants.AT_MOST_ONCE,
        backend -> backend,
        sound -> sound instanceof Receipts ? new DeletesReceipts() : sound);
  }

  @Test
  void aQueueThatServesTheNewestCallFirstIsFound() {
    assertFound(
        CallInvariants.IN_ORDER,
        backend -> backend,
        sound -> sound instanceof CallQueue ? new ServesNewestFirst() : sound);
  }

  @Test
  void anOwnerThatIsNotValidatedIsFound() {
    assertFound(CallInvariants.OWNERS, ValidatesNoReads::new);
  }

  @Test
  void aHookWhoseReadsAreNotValidatedIsFound() {
    assertFound(CallInvariants.HOOKS, ValidatesNoReads::new);
  }

  @Test
  void aWriteThatOutlivesItsCallIsFound() {
    assertFound(
        CallInvariants.CANCELLED,
        sound ->
            new Forwarding(sound) {
              @Override
              public <T> CompletionStage<T> submit(
                  RequestContext context, Function<Transaction, T> request) {
                return sound.submit(RequestContext.capture(context.time()), request);
              }
            });
  }

  @Test
  void aWatchWithoutAReadBarrierIsFound() {
    assertFound(
        CallInvariants.CURRENT_WATCH,
        sound ->
            new Forwarding(sound) {
              @Override
              public CompletionStage<?> caughtUp() {
                return CompletableFuture.completedFuture(null);
              }
            });
  }

  @Test
  void aRemovalThatSharesItsRevisionIsFound() {
    assertFound(CallInvariants.REMOVALS, WriteDefectsTest.SharesRevisions::new);
  }

  @Test
  void aWatchThatEndsSilentlyIsFound() {
    assertFound(
        CallInvariants.COMPLETE_WATCH,
        sound ->
            new Forwarding(sound) {
              @Override
              public AutoCloseable follow(
                  long after, Executor executor, ChangeFeed.Listener listener) {
                AtomicInteger deliveries = new AtomicInteger();
                return sound.follow(
                    after,
                    work -> {
                      if (deliveries.incrementAndGet() <= 3) {
                        executor.execute(work);
                      }
                    },
                    listener);
              }
            });
  }

  @Test
  void aSchedulerThatTrustsTheLeadersClockIsFound() {
    assertFound(
        CallInvariants.SCHEDULES,
        backend -> backend,
        sound -> sound instanceof JobScheduler ? new TrustsItsClock(sound) : sound);
  }

  @Test
  void aQueueThatTrustsTheLeadersClockIsFound() {
    assertFoundInQueue(RequestLedger.NOT_EARLY, TrustsItsClock::new);
  }

  @Test
  void aQueueThatDropsARequestWhoseRunHasFailedIsFound() {
    assertFoundInQueue(
        RequestLedger.KEPT,
        sound -> new SettlesWrongly(sound, (tx, stored) -> tx.delete(stored.id())));
  }

  @Test
  void aRetryThatDoesNotAwaitTheFormerAttemptIsFound() {
    assertFoundInQueue(
        RequestLedger.ONE_HOLDER,
        sound ->
            new SettlesWrongly(
                sound,
                (tx, stored) -> {
                  QueuedRequest request = QueuedRequest.of(stored);
                  tx.put(request.with(QueuedRequest.Progress.dueAt(null)).toRecord(""));
                }));
  }

  /** Applies a defect to each request as soon as its run has timed out. */
  private record SettlesWrongly(Reconciler sound, BiConsumer<Transaction, StoredRecord> defect)
      implements Reconciler {
    @Override
    public void begin(Control control, Transaction tx) {
      sound.begin(control, tx);
    }

    @Override
    public void reconcile(List<Change> changes, Transaction tx) {
      Service job = tx.serviceNamed(SimulatedCallers.QUEUED_JOB);
      if (job != null && job.job() != null) {
        job.job().runs().stream()
            .filter(run -> run.state() == JobRun.State.TIMED_OUT)
            .flatMap(run -> Stream.ofNullable(RequestTable.attemptedBy(tx, job, run)))
            .forEach(entry -> defect.accept(tx, entry.record()));
      }
      sound.reconcile(changes, tx);
    }

    @Override
    public void end() {
      sound.end();
    }
  }

  private static void assertFoundInQueue(String invariant, UnaryOperator<Reconciler> defect) {
    assertFound(
        new Engine(
            invariant,
            backend -> backend,
            sound -> sound instanceof RequestStarter ? defect.apply(sound) : sound),
        CallsStory.withQueue());
  }

  private static void assertFound(String invariant, Function<ReplicaBackend, StateAccess> access) {
    assertFound(invariant, access, sound -> sound);
  }

  private static void assertFound(
      String invariant,
      Function<ReplicaBackend, StateAccess> access,
      UnaryOperator<Reconciler> component) {
    assertFound(new Engine(invariant, access, component), CallsStory.scenario());
  }

  private static void assertFound(Engine engine, Scenario scenario) {
    Simulation simulation = new Simulation(engine, scenario);

    assertThat(
            LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> simulation.run(seed).violation())
                .filter(Objects::nonNull)
                .findFirst())
        .hasValueSatisfying(found -> assertThat(found.invariant()).isEqualTo(engine.invariant()));
  }

  /** Reports only one of the story's invariants, because a defect can break several. */
  private record Engine(
      String invariant,
      Function<ReplicaBackend, StateAccess> access,
      UnaryOperator<Reconciler> component)
      implements SimulatedParts, SimulatedCallers.Factory {
    @Override
    public List<? extends Reconciler> components() {
      return new SimulatedEngine().components().stream().map(component).toList();
    }

    @Override
    public void bootstrap(Transaction tx, Ids ids) {
      new SimulatedEngine().bootstrap(tx, ids);
    }

    @Override
    public boolean readmits(State newest, StoreObject written) {
      return new SimulatedEngine().readmits(newest, written);
    }

    @Override
    public SimulatedCallers callers(Time time, BiConsumer<String, String> breach) {
      return new ScenarioClients(
          time,
          (broken, text) -> {
            if (broken.equals(invariant)) {
              breach.accept(broken, text);
            }
          },
          access);
    }
  }

  private static class Forwarding extends WriteDefectsTest.Defective {
    Forwarding(ReplicaBackend sound) {
      super(sound);
    }

    @Override
    public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
      return sound.submit(context, request);
    }
  }

  /** A follower sends neither its reads nor the premises that the request's result states. */
  private static final class ValidatesNoReads extends Forwarding {
    ValidatesNoReads(ReplicaBackend sound) {
      super(sound);
    }

    @Override
    public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
      return sound
          .submit(context, tx -> Optional.of(ReadSet.unrecorded(tx, () -> request.apply(tx))))
          .thenApply(Optional::get);
    }
  }

  private abstract static class Planted implements Reconciler {
    @Override
    public void begin(Control control, Transaction tx) {}

    @Override
    public void end() {}
  }

  /** No receipt reaches the log, so only the memory of managers and the kept runs remain. */
  private static final class DeletesReceipts extends Planted {
    @Override
    public void reconcile(List<Change> changes, Transaction tx) {
      tx.records(RequestReceipts.OF_WRITES).forEach(receipt -> tx.delete(receipt.id()));
    }
  }

  /** Shows a new queue the tickets in the reverse order in each round. */
  private static final class ServesNewestFirst extends Planted {
    @Override
    public void reconcile(List<Change> changes, Transaction tx) {
      Service job = tx.serviceNamed(SimulatedCallers.CALLED_JOB);
      if (job != null) {
        new CallQueue(new Eligibility(List.of()))
            .reconcile(
                CallTickets.tickets(tx, job).stream()
                    .sorted(Comparator.comparingLong(ticket -> -ticket.meta().version()))
                    .map(ticket -> new Change(null, ticket))
                    .toList(),
                tx);
      }
    }
  }

  /** Hides the votes of the other clocks from the scheduler. */
  private record TrustsItsClock(Reconciler sound) implements Reconciler {
    @Override
    public void begin(Control control, Transaction tx) {
      InvocationHandler plain = (proxy, method, arguments) -> method.invoke(control, arguments);
      sound.begin(
          (Control)
              Proxy.newProxyInstance(
                  Control.class.getClassLoader(), new Class<?>[] {Control.class}, plain),
          tx);
    }

    @Override
    public void reconcile(List<Change> changes, Transaction tx) {
      sound.reconcile(changes, tx);
    }

    @Override
    public void end() {
      sound.end();
    }
  }
}
