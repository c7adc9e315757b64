package io.swarm4j.internal.faults;

import io.swarm4j.Faults;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.internal.Waiting;
import io.swarm4j.network.internal.BackendRelays;
import io.swarm4j.store.Log;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The parts that a swarm with faults is assembled from. Thread-safe. */
public final class FaultInjection implements AutoCloseable {
  private final Rules rules = new Rules();
  private final LocalTasks tasks = new LocalTasks();
  private final List<String> managers;
  private final Supplier<View> views;
  private final Loop loop;
  private final RelayLoop relayLoop;
  private final FaultsApi api;
  private volatile @Nullable TaskRelays relays;

  /**
   * Starts its threads; no fault is in force.
   *
   * @param managers the host names of those that share the log
   */
  public FaultInjection(
      String swarm, Time time, List<String> managers, Supplier<View> views, NodePower power) {
    this.managers = List.copyOf(managers);
    this.views = views;
    this.relayLoop = new RelayLoop(time, "swarm-" + swarm + "-relays");
    this.loop = time.newLoop("swarm-" + swarm + "-faults");
    this.api =
        new FaultsApi(
            new Waiting(time),
            views,
            new Settling(rules, tasks, power, this.managers),
            () -> relays != null);
    rules.watch(this::enforce);
  }

  /** Returns when all relays have acted on the rules, even to a thread that is interrupted. */
  private void enforce() {
    relayLoop
        .submit(
            done -> {
              relayLoop.advanceAll();
              done.complete(true);
            })
        .exceptionally(closed -> false)
        .join();
  }

  /** What users see. */
  public Faults api() {
    return api;
  }

  /** The managers' logs, where nothing is kept on disk. */
  public List<? extends Log> logsInMemory() {
    return QuorumLogs.of(rules, loop, managers);
  }

  /** The log on disk of the only manager. */
  public Log soleLog(Log log) {
    return new SoleLog(log, rules, managers.get(0));
  }

  /** Whether one manager's call reaches another; blocks for the latency of call and answer. */
  public boolean carries(String from, String to) {
    Duration roundTrip = rules.roundTrip(from, to);
    if (roundTrip.isZero()) {
      return rules.talk(from, to);
    }
    CountDownLatch over = new CountDownLatch(1);
    Runnable early = over::countDown; // the latency may have ended
    rules.watch(early);
    loop.schedule(roundTrip, early);
    try {
      over.await();
      return rules.talk(from, to);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      rules.unwatch(early);
    }
  }

  /** Whether a manager is up and reaches a majority; if not, it may still believe that it leads. */
  public boolean hasQuorum(String manager) {
    return rules.hasQuorum(manager, managers);
  }

  /** Whether a node gets answers from a manager. */
  public boolean reaches(String node, String manager) {
    return rules.talk(node, manager);
  }

  /** A node's way to a manager. */
  public Managers link(String node, String manager, Managers direct) {
    return (receiver, closed) ->
        AgentLink.open(rules, loop, node, manager, direct, receiver, closed);
  }

  /** A node's runtime, as its agent has to use it. */
  public Runtime observe(String node, Runtime runtime) {
    return new ObservedRuntime(node, runtime, tasks);
  }

  /** Ends an agent by {@code halt}; the tasks of its {@linkplain #observe runtime} continue. */
  public void killAgent(Runtime observed, Runnable halt) {
    ((ObservedRuntime) observed).outlive(halt);
  }

  /**
   * Relays the traffic of a data plane in user space from now on.
   *
   * @param ports where ports are if all share one address
   */
  public BackendRelays relay(@Nullable PortMap ports) {
    TaskRelays started = new TaskRelays(relayLoop, new Routes(views, tasks, rules, ports));
    relays = started;
    return started;
  }

  /** The names that tasks get, which lead their runtimes to the relays. */
  public NameResolver names(NameResolver names) {
    TaskRelays present = relays;
    return present == null ? names : present.behind(names);
  }

  /** Lets frozen tasks run again, so that they can stop gracefully, and takes no more faults. */
  public void prepareToClose() {
    api.close();
  }

  @Override
  public void close() {
    relayLoop.close();
    loop.close();
  }
}
