package io.swarm4j.dispatcher.internal;

import io.swarm4j.orchestrator.internal.ControlLoop;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.orchestrator.internal.StorageFencing;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.ReplicatedLog;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.SwarmClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A manager of the swarm. It holds a replica of the state and, while it is the leader, runs the
 * dispatcher and the reconcilers.
 */
public final class Manager {
  private static final Duration SETTLING = Duration.ofMillis(5);

  private final Loop loop;
  private final Store store;
  private final Dispatcher dispatcher;
  private final ControlLoop control;
  private volatile boolean leading;
  private final AtomicLong leaderships = new AtomicLong();
  private volatile CompletableFuture<@Nullable Void> begun =
      CompletableFuture.completedFuture(null);

  /**
   * Creates a manager, which starts when {@link #open} is called.
   *
   * @param components the reconcilers, which run after the dispatcher in the given order; they must
   *     not be shared with another manager
   */
  public Manager(
      Loop loop, Chance chance, Log log, EndpointGate gate, List<? extends Reconciler> components) {
    this.loop = SwarmClock.unwrap(loop);
    this.store = new Store(loop, log);
    this.store.onLeadership(new Leadership());
    this.dispatcher =
        log instanceof ReplicatedLog replicated
            ? new Dispatcher(store, loop, gate, replicated::members)
            : new Dispatcher(store, loop, gate);
    List<Reconciler> all = new ArrayList<>();
    all.add(dispatcher);
    all.addAll(components);
    for (Reconciler component : components) {
      if (component instanceof StorageFencing fencing) {
        dispatcher.fenceWith(fencing);
      }
    }

    this.control = new ControlLoop(store, loop, chance, all);
    this.dispatcher.attach(control);
  }

  /** Loads the state from the log, and starts to apply new log entries. */
  public void open() {
    store.open();
  }

  /** Returns the loop on which the store, the dispatcher and the reconcilers run. */
  public Loop loop() {
    return loop;
  }

  public Store store() {
    return store;
  }

  public Dispatcher dispatcher() {
    return dispatcher;
  }

  public ControlLoop control() {
    return control;
  }

  /**
   * Returns whether this manager is the leader. May be called from any thread, but outside the
   * manager's loop the result can be stale.
   */
  public boolean isLeading() {
    return leading;
  }

  /**
   * Returns a number that identifies this manager's current period of leadership, or 0 if it is not
   * the leader. May be called from any thread.
   */
  public long leadership() {
    return leading ? leaderships.get() : 0;
  }

  /**
   * Returns whether this manager is the leader and has committed the first changes of its term.
   * Until then, the state may list nodes as connected that were connected to the previous leader.
   * May be called from any thread.
   */
  public boolean isEstablished() {
    return leading && begun.isDone();
  }

  /**
   * Stops all reconcilers, so that this manager writes nothing more. The store stays open. May be
   * called from any thread.
   *
   * @return a stage that completes on the manager's loop once all pending writes have been
   *     committed or have failed
   */
  public CompletionStage<@Nullable Void> rest() {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    loop.execute(() -> {
      control.close();
      settle(done);
    });
    return done;
  }

  private void settle(CompletableFuture<@Nullable Void> done) {
    if (store.inFlight() == 0) {
      done.complete(null);
    } else {
      loop.schedule(SETTLING, () -> settle(done));
    }
  }

  /**
   * Gives up leadership, closes the store and stops all reconcilers. May be called from any thread.
   *
   * @return a stage that completes on the manager's loop, after which the loop may be closed
   */
  public CompletionStage<@Nullable Void> end() {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    loop.execute(() -> {
      try {
        store.close();
        control.close();
      } finally {
        done.complete(null);
      }
    });
    return done;
  }

  private final class Leadership implements Store.Leadership {
    @Override
    public void gained() {
      CompletableFuture<@Nullable Void> first = new CompletableFuture<>();
      begun = first;
      leaderships.incrementAndGet();
      leading = true;
      loop.execute(() -> control.offer(_ -> {}).whenComplete((_, _) -> first.complete(null)));
    }

    @Override
    public void lost() {
      leading = false;
    }
  }
}
