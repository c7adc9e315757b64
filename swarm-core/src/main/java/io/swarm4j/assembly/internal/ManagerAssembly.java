package io.swarm4j.assembly.internal;

import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.SwarmException;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.HistoryPacker;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.SwarmClock;
import io.swarm4j.write.internal.AppliedRequestIds;
import io.swarm4j.write.internal.ForwardedWrites;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.LeaderLink;
import io.swarm4j.write.internal.LeaderLink.Outcome;
import io.swarm4j.write.internal.LeaderLink.Write;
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
 * Assembles a manager from its store, dispatcher and reconcilers, both sides of write forwarding,
 * and the optional compression of its history.
 *
 * <p>Embedded swarms, node processes and the simulator all use this class, so they run the same
 * logic and differ only in the log, transport and time that they pass in. The store, dispatcher and
 * reconcilers share one loop, so they need no locks but must not block. Closing the assembly stops
 * the manager and closes that loop.
 */
public final class ManagerAssembly implements AutoCloseable {
  /**
   * The timeout for closing the manager. Apache Ratis alone needs more than five seconds if a call
   * to another manager is still open.
   */
  private static final long CLOSE_SECONDS = 15;

  private final Time time;
  private final Loop loop;
  private final Manager manager;
  private final ForwardedWrites forwarded;
  private final AppliedRequestIds applied = new AppliedRequestIds();
  private volatile @Nullable HistoryPacker packer;
  private volatile @Nullable Forwarder forwarder;

  /**
   * Creates a manager, which starts when {@link Manager#open} is called.
   *
   * @param loop the manager's event loop. It is a {@link SwarmClock} if the managers have separate
   *     clocks
   * @param readmission checks whether an object is still valid in the current state. The leader
   *     uses it for a write that a follower has computed from an older state
   * @param components the reconcilers, which run after the dispatcher in the given order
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
    onLeading(() -> Optional.ofNullable(forwarder).ifPresent(Forwarder::onLeadershipGained));
  }

  public Manager manager() {
    return manager;
  }

  /**
   * Returns the current time of the clock that provides the timestamps in the state. May be called
   * from any thread.
   */
  public Instant now() {
    return loop.now();
  }

  /**
   * Inspects a message from the leader to this node's agent. If the message is a heartbeat
   * response, synchronizes this manager's clock with the swarm-wide time that the response carries.
   * May be called from any thread.
   */
  public void syncClockFrom(ToNode message) {
    if (loop instanceof SwarmClock clock && message instanceof ToNode.HeartbeatHeard answer) {
      Optional.ofNullable(answer.clock())
          .ifPresent(manager.isLeading() ? clock::followOwn : clock::follow);
    }
  }

  /**
   * Returns the reason why scheduled jobs are delayed, if this manager leads a swarm with scheduled
   * jobs and the managers do not agree on the time. May be called from any thread.
   */
  public Optional<String> clockTrouble() {
    Optional<String> problem =
        loop instanceof SwarmClock clock ? clock.disagreement() : Optional.empty();
    return problem.filter(_ ->
        manager.store().view().services().stream()
            .anyMatch(service ->
                !service.isRemoved() && service.spec().effectiveJob().schedule() != null));
  }

  /**
   * Makes the manager compress its history of changes on a background thread with the given name.
   * By default, the manager's event loop compresses the history itself when that becomes necessary.
   * Must be called before the manager is opened.
   */
  public ManagerAssembly packingHistoryOn(String thread) {
    HistoryPacker own = new HistoryPacker(() -> time.newLoop(thread));
    manager.store().onCommit(own);
    packer = own;
    return this;
  }

  /**
   * Creates the {@link Forwarder} through which this manager submits requests to the leader.
   *
   * @param link the transport to the leader
   * @param barrier supplies a read barrier. Each stage that it returns completes once this manager
   *     has applied all changes that were confirmed before the stage was requested
   * @param chance a source of random request ids that do not collide with the ids of other managers
   */
  public Forwarder forwardOver(
      LeaderLink link, Supplier<CompletionStage<Void>> barrier, Chance chance) {
    Forwarder fresh = new Forwarder(manager, this::now, applied, link, barrier, chance);
    forwarder = fresh;
    return fresh;
  }

  /**
   * Commits a write that a follower has forwarded to this manager. The write is rejected if the
   * follower computed it from data that is now out of date. The returned stage fails if this
   * manager is not the leader.
   */
  public CompletionStage<Outcome> accept(Write write) {
    return manager.control().submit(request(write));
  }

  /**
   * Wraps a write that a follower has forwarded in a request for this manager's control loop. The
   * request applies the write, or rejects it if the follower computed it from outdated state.
   */
  public Function<Transaction, Outcome> request(Write write) {
    return tx -> forwarded.apply(tx, write);
  }

  /**
   * Registers a callback that runs on the manager's loop whenever this manager becomes the leader.
   * Must be called before the store is opened.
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
                // Does nothing, because the task must run only when this manager becomes the
                // leader.
              }
            });
  }

  @Override
  public void close() {
    CompletableFuture<@Nullable Void> done = manager.end().toCompletableFuture();
    if (time instanceof VirtualTime virtual) {
      // Runs the manager's shutdown on this thread. Under virtual time no other thread runs the
      // manager's loop, so the wait below would time out.
      virtual.settle();
    }
    try {
      done.get(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException stuck) {
      throw new SwarmException("a manager did not shut down in time", stuck);
    } finally {
      manager.loop().close();
      if (packer != null) {
        packer.close();
      }
    }
  }
}
