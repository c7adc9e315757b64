package io.swarm4j.assembly.internal;

import io.swarm4j.agent.protocol.ToNode;
import io.swarm4j.assembly.internal.LeaderLink.Outcome;
import io.swarm4j.assembly.internal.LeaderLink.Write;
import io.swarm4j.dispatcher.EndpointGate;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.SwarmException;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.store.HistoryPacker;
import io.swarm4j.store.Log;
import io.swarm4j.store.State;
import io.swarm4j.store.Store;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.SwarmClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A complete manager: store, dispatcher and reconcilers on one loop, both ends of write forwarding,
 * and the compression of its history. Closing it ends the manager and its loop.
 */
public final class ManagerAssembly implements AutoCloseable {
  /** Ratis alone takes over 5 s if a call to another manager is still open. */
  private static final long CLOSE_SECONDS = 15;

  private final Time time;
  private final Loop loop;
  private final Manager manager;
  private final ForwardedWrites forwarded;
  private final AppliedRequestIds applied = new AppliedRequestIds();
  private volatile @Nullable HistoryPacker packer;
  private volatile @Nullable Forwarder forwarder;

  /**
   * Wires a manager; it begins when {@link #manager} is opened.
   *
   * @param loop a {@link SwarmClock} if the managers have clocks of their own
   * @param readmission whether an object that a follower wrote on an older state may be stored on
   *     the newest
   * @param components follow up on the dispatcher's writes, in this order
   */
  public ManagerAssembly(
      Time time,
      Loop loop,
      Chance chance,
      Log log,
      EndpointGate gate,
      BiPredicate<State, StoreObject> readmission,
      List<? extends Reconciler> components) {
    this.time = time;
    this.loop = loop;
    this.forwarded = new ForwardedWrites(readmission, applied);
    List<Reconciler> all = new ArrayList<>(List.of(forwarded));
    all.addAll(components);
    this.manager = new Manager(loop, chance, log, gate, all);
    manager.store().onCommit(applied::committed);
    onLeading(() -> Optional.ofNullable(forwarder).ifPresent(Forwarder::leads));
  }

  public Manager manager() {
    return manager;
  }

  /** The time by which the state is stamped. Any thread. */
  public Instant now() {
    return loop.now();
  }

  /** Learns the swarm's time from what the leader tells this manager's agent. Any thread. */
  public void overhear(ToNode message) {
    if (loop instanceof SwarmClock clock && message instanceof ToNode.HeartbeatHeard answer) {
      Optional.ofNullable(answer.clock()).ifPresent(clock::follow);
    }
  }

  /**
   * Compresses the history on a thread of its own, not when the loop needs it; before the manager
   * is opened.
   */
  public ManagerAssembly packingHistoryOn(String thread) {
    HistoryPacker own = new HistoryPacker(() -> time.newLoop(thread));
    manager.store().onCommit(own);
    packer = own;
    return this;
  }

  /**
   * Makes this manager's end for requests, which reaches the leader over {@code link}.
   *
   * @param barrier completes once this manager has every change that was confirmed before the call
   * @param chance source of request numbers that no other manager uses
   */
  public Forwarder forwardOver(
      LeaderLink link, Supplier<CompletionStage<Void>> barrier, Chance chance) {
    Forwarder fresh = new Forwarder(manager, this::now, applied, link, barrier, chance);
    forwarder = fresh;
    return fresh;
  }

  /** Commits a follower's write, or refuses it as stale; fails if this manager does not lead. */
  public CompletionStage<Outcome> accept(Write write) {
    return manager.control().submit(request(write));
  }

  /** The request that does so, for this manager's control loop. */
  public Function<Transaction, Outcome> request(Write write) {
    return tx -> forwarded.apply(tx, write);
  }

  /**
   * Has a task run on the loop whenever this manager begins to lead; before the store is opened.
   */
  public void onLeading(Runnable task) {
    manager
        .store()
        .onLeadership(
            new Store.Leadership() {
              @Override
              public void gained() {
                task.run();
              }

              @Override
              public void lost() {
                // the next one to gain it tells
              }
            });
  }

  @Override
  public void close() {
    CompletableFuture<@Nullable Void> done = manager.end().toCompletableFuture();
    if (time instanceof VirtualTime virtual) {
      virtual.settle(); // no other thread runs the loop
    }
    try {
      done.get(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException stuck) {
      throw new SwarmException("a manager did not end in time", stuck);
    } finally {
      manager.loop().close();
      if (packer != null) {
        packer.close();
      }
    }
  }
}
