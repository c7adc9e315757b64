package io.swarm4j.assembly.internal;

import io.swarm4j.assembly.internal.LeaderLink.Outcome;
import io.swarm4j.assembly.internal.LeaderLink.Write;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Actor;
import io.swarm4j.store.Authored;
import io.swarm4j.store.Change;
import io.swarm4j.store.LogEntry;
import io.swarm4j.store.StoreTransaction;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Submits requests on any manager: the leader runs them itself, a follower forwards them. A
 * forwarded request is run on this manager's copy of the state, and the leader commits what it did.
 * A request that the newest state refuses is refused; one that only an old state refuses is run
 * again, unless the log shows by its number that it was carried out. A manager that comes to lead
 * meanwhile runs by itself what it has not heard of.
 */
public final class Forwarder implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** How often to look whether the copy has caught up. */
  private static final Duration CATCH_UP = Duration.ofMillis(2);

  private final Manager manager;
  private final AppliedRequestIds applied;
  private final LeaderLink link;
  private final Chance chance; // of the manager's loop
  private final Set<Attempt<?>> open = new LinkedHashSet<>(); // of the manager's loop
  private final Set<CompletableFuture<?>> results = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  Forwarder(Manager manager, AppliedRequestIds applied, LeaderLink link, Chance chance) {
    this.manager = manager;
    this.applied = applied;
    this.link = link;
    this.chance = chance;
  }

  /** Fails the requests that wait: the manager's loop ends, and no answer would reach them. */
  @Override
  public void close() {
    closed = true;
    results.forEach(Forwarder::end);
  }

  private static void end(CompletableFuture<?> result) {
    result.completeExceptionally(
        new UnavailableException(
            "this node is closed, or no longer a manager; check whether the change took effect"
                + " before you repeat it"));
  }

  /**
   * Runs a request on the newest state and has the leader commit what it did. Any thread.
   *
   * @return what the request returned, objects as they are stored now
   */
  public <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    return manager.isLeading() ? asLeader(request) : forward(request);
  }

  /** What has not begun when this manager stops leading goes to the next leader. */
  private <T> CompletionStage<T> asLeader(Function<Transaction, T> request) {
    AtomicBoolean begun = new AtomicBoolean();
    Function<Transaction, T> noted =
        tx -> {
          begun.set(true);
          return request.apply(tx);
        };
    Function<Throwable, CompletionStage<T>> otherwise =
        failure -> begun.get() ? CompletableFuture.failedFuture(failure) : forward(request);
    return manager.control().submit(noted).exceptionallyCompose(Actor.keep(otherwise));
  }

  private <T> CompletionStage<T> forward(Function<Transaction, T> request) {
    Attempt<T> attempt = new Attempt<>(request, Actor.current(), manager.loop().now().plus(LIMIT));
    results.add(attempt.result);
    attempt.result.whenComplete((value, failure) -> results.remove(attempt.result));
    if (closed) {
      end(attempt.result);
    } else {
      manager.loop().execute(attempt::begin);
    }
    return attempt.result;
  }

  /** This manager leads now: what others committed before it has seen. On the manager's loop. */
  void leads() {
    List.copyOf(open).forEach(attempt -> attempt.run(0));
  }

  /** One request on its way. On the manager's loop. */
  private final class Attempt<T> {
    private final Function<Transaction, T> request;
    private final String actor;
    private final Instant deadline;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private long sent;
    private int tries;
    private CompletableFuture<?> call = CompletableFuture.completedFuture(null);
    private Runnable whenDone = () -> {};

    Attempt(Function<Transaction, T> request, String actor, Instant deadline) {
      this.request = request;
      this.actor = actor;
      this.deadline = deadline;
    }

    private void begin() {
      open.add(this);
      result.whenComplete((value, failure) -> manager.loop().execute(this::settle));
      run(0);
    }

    /** What becomes of it does not depend on who leads any more. */
    private void settle() {
      open.remove(this);
    }

    /** Runs the request; a refusal counts if the state has reached {@code current}, above 0. */
    private void run(long current) {
      tries++;
      call.cancel(false);
      if (sent != 0 && applied.forget(sent)) {
        whenDone.run();
        return;
      }
      if (manager.isLeading()) {
        settle();
        Actor.as(actor, () -> manager.control().submit(request))
            .whenComplete(
                (value, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  } else {
                    result.complete(value);
                  }
                });
        return;
      }
      if (manager.loop().now().isAfter(deadline)) {
        fail(
            new UnavailableException(
                "others changed the swarm too often within "
                    + LIMIT.toSeconds()
                    + " s for this change to succeed, which was tried "
                    + (tries - 1)
                    + " times; try again, or use the manager that leads"));
        return;
      }
      UnavailableException broken = manager.store().failure().orElse(null);
      if (broken != null) {
        result.completeExceptionally(
            new UnavailableException(String.valueOf(broken.getMessage()), broken));
        return;
      }
      View view = manager.store().view();
      StoreTransaction tx = new StoreTransaction(view, manager.loop().now(), Integer.MAX_VALUE);
      T value;
      try {
        value = request.apply(tx);
      } catch (RuntimeException refused) {
        if (current > 0) {
          result.completeExceptionally(refused);
        } else {
          Runnable again = unlessRunAgain(() -> run(view.revision()));
          send(write(view, tx, List.of(), "", 0), again, again);
        }
        return;
      }
      List<Change> changes = tx.netChanges();
      if (changes.isEmpty()) {
        result.complete(value);
      } else {
        sent = chance.nextLong();
        whenDone = () -> result.complete(asStored(value));
        applied.expect(sent);
        send(
            write(view, tx, changes, actor, sent).stating(value),
            whenDone,
            () -> result.complete(value));
      }
    }

    /**
     * Asks the leader to commit.
     *
     * @param whenCommitted once this manager's copy shows it
     * @param unseen if the copy does not show in time what the leader has confirmed
     */
    private void send(Write write, Runnable whenCommitted, Runnable unseen) {
      int present = tries;
      CompletableFuture<Outcome> asked =
          link.send(write, Duration.between(manager.loop().now(), deadline));
      call = asked;
      asked.whenComplete(
          (outcome, failure) ->
              manager
                  .loop()
                  .execute(
                      () -> {
                        if (present != tries) {
                          return; // it was run again since
                        }
                        if (failure != null) {
                          fail(failure);
                        } else {
                          heard(outcome, whenCommitted, unseen);
                        }
                      }));
    }

    private Runnable unlessRunAgain(Runnable next) {
      int present = tries;
      return () -> {
        if (present == tries) {
          next.run();
        }
      };
    }

    /** The answer did not come, which is no failure if the log has shown the commit. */
    private void fail(Throwable reason) {
      if (applied.forget(sent)) {
        whenDone.run();
      } else {
        result.completeExceptionally(reason);
      }
    }

    private void heard(Outcome outcome, Runnable whenCommitted, Runnable unseen) {
      Long committed = outcome.committed();
      if (committed != null) {
        applied.forget(sent);
        settle();
        whenAt(committed, whenCommitted, unseen);
      } else {
        long newest = Math.max(1, outcome.newest());
        whenAt(
            newest,
            unlessRunAgain(() -> run(newest)),
            unlessRunAgain(
                () ->
                    fail(
                        new UnavailableException(
                            "this manager has not caught up with the leader within "
                                + LIMIT.toSeconds()
                                + " s"))));
      }
    }

    private void whenAt(long revision, Runnable next, Runnable late) {
      if (manager.store().view().revision() >= revision || manager.isLeading()) {
        next.run();
      } else if (manager.loop().now().isAfter(deadline)) {
        late.run();
      } else {
        manager.loop().schedule(CATCH_UP, () -> whenAt(revision, next, late));
      }
    }
  }

  /**
   * What the leader is asked to commit.
   *
   * @param base the state that {@code tx} began on
   * @param changes what the request did in it
   * @param actor on whose behalf; may be empty
   */
  static Write write(
      View base, StoreTransaction tx, List<Change> changes, String actor, long number) {
    List<Change> puts = changes.stream().filter(change -> change.after() != null).toList();
    List<Change> deletes = changes.stream().filter(change -> change.after() == null).toList();
    LogEntry entry =
        new LogEntry(
            0,
            tx.revision(),
            tx.now(),
            puts.stream().map(Change::after).map(Objects::requireNonNull).toList(),
            deletes.stream().map(Change::id).toList(),
            List.of(),
            actor.isEmpty() || changes.isEmpty()
                ? List.of()
                : List.of(new Authored(actor, changes.stream().map(Change::id).toList())));
    List<Long> versions =
        Stream.concat(puts.stream(), deletes.stream())
            .map(change -> ForwardedWrites.version(change.before()))
            .toList();
    return new Write(base.revision(), entry, versions, number);
  }

  /** An object as it is stored, with the version that the leader gave it. */
  @SuppressWarnings("unchecked") // the same id leads to an object of the same type
  private <T> T asStored(T value) {
    if (value instanceof StoreObject object) {
      StoreObject stored = manager.store().view().object(object.id());
      return stored == null ? value : (T) stored;
    }
    return value;
  }
}
