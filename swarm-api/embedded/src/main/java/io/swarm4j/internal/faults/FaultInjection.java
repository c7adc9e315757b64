package io.swarm4j.internal.faults;

import io.swarm4j.Faults;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.internal.runtime.Losses;
import io.swarm4j.internal.runtime.PacketFaults;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.internal.BackendRelays;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates and owns the components that inject faults into an embedded swarm. The swarm passes its
 * manager logs, agent connections, runtimes and task traffic through the wrappers that this class
 * provides.
 *
 * <p>All wrappers consult one shared table of {@link Rules}, which {@link FaultsApi} modifies. Each
 * instance has two threads: a {@link RelayLoop} moves the traffic of tasks, and an event loop
 * delays the messages of agents and managers.
 *
 * <p>Faults are applied in user space, so this JVM needs no privileges. In return, they affect only
 * traffic that passes through a relay or through the {@link PacketSwitch}. Thread-safe.
 */
public final class FaultInjection implements AutoCloseable {
  private final Rules rules = new Rules();
  private final LocalTasks tasks = new LocalTasks();
  private final List<String> managers;
  private final Supplier<View> views;
  private final Loop loop;
  private final RelayLoop relayLoop;
  private final PacketSwitch packets;
  private final Outages outages;
  private final FaultsApi api;
  private final ThreadFactory bridges;
  private volatile @Nullable TaskRelays relays;

  /**
   * Creates the components and starts their threads. Initially, no fault is active.
   *
   * @param swarm the name of the swarm, which is used in thread names
   * @param managers the host names of the managers
   */
  public FaultInjection(
      String swarm,
      Time time,
      List<String> managers,
      Supplier<View> views,
      NodePower power,
      Losses losses) {
    this.managers = List.copyOf(managers);
    this.views = views;
    this.bridges = time.newThreads("swarm-" + swarm + "-bridge");
    this.relayLoop = new RelayLoop(time, "swarm-" + swarm + "-relays");
    this.loop = time.newLoop("swarm-" + swarm + "-faults");
    this.packets = new PacketSwitch(relayLoop, rules, tasks);
    this.outages = new Outages(new Waiting(time));
    this.api =
        new FaultsApi(
            new Waiting(time),
            views,
            new FaultEffectWaiter(rules, tasks, power, this.managers),
            new FaultCoverage(views, tasks, packets, () -> relays != null),
            outages,
            losses,
            this::openProxy);
    rules.watch(this::enforce);
  }

  private InetSocketAddress openProxy() {
    TaskRelays present = relays;
    if (present == null) {
      throw new ConflictException(
          "the proxy cannot be opened, because this swarm has no data plane in user space");
    }
    try {
      return present.openProxy();
    } catch (IOException failure) {
      throw new UnavailableException(
          "the proxy cannot be opened: " + failure.getMessage(), failure);
    }
  }

  /**
   * Applies the current network fault rules to all relays that forward the traffic of tasks, and
   * waits until that is done. The wait cannot be interrupted.
   */
  private void enforce() {
    relayLoop
        .submit(done -> {
          relayLoop.advanceAll();
          done.complete(true);
        })
        .exceptionally(_ -> false)
        .join();
    packets.enforce();
  }

  /** Returns the component that applies network faults to the packets between containers. */
  public PacketFaults packets() {
    return packets;
  }

  /**
   * Subjects a connection of {@code Services.connect} to the faults between the application and a
   * task.
   */
  public Socket relayed(TaskId id, Socket direct) throws IOException {
    TaskRelays present = relays;
    LocalTask task = tasks.get(id);
    return present == null || task == null
        ? direct
        : present.relayed(tasks.onNetwork(task.peer()), direct, bridges);
  }

  /** Returns the public API through which users inject faults. */
  public Faults api() {
    return api;
  }

  /**
   * Returns an in-memory log for each manager, for a swarm without a data directory. The logs
   * simulate consensus under the injected faults.
   */
  public List<? extends Log> logsInMemory(View start) {
    return QuorumLogs.of(rules, loop, managers, start);
  }

  /**
   * Wraps the on-disk log of a swarm that has only one manager. The returned log makes that manager
   * lose its leadership while an injected fault has stopped or frozen the manager.
   */
  public Log soleLog(Log log) {
    return new SingleManagerLog(log, rules, managers.getFirst());
  }

  /**
   * Blocks for the injected round-trip latency between two managers, and then returns whether a
   * call from {@code from} to {@code to} gets through. The wait ends early if the faults change.
   */
  public boolean carries(String from, String to) {
    Duration roundTrip = rules.roundTrip(from, to);
    if (roundTrip.isZero()) {
      return rules.canCommunicate(from, to);
    }
    CountDownLatch over = new CountDownLatch(1);
    // Ends the wait early whenever the injected faults change, because the latency fault may have
    // been removed.
    Runnable early = over::countDown;
    rules.watch(early);
    loop.schedule(roundTrip, early);
    try {
      over.await();
      return rules.canCommunicate(from, to);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      rules.unwatch(early);
    }
  }

  /**
   * Returns whether the manager is running and can reach a majority of the managers. A manager that
   * cannot may still consider itself the leader.
   */
  public boolean hasQuorum(String manager) {
    return rules.hasQuorum(manager, managers);
  }

  /** Returns whether the injected faults allow the node and the manager to exchange messages. */
  public boolean reaches(String node, String manager) {
    return rules.canCommunicate(node, manager);
  }

  /**
   * Wraps a node's connector to a manager, so that its connections are subject to the injected
   * faults.
   */
  public Managers link(String node, String manager, Managers direct) {
    return (receiver, closed) ->
        AgentLink.open(rules, loop, node, manager, direct, receiver, closed);
  }

  /**
   * Wraps a node's runtime, so that faults can find its tasks. The node's agent must use the
   * returned runtime instead of the original.
   */
  public Runtime observe(String node, Runtime runtime) {
    return new ObservedRuntime(node, runtime, tasks, outages::guard);
  }

  /**
   * Simulates the crash of a node's agent. The node's runtime stays open, so its tasks keep running
   * and the next agent can recover them.
   *
   * @param observed the node's runtime, as {@link #observe} returned it
   * @param halt stops the agent
   */
  public void killAgent(Runtime observed, Runnable halt) {
    ((ObservedRuntime) observed).haltAgentOnly(halt);
  }

  /**
   * Makes the traffic of the user-space data plane pass through relays, where network faults can be
   * injected. Returns the relays through which the load balancer must connect to tasks.
   *
   * @param ports the port mapping if all tasks share 127.0.0.1, or null if each task has its own
   *     address
   */
  public BackendRelays relay(@Nullable PortMap ports) {
    TaskRelays started = new TaskRelays(relayLoop, new Routes(views, tasks, rules, ports), outages);
    relays = started;
    return started;
  }

  /**
   * Wraps the name resolver that tasks use, so that a runtime can also ask the resolver for relays.
   * A relay is a local proxy that applies the injected network faults to a task's traffic. Returns
   * the resolver unchanged if {@link #relay} has not been called.
   */
  public NameResolver names(NameResolver names) {
    TaskRelays present = relays;
    return present == null ? names : present.wrapResolver(names);
  }

  /**
   * Resumes frozen tasks so that they can stop gracefully, ends the network faults, and rejects
   * further faults. The swarm calls this before it stops its tasks.
   */
  public void prepareToClose() {
    api.close();
  }

  @Override
  public void close() {
    relayLoop.close();
    loop.close();
  }
}
