package io.swarm4j.internal.assembly;

import io.swarm4j.dispatcher.Dispatcher;
import io.swarm4j.dispatcher.EndpointGate;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.internal.EngineOptions;
import io.swarm4j.internal.network.EmbeddedNetwork;
import io.swarm4j.model.Node;
import io.swarm4j.model.SwarmException;
import io.swarm4j.network.dataplane.LoopbackHome;
import io.swarm4j.orchestrator.ControlLoop;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.store.HistoryPacker;
import io.swarm4j.store.Log;
import io.swarm4j.store.ReplicatedLog;
import io.swarm4j.store.Store;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A manager of this JVM, on a loop of its own. */
public final class Member implements AutoCloseable {
  /** Ratis alone takes over 5 s if a call to another manager is still open. */
  private static final long CLOSE_SECONDS = 15;

  final Manager manager;
  final Store store;
  final ControlLoop control;
  final Dispatcher dispatcher;
  private final Time time;
  private final HistoryPacker packer;

  /**
   * A manager.
   *
   * @param home finds the swarm's addresses; null if it has none on this machine
   */
  Member(
      String threadName,
      EngineOptions options,
      Log log,
      EndpointGate gate,
      @Nullable LoopbackHome home) {
    this(
        new Manager(
            options.time().newLoop(threadName),
            options.time().newChance(),
            log,
            gate,
            components(options, log, home)),
        options.time(),
        threadName);
  }

  /** Owns {@code manager} and its loop from now on; before its store is opened. */
  public Member(Manager manager, Time time) {
    this(manager, time, "swarm");
  }

  /** The same, and names its further threads after that of the loop. */
  public Member(Manager manager, Time time, String threadName) {
    this.manager = manager;
    this.time = time;
    store = manager.store();
    control = manager.control();
    dispatcher = manager.dispatcher();
    packer = new HistoryPacker(() -> time.newLoop(threadName + "-history"));
    store.onCommit(packer);
  }

  private static List<Reconciler> components(
      EngineOptions options, Log log, @Nullable LoopbackHome home) {
    List<Reconciler> components = new ArrayList<>();
    if (home != null) {
      components.add(home);
    }
    components.addAll(Components.of(EmbeddedNetwork.allocation(options), options.placement()));
    if (log instanceof ReplicatedLog replicated) {
      components.add(new ManagerStanding(replicated::members, Node::hostname));
    }
    return components;
  }

  /**
   * Has a task run on the loop whenever this manager begins to lead; before the store is opened.
   */
  void onLeading(Runnable task) {
    store.onLeadership(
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
      virtual.settle(); // nobody else runs the loop
    }
    try {
      done.get(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (java.util.concurrent.ExecutionException
        | java.util.concurrent.TimeoutException stuck) {
      throw new SwarmException("a manager did not end in time", stuck);
    } finally {
      manager.loop().close();
      packer.close();
    }
  }
}
