package io.swarm4j.sim;

import io.swarm4j.model.Check;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.HostNames;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A fault that a test can inject into a simulated swarm, such as a power loss or a network
 * partition. A fault has an action that begins it and an action that ends it. Creating a fault has
 * no effect until it is passed to a {@link FaultScript}.
 *
 * <p>Machines are named m1, m2, … for managers and w1, w2, … for workers. A service can be named
 * without the prefix of its stack, and a slot as in {@code db.2}. A fault does nothing if its name
 * matches nothing. Closing the swarm throws if a name has never matched.
 *
 * @since 0.2.0
 */
public final class InjectedFault {
  private final String text;
  private final Consumer<SimulatedCluster> begin;
  private final Consumer<SimulatedCluster> end;

  private InjectedFault(
      String text, Consumer<SimulatedCluster> begin, Consumer<SimulatedCluster> end) {
    this.text = text;
    this.begin = begin;
    this.end = end;
  }

  /**
   * Returns a custom fault that does nothing when it ends.
   *
   * @param text the description that appears in the trace
   * @param begin the action that begins the fault
   */
  public static InjectedFault of(String text, Consumer<SimulatedCluster> begin) {
    return new InjectedFault(text, begin, _ -> {});
  }

  /**
   * Returns a custom fault.
   *
   * @param text the description that appears in the trace
   * @param begin the action that begins the fault
   * @param end the action that ends the fault
   */
  public static InjectedFault of(
      String text, Consumer<SimulatedCluster> begin, Consumer<SimulatedCluster> end) {
    return new InjectedFault(text, begin, end);
  }

  /**
   * Returns a fault in which a machine loses power. Its tasks are lost, but its disk is kept. The
   * machine restarts when the fault ends.
   */
  public static InjectedFault powerOff(String machine) {
    return onMachine(
        machine, "loses power", (c, name) -> c.powerOff(name, false), (c, name) -> c.powerOn(name));
  }

  /**
   * Returns a fault in which a machine shuts down gracefully. Its node stops its tasks and notifies
   * the leader. The machine restarts when the fault ends.
   *
   * @since 0.3.0
   */
  public static InjectedFault shutdown(String machine) {
    return onMachine(
        machine,
        "is shut down",
        (c, name) -> c.power().shutDown(c.machine(name), () -> {}),
        (c, name) -> c.powerOn(name));
  }

  /**
   * Returns a fault in which a machine loses power and, if it is a manager, also its disk. The
   * machine restarts when the fault ends.
   */
  public static InjectedFault destroy(String machine) {
    return onMachine(
        machine, "is destroyed", (c, name) -> c.powerOff(name, true), (c, name) -> c.powerOn(name));
  }

  /**
   * Returns a fault that kills the node's process on a machine while its tasks keep running. The
   * process restarts when the fault ends.
   */
  public static InjectedFault kill(String machine) {
    return onMachine(machine, "is killed", (c, name) -> c.kill(name), (c, name) -> c.powerOn(name));
  }

  /**
   * Returns a fault in which a node restarts in place, as with {@code swarm4j restart}. The node
   * asks the leader to wait, and ends its process while its tasks keep running. The next process
   * starts when the fault ends. Nothing happens if no leader confirms the wait.
   *
   * @param wait for how long the leader waits before it moves the node's tasks
   * @throws io.swarm4j.model.InvalidSpecException if {@code wait} is negative or above one hour
   * @since 0.7.0
   */
  public static InjectedFault restartInPlace(String machine, Duration wait) {
    Check.of("InjectedFault")
        .that(
            !wait.isNegative() && wait.compareTo(RestartNotice.MAX_WAIT) <= 0,
            "wait",
            wait,
            "0 to 1 hour")
        .orThrow();
    return onMachine(
        machine,
        "restarts in place",
        (c, name) -> c.power().restartInPlace(c.machine(name), wait),
        (c, name) -> c.powerOn(name));
  }

  /**
   * Returns a fault that changes the name in a node's settings. The node has the new name from its
   * next start, such as a {@linkplain #restartInPlace restart in place}, and keeps it after the
   * fault has ended. Other faults still refer to the machine by its original name.
   *
   * @throws io.swarm4j.model.InvalidSpecException if {@code hostname} is not a valid host name
   * @since 0.7.0
   */
  public static InjectedFault rename(String machine, String hostname) {
    HostNames.require(hostname);
    return onMachine(
        machine,
        "gets the name " + hostname,
        (c, name) -> c.machine(name).hostname = hostname,
        (_, _) -> {});
  }

  /**
   * Returns a fault in which the current leader's machine loses power. The machine restarts when
   * the fault ends. The fault does nothing if there is no leader when it begins.
   */
  public static InjectedFault leaderLoss() {
    String[] victim = new String[1];
    return of(
        "the leader loses power",
        cluster -> {
          victim[0] = cluster.leaderName();
          if (victim[0] != null) {
            cluster.powerOff(victim[0], false);
          }
        },
        cluster -> {
          if (victim[0] != null) {
            cluster.powerOn(victim[0]);
          }
        });
  }

  /**
   * Returns a fault that powers off all machines, which stops the whole swarm and ends all tasks.
   * When the fault ends, the machines restart with their disks intact.
   */
  public static InjectedFault closing() {
    return of(
        "the swarm is closed",
        cluster -> cluster.running().forEach(machine -> cluster.powerOff(machine, false)),
        cluster -> cluster.machines().forEach(cluster::powerOn));
  }

  /** Returns a fault in which the leader loses its leadership and continues as a follower. */
  public static InjectedFault leadershipLoss() {
    return of("leadership is lost", SimulatedCluster::deposeLeader);
  }

  /** Returns a fault that drops all messages to and from a machine. */
  public static InjectedFault isolation(String machine) {
    return onMachine(
        machine,
        "is cut off",
        (cluster, name) -> {
          cluster.network().mute(name);
          cluster.network().deafen(name);
        },
        (cluster, name) -> cluster.network().reconnect(name));
  }

  /**
   * Returns a fault that drops all messages from a machine. The machine still receives messages.
   */
  public static InjectedFault muteness(String machine) {
    return onMachine(
        machine,
        "is not heard",
        (cluster, name) -> cluster.network().mute(name),
        (cluster, name) -> cluster.network().reconnect(name));
  }

  /** Returns a fault that drops all messages to a machine. The machine can still send messages. */
  public static InjectedFault deafness(String machine) {
    return onMachine(
        machine,
        "hears nobody",
        (cluster, name) -> cluster.network().deafen(name),
        (cluster, name) -> cluster.network().reconnect(name));
  }

  /** Returns a fault that drops all messages between two groups of machines, in both directions. */
  public static InjectedFault partition(List<String> some, List<String> others) {
    List<String> one = some.stream().map(FaultNames::machine).toList();
    List<String> other = others.stream().map(FaultNames::machine).toList();
    return of(
        one + " and " + other + " are parted",
        cluster -> {
          one.forEach(cluster.faultNames()::hasMachine);
          other.forEach(cluster.faultNames()::hasMachine);
          cluster.network().partition(one, other);
        },
        cluster -> cluster.network().rejoin(one, other));
  }

  /**
   * Returns a fault that changes the latency, loss, duplication and reordering of the whole
   * network. The conditions are reset to {@link NetworkConditions#LAN} when the fault ends.
   */
  public static InjectedFault network(NetworkConditions conditions) {
    return of(
        "the network turns to " + conditions,
        cluster -> cluster.network().conditions(conditions),
        cluster -> cluster.network().conditions(NetworkConditions.LAN));
  }

  /**
   * Returns a fault in which each write to a manager's disk takes the given time. It has no effect
   * on a worker.
   */
  public static InjectedFault slowDisk(String machine, Duration perWrite) {
    return onMachine(
        machine,
        "has a slow disk",
        (cluster, name) -> cluster.disk(name, perWrite, false),
        (cluster, name) -> cluster.disk(name, Duration.ZERO, false));
  }

  /**
   * Returns a fault in which a manager's disk is full and rejects all writes. It has no effect on a
   * worker.
   */
  public static InjectedFault fullDisk(String machine) {
    return onMachine(
        machine,
        "has a full disk",
        (cluster, name) -> cluster.disk(name, Duration.ZERO, true),
        (cluster, name) -> cluster.disk(name, Duration.ZERO, false));
  }

  /**
   * Returns a fault in which a manager's disk completes no writes, while its process and its
   * network keep working. If the other managers can write, a leader with this fault steps down
   * after three election timeouts, but no sooner than after 3 seconds.
   *
   * @since 0.4.0
   */
  public static InjectedFault hangingDisk(String machine) {
    return onMachine(
        machine,
        "has a disk that hangs",
        (cluster, name) -> cluster.hangDisk(name),
        (cluster, name) -> cluster.disk(name, Duration.ZERO, false));
  }

  /**
   * Returns a fault that shifts a machine's wall clock by the given amount. A negative amount sets
   * the clock back.
   */
  public static InjectedFault clockSkew(String machine, Duration skew) {
    return onMachine(
        machine,
        "has a clock that is off by " + skew,
        (cluster, name) -> cluster.skewClock(name, skew),
        (cluster, name) -> cluster.skewClock(name, Duration.ZERO));
  }

  /**
   * Returns a fault that adds a delay to every preparation, start and stop of a task on a machine.
   */
  public static InjectedFault slowRuntime(String machine, Duration extra) {
    return onMachine(
        machine,
        "has a runtime that is slower by " + extra,
        (cluster, name) -> cluster.runtime(name).slowDown(extra),
        (cluster, name) -> cluster.runtime(name).slowDown(Duration.ZERO));
  }

  /**
   * Returns a fault in which each preparation and start of a task on a machine fails with the given
   * probability, from 0 to 1.
   */
  public static InjectedFault failingRuntime(String machine, double probability) {
    return onMachine(
        machine,
        "has a runtime that fails " + Math.round(100 * probability) + " % of starts",
        (cluster, name) -> cluster.runtime(name).failStarts(probability),
        (cluster, name) -> cluster.runtime(name).failStarts(0));
  }

  /**
   * Returns a fault in which a random running task of a service exits with the given code. The
   * fault does nothing if the service has no running task.
   */
  public static InjectedFault crash(String service, int exitCode) {
    return of(
        "a task of " + service + " exits with " + exitCode,
        cluster -> {
          Task task = anyRunning(cluster, service);
          if (task != null) {
            cluster.crashTask(task.id(), exitCode);
          }
        });
  }

  /**
   * Returns a fault in which the health probes of a random running task of a service start to fail.
   * They keep failing after the fault ends. The fault does nothing if the service has no running
   * task.
   */
  public static InjectedFault unhealthy(String service) {
    return of(
        "a task of " + service + " turns unhealthy",
        cluster -> {
          Task task = anyRunning(cluster, service);
          if (task != null) {
            cluster.setHealthy(task.id(), false);
          }
        });
  }

  private static @Nullable Task anyRunning(SimulatedCluster cluster, String service) {
    List<Task> running =
        cluster.faultNames().tasks(service).stream()
            .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
            .toList();
    return running.isEmpty() ? null : running.get(cluster.chance().nextInt(running.size()));
  }

  private static InjectedFault onMachine(
      String machine,
      String what,
      BiConsumer<SimulatedCluster, String> begin,
      BiConsumer<SimulatedCluster, String> end) {
    String name = FaultNames.machine(machine);
    return new InjectedFault(
        name + " " + what,
        cluster -> {
          if (cluster.faultNames().hasMachine(name)) {
            begin.accept(cluster, name);
          }
        },
        cluster -> {
          if (cluster.machines().contains(name)) {
            end.accept(cluster, name);
          }
        });
  }

  /**
   * Returns a variant of this fault that takes effect only with the given probability, from 0 to 1.
   * The decision is made again each time the fault begins.
   */
  public InjectedFault withProbability(double probability) {
    boolean[] happened = new boolean[1];
    return new InjectedFault(
        text + " (with probability " + probability + ")",
        cluster -> {
          Chance chance = cluster.chance();
          happened[0] = chance.withProbability(probability);
          if (happened[0]) {
            begin.accept(cluster);
          }
        },
        cluster -> {
          if (happened[0]) {
            end.accept(cluster);
          }
        });
  }

  /** Begins this fault in the given swarm now, and records that in the trace. */
  public void begin(SimulatedCluster cluster) {
    cluster.note("fault: " + text);
    begin.accept(cluster);
  }

  /** Ends this fault in the given swarm now, and records that in the trace. */
  public void end(SimulatedCluster cluster) {
    cluster.note("fault ends: " + text);
    end.accept(cluster);
  }

  @Override
  public String toString() {
    return Objects.requireNonNull(text);
  }
}
