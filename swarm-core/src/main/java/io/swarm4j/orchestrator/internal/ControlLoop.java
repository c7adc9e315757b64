package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.StoreObject;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.store.internal.Provisional;
import io.swarm4j.store.internal.Store;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.SwarmClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's control loop, which performs all writes to the state. Each iteration, called a turn,
 * runs the queued requests in one transaction, lets every {@link Reconciler} react to the changes,
 * and proposes the result as one log entry.
 *
 * <p>A turn starts as soon as there is work. Work that arrives during a turn waits for the next
 * turn, so requests are batched under load, while a single request is not delayed. The loop gives
 * these guarantees:
 *
 * <ul>
 *   <li>No request or reconciler runs before the {@link Migrations} have been committed.
 *   <li>A request that throws an exception has no effect.
 *   <li>No result, not even a rejection, is returned before the state on which it was computed is
 *       committed.
 *   <li>Two requests never write the same object in one turn, so an object's version identifies
 *       exactly one value.
 *   <li>If a reconciler throws an exception, all writes of the turn are discarded, and all
 *       reconcilers restart from the committed state.
 * </ul>
 *
 * <p>This class owns the queues of pending work and of the changes that each reconciler has not
 * seen yet. Everything runs on the manager's loop. Reconcilers therefore need no locks, but a slow
 * request or reconciler delays all others.
 */
public final class ControlLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlLoop.class);

  /**
   * The maximum number of uncommitted log entries. At this limit the next turn waits, and work that
   * arrives in the meantime is batched.
   */
  private static final int MAX_IN_FLIGHT = 16;

  /**
   * The maximum number of passes over the reconcilers in one iteration of the control loop. Any
   * remaining work is left to the next iteration.
   */
  private static final int MAX_ROUNDS = 64;

  private static final Duration RESTART_PAUSE = Duration.ofSeconds(1);

  private final Store store;
  private final Loop loop;
  private final Chance chance;
  private final Ids ids;
  private final ClockSteps steps;
  private final List<Stage> stages = new ArrayList<>();
  private final ArrayDeque<Request<?>> requests = new ArrayDeque<>();
  private final ArrayDeque<Duty> duties = new ArrayDeque<>();
  private Migrations migrations = new Migrations();
  private long leadership;
  private boolean leading;
  private boolean turnPlanned;
  private boolean again;
  private volatile boolean closed;
  private boolean begun;
  private boolean suspended;

  /** The number of changes of the current turn that have been queued for the reconcilers. */
  private int distributed;

  private @Nullable StoreTransaction current;

  /**
   * Creates the control loop. It runs once {@code store} is open and this manager is the leader.
   *
   * @param reconcilers the reconcilers, in the order in which they run
   */
  public ControlLoop(Store store, Loop loop, Chance chance, List<Reconciler> reconcilers) {
    this.store = store;
    this.loop = loop;
    this.chance = chance;
    this.ids = new Ids(chance);
    this.steps = new ClockSteps(loop);
    reconcilers.forEach(reconciler -> stages.add(new Stage(reconciler)));
    store.onLeadership(new LeadershipHandler());
  }

  /**
   * Queues a request for the next transaction. May be called from any thread.
   *
   * @param request reads and writes the transaction. If it throws, its writes are discarded and the
   *     returned stage fails. If another request has written the same object in this transaction,
   *     it runs again in the next one
   * @return a stage that completes on the manager's loop once the writes are committed
   */
  public <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    String actor = Actor.current();
    Runnable enqueue =
        () -> {
          if (closed) {
            result.completeExceptionally(new UnavailableException("the swarm is closed"));
          } else if (!leading) {
            result.completeExceptionally(store.notLeading());
          } else {
            requests.add(new Request<>(request, actor, result));
            planTurn();
          }
        };
    // Queues the request on the current thread if that is the loop's thread. Does the same after
    // close(), because the loop may then no longer accept work.
    if (closed || loop.isCurrent()) {
      enqueue.run();
    } else {
      loop.execute(enqueue);
    }
    return result;
  }

  /**
   * Queues an internal write, such as a status update, for the next transaction. Unlike a request,
   * the write must not throw. Must be called on the manager's loop.
   *
   * @return a stage that completes once the write is committed, and fails if this manager is not
   *     the leader
   */
  public CompletionStage<@Nullable Void> offer(Consumer<Transaction> duty) {
    if (!leading || closed) {
      return CompletableFuture.failedFuture(store.notLeading());
    }
    Duty accepted = new Duty(duty, new CompletableFuture<>());
    duties.add(accepted);
    planTurn();
    return accepted.done;
  }

  /** Returns whether this manager is the leader. Must be called on the manager's loop. */
  public boolean isLeading() {
    return leading;
  }

  /**
   * Returns the generator for the ids of new objects. Requests may use it on the manager's loop.
   */
  public Ids ids() {
    return ids;
  }

  private void planTurn() {
    if (!turnPlanned) {
      turnPlanned = true;
      loop.execute(this::turn);
    }
  }

  private void turn() {
    turnPlanned = false;
    if (!leading || closed || suspended) {
      return;
    }
    if (store.inFlight() >= MAX_IN_FLIGHT) {
      // Skips this iteration, because too many transactions await their commit. The next commit
      // schedules another iteration.
      return;
    }
    if (Migrations.arePending(store.view())) {
      migrate();
      return;
    }
    again = false;
    steps.check();
    StoreTransaction tx = store.begin();
    current = tx;
    distributed = 0;
    List<Outcome> taken = new ArrayList<>();
    try {
      beginIfNew(tx);
      takeRequests(tx, taken);
      takeDuties(tx, taken);
      runReconcilers(tx);
      taken.forEach(outcome -> outcome.turnEnds(tx));
    } catch (RuntimeException | Error fault) {
      abandon(taken, fault);
      return;
    } finally {
      current = null;
    }
    commit(tx, taken);
    if (leading && hasWork()) {
      planTurn();
    }
  }

  /** Proposes the next entry of the migration, once the previous entry has been committed. */
  private void migrate() {
    if (store.inFlight() > 0) {
      return;
    }
    StoreTransaction tx = store.begin();
    try {
      migrations.advance(tx);
    } catch (RuntimeException | Error fault) {
      String problem =
          "the swarm's state could not be migrated from feature level "
              + store.view().cluster().featureLevel()
              + "; no data is lost, and the leader repeats the migration, also at its next start";
      LOG.error(problem, fault);
      refuseWaiting(problem + ". The cause is: " + Failures.message(fault));
      restartAfterPause();
      return;
    }
    commit(tx, List.of());
  }

  private void takeRequests(StoreTransaction tx, List<Outcome> taken) {
    State atStart = null;
    for (Request<?> request = requests.poll(); request != null; request = requests.poll()) {
      StoreTransaction.Savepoint before = tx.savepoint();
      atStart = atStart == null ? before.state() : atStart;
      request.run(tx, before);
      if (!taken.isEmpty() && (overwrites(tx, before) || recreates(tx, before, atStart))) {
        tx.rollback(before);
        requests.addFirst(request);
        return;
      }
      if (request.refusal instanceof Provisional) {
        request.answer();
      } else {
        taken.add(request);
      }
      if (tx.isFull()) {
        return;
      }
    }
  }

  /**
   * Checks whether the request that has just run changed an object that an earlier request in the
   * same transaction had already written.
   *
   * @param before the savepoint that was taken before the request ran
   */
  private static boolean overwrites(StoreTransaction tx, StoreTransaction.Savepoint before) {
    for (Change change : tx.journal().subList(before.journalSize(), tx.size())) {
      if (isOfTurn(change.before(), tx) && isOfTurn(before.state().object(change.id()), tx)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the latest request has re-created an object that an earlier request in the same
   * transaction deleted. Such a request must be deferred to the next transaction. A commit has only
   * one change for each object, so watchers would otherwise never see the deletion.
   */
  private static boolean recreates(
      StoreTransaction tx, StoreTransaction.Savepoint before, State atStart) {
    for (Change change : tx.journal().subList(before.journalSize(), tx.size())) {
      if (change.before() == null
          && atStart.object(change.id()) != null
          && before.state().object(change.id()) == null) {
        return true;
      }
    }
    return false;
  }

  private static boolean isOfTurn(@Nullable StoreObject object, Transaction tx) {
    return object != null && object.meta().version() == tx.revision();
  }

  private void takeDuties(StoreTransaction tx, List<Outcome> taken) {
    while (!duties.isEmpty() && !tx.isFull()) {
      Duty duty = duties.remove();
      taken.add(duty);
      duty.action.accept(tx);
    }
  }

  /**
   * Passes the new changes to each reconciler in order, and repeats this until no reconciler writes
   * anything. Stops early if the transaction is full or the round limit is reached.
   */
  private void runReconcilers(StoreTransaction tx) {

    for (int round = 0; round < MAX_ROUNDS; round++) {
      boolean any = false;
      for (Stage stage : stages) {
        distribute(tx);
        any |= stage.step(tx, round == 0);
      }
      distribute(tx);
      if (!any) {
        return;
      }
      if (tx.isFull()) {
        again = true;
        return;
      }
    }
    again = true;
  }

  private void distribute(StoreTransaction tx) {
    List<Change> journal = tx.journal();
    if (distributed < journal.size()) {
      List<Change> news = List.copyOf(journal.subList(distributed, journal.size()));
      stages.forEach(stage -> stage.unread.add(news));
    }
    distributed = journal.size();
  }

  private void commit(StoreTransaction tx, List<Outcome> taken) {
    store
        .commit(tx)
        .whenComplete((_, failure) -> {
          if (failure == null) {
            taken.forEach(Outcome::answer);
          } else {
            taken.forEach(outcome -> outcome.fail(failure));
          }
          if (leading && !turnPlanned && hasWork()) {
            planTurn();
          }
        });
  }

  private boolean hasWork() {
    return !begun
        || again
        || !requests.isEmpty()
        || !duties.isEmpty()
        || stages.stream().anyMatch(Stage::isBehind);
  }

  private void abandon(List<Outcome> taken, Throwable fault) {
    LOG.error(
        "an iteration of the control loop failed; its writes are discarded, and all reconcilers"
            + " restart from the committed state",
        fault);
    SwarmException report =
        new UnavailableException(
            "the request was not applied, because the leader's control loop failed while processing"
                + " it; try again, and see the leader's log for the cause",
            fault);
    taken.forEach(outcome -> outcome.fail(report));
    restartAfterPause();
  }

  private void restartAfterPause() {
    endAll();
    suspended = true;
    long present = leadership;
    loop.schedule(
        RESTART_PAUSE,
        () -> {
          if (leadership == present) {
            suspended = false;
            planTurn();
          }
        });
  }

  private void beginIfNew(StoreTransaction tx) {
    if (!begun) {
      begun = true;
      LeaderControl control = new LeaderControl(leadership);
      for (Stage stage : stages) {
        control.beginning = stage;
        stage.reconciler.begin(control, tx);
      }
    }
  }

  private void endAll() {
    leadership++;
    again = false;
    migrations = new Migrations();
    UnavailableException over = new UnavailableException("this manager no longer leads the swarm");
    duties.forEach(duty -> duty.fail(over));
    duties.clear();
    for (Stage stage : stages) {
      stage.unread.clear();
      if (begun) {
        stage.reconciler.end();
      }
    }
    begun = false;
  }

  /**
   * Stops all reconcilers and fails the queued requests. Must be called on the manager's loop.
   * Further calls have no effect.
   */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      if (leading) {
        leading = false;
        endAll();
      }
      refuseWaiting("the swarm is closed");
    }
  }

  private void refuseWaiting(String why) {
    requests.forEach(request -> request.fail(new UnavailableException(why)));
    requests.clear();
  }

  private final class LeadershipHandler implements Store.Leadership {
    @Override
    public void gained() {
      if (!closed) {
        steps.beginTerm();
        leading = true;
        suspended = false;
        planTurn();
      }
    }

    @Override
    public void lost() {
      if (leading) {
        leading = false;
        endAll();
        refuseWaiting(
            store
                .failure()
                .map(Failures::message)
                .orElse("this manager no longer leads the swarm"));
      }
    }
  }

  /** A request or internal write whose caller waits for the transaction to be committed. */
  private interface Outcome {
    /**
     * Called at the end of an iteration of the control loop, after the last write to {@code tx} and
     * before its commit.
     */
    default void turnEnds(Transaction tx) {}

    void answer();

    void fail(Throwable failure);
  }

  private record Duty(Consumer<Transaction> action, CompletableFuture<@Nullable Void> done)
      implements Outcome {
    @Override
    public void answer() {
      done.complete(null);
    }

    @Override
    public void fail(Throwable failure) {
      done.completeExceptionally(failure);
    }
  }

  private static final class Request<T> implements Outcome {
    private final Function<Transaction, T> action;
    private final String actor;
    private final CompletableFuture<T> result;

    @SuppressWarnings("NullAway.Init") // Set by run(), which is called before answer().
    private T value;

    private @Nullable Throwable refusal;

    Request(Function<Transaction, T> action, String actor, CompletableFuture<T> result) {
      this.action = action;
      this.actor = actor;
      this.result = result;
    }

    void run(StoreTransaction tx, StoreTransaction.Savepoint before) {
      refusal = null;
      try {
        value = action.apply(tx);
        if (!actor.isEmpty()) {
          tx.by(actor, before);
        }
      } catch (RuntimeException | Error refused) {
        tx.rollback(before);
        refusal = refused;
      }
    }

    /**
     * Replaces the request's return value with its latest version, if that value is an object that
     * this transaction has written. Reconcilers may have changed the object after the request ran,
     * and the caller must receive exactly the committed version.
     */
    @Override
    @SuppressWarnings("unchecked") // An id always refers to objects of one type.
    public void turnEnds(Transaction tx) {
      if (value instanceof StoreObject written && isOfTurn(written, tx)) {
        value = (T) Objects.requireNonNullElse(tx.object(written.id()), written);
      }
    }

    @Override
    public void answer() {
      if (refusal == null) {
        result.complete(value);
      } else {
        result.completeExceptionally(refusal);
      }
    }

    @Override
    public void fail(Throwable failure) {
      result.completeExceptionally(failure);
    }
  }

  /** A reconciler and the changes that it has not processed yet. */
  private static final class Stage {
    private final Reconciler reconciler;
    private final List<List<Change>> unread = new ArrayList<>();

    Stage(Reconciler reconciler) {
      this.reconciler = reconciler;
    }

    boolean isBehind() {
      return !unread.isEmpty();
    }

    boolean step(StoreTransaction tx, boolean firstRound) {
      if (unread.isEmpty() && !firstRound) {
        return false;
      }
      List<Change> changes = drain();
      int before = tx.size();
      reconciler.reconcile(changes, tx);
      return !changes.isEmpty() || tx.size() > before;
    }

    private List<Change> drain() {
      if (unread.size() <= 1) {
        List<Change> only = unread.isEmpty() ? List.of() : unread.getFirst();
        unread.clear();
        return only;
      }
      List<Change> all = new ArrayList<>();
      unread.forEach(all::addAll);
      unread.clear();
      return all;
    }
  }

  private final class LeaderControl
      implements Control, ClockSteps.Known, DueClock, Placements.Registry {
    private final long epoch;
    private @Nullable Stage beginning;
    private @Nullable Placements placements;

    LeaderControl(long epoch) {
      this.epoch = epoch;
    }

    @Override
    public Supplier<List<Change>> register(Placements scheduler) {
      placements = scheduler;
      Stage stage = Objects.requireNonNull(beginning);
      return () -> {
        distribute(Objects.requireNonNull(current));
        if (!stage.isBehind()) {
          return List.of();
        }
        List<Change> changes = stage.drain();
        stage.unread.add(List.of()); // The scheduler must still be called to act on the changes.
        return changes;
      };
    }

    @Override
    public @Nullable Placements registered() {
      return placements;
    }

    @Override
    public Instant now() {
      return loop.now();
    }

    @Override
    public ClockSteps steps() {
      return steps;
    }

    @Override
    public Optional<Instant> reached(Transaction tx) {
      return ClockSteps.bounds(this, tx).map(SwarmClock.Bounds::earliest);
    }

    @Override
    public Timer onAdvance(Consumer<Transaction> work) {
      return ClockSteps.onAdvance(this, work);
    }

    @Override
    public Ids ids() {
      return ids;
    }

    @Override
    public Chance chance() {
      return chance;
    }

    @Override
    public void again() {
      again = true;
    }

    @Override
    public Timer after(Duration delay, Consumer<Transaction> work) {
      return loop.schedule(
          delay,
          () -> {
            if (leading && leadership == epoch) {
              offer(work);
            }
          });
    }

    @Override
    public CompletionStage<@Nullable Void> committed() {
      return leadership == epoch
          ? offer(_ -> {})
          : CompletableFuture.failedFuture(
              new UnavailableException("this manager no longer leads the swarm"));
    }
  }
}
