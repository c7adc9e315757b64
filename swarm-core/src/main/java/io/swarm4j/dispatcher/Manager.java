package io.swarm4j.dispatcher;

import io.swarm4j.orchestrator.ControlLoop;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.store.Log;
import io.swarm4j.store.ReplicatedLog;
import io.swarm4j.store.Store;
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
 * One manager: its copy of the state and, while it leads, the components that keep the swarm going.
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
   * Puts a manager together; {@link #open} lets it begin.
   *
   * @param components what follows up on the dispatcher's writes, in this order; of no other
   *     manager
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
    this.control = new ControlLoop(store, loop, chance, all);
    this.dispatcher.attach(control);
  }

  /** Reads what the log holds and starts to follow it. */
  public void open() {
    store.open();
  }

  /** On which all of it runs. */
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

  /** Whether it leads, as far as other threads can know. Any thread. */
  public boolean isLeading() {
    return leading;
  }

  /** A number that differs for each time that it leads; 0 while it does not. Any thread. */
  public long leadership() {
    return leading ? leaderships.get() : 0;
  }

  /**
   * Whether it leads, and the first changes of its leadership are committed. Until then the state
   * lists nodes as connected that were so to an earlier leader. Any thread.
   */
  public boolean isEstablished() {
    return leading && begun.isDone();
  }

  /**
   * Ends all components, so that nothing more is written. Any thread.
   *
   * @return completes on the loop once all that was written is committed, or has failed
   */
  public CompletionStage<@Nullable Void> rest() {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    loop.execute(
        () -> {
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
   * Gives up leadership and ends all components, gracefully. Any thread.
   *
   * @return completes on the loop, which may be closed then
   */
  public CompletionStage<@Nullable Void> end() {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    loop.execute(
        () -> {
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
      loop.execute(
          () -> control.offer(tx -> {}).whenComplete((done, lost) -> first.complete(null)));
    }

    @Override
    public void lost() {
      leading = false;
    }
  }
}
