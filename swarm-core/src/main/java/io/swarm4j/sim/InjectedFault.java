package io.swarm4j.sim;

import io.swarm4j.model.Check;
import io.swarm4j.model.HostNames;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A fault that a test can inject into a simulated swarm, such as a power loss or a network
 * partition. A fault has an action that begins it and an action that ends it. Creating a fault has
 * no effect until it is passed to a {@link FaultScript} or a {@link Plan}.
 *
 * <p>Machines are named m1, m2, … for managers and w1, w2, … for workers. A fault does nothing if
 * the machine that it names does not exist.
 *
 * @since 0.2.0
 */
public class InjectedFault {
  private final String text;
  private final Consumer<SimulatedCluster> begin;
  private final Consumer<SimulatedCluster> end;

  private InjectedFault(
      String text, Consumer<SimulatedCluster> begin, Consumer<SimulatedCluster> end) {
    this.text = text;
    this.begin = begin;
    this.end = end;
  }

  /** Creates a copy of a fault. */
  InjectedFault(InjectedFault same) {
    this(same.text, same.begin, same.end);
  }

  /**
   * Returns a custom fault that does nothing when it ends.
   *
   * @param text the description that appears in the trace
   * @param begin the action that begins the fault
   */
  public static InjectedFault of(String text, Consumer<SimulatedCluster> begin) {
    return new InjectedFault(text, begin, cluster -> {});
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
        machine, "loses power", c -> c.powerOff(machine, false), c -> c.powerOn(machine));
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
        c -> c.power().shutDown(c.machine(machine), () -> {}),
        c -> c.powerOn(machine));
  }

  /**
   * Returns a fault in which a machine loses power and, if it is a manager, also its disk. The
   * machine restarts when the fault ends.
   */
  public static InjectedFault destroy(String machine) {
    return onMachine(
        machine, "is destroyed", c -> c.powerOff(machine, true), c -> c.powerOn(machine));
  }

  /**
   * Returns a fault that kills the node's process on a machine while its tasks keep running. The
   * process restarts when the fault ends.
   */
  public static InjectedFault kill(String machine) {
    return onMachine(machine, "is killed", c -> c.kill(machine), c -> c.powerOn(machine));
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
        c -> c.power().restartInPlace(c.machine(machine), wait),
        c -> c.powerOn(machine));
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
        machine, "gets the name " + hostname, c -> c.machine(machine).hostname = hostname, c -> {});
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
        cluster -> {
          cluster.network().mute(machine);
          cluster.network().deafen(machine);
        },
        cluster -> cluster.network().reconnect(machine));
  }

  /**
   * Returns a fault that drops all messages from a machine. The machine still receives messages.
   */
  public static InjectedFault muteness(String machine) {
    return onMachine(
        machine,
        "is not heard",
        cluster -> cluster.network().mute(machine),
        cluster -> cluster.network().reconnect(machine));
  }

  /** Returns a fault that drops all messages to a machine. The machine can still send messages. */
  public static InjectedFault deafness(String machine) {
    return onMachine(
        machine,
        "hears nobody",
        cluster -> cluster.network().deafen(machine),
        cluster -> cluster.network().reconnect(machine));
  }

  /** Returns a fault that drops all messages between two groups of machines, in both directions. */
  public static InjectedFault partition(List<String> some, List<String> others) {
    return of(
        some + " and " + others + " are parted",
        cluster -> cluster.network().partition(some, others),
        cluster -> cluster.network().rejoin(some, others));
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
        cluster -> cluster.disk(machine, perWrite, false),
        cluster -> cluster.disk(machine, Duration.ZERO, false));
  }

  /**
   * Returns a fault in which a manager's disk is full and rejects all writes. It has no effect on a
   * worker.
   */
  public static InjectedFault fullDisk(String machine) {
    return onMachine(
        machine,
        "has a full disk",
        cluster -> cluster.disk(machine, Duration.ZERO, true),
        cluster -> cluster.disk(machine, Duration.ZERO, false));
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
        cluster -> cluster.hangDisk(machine),
        cluster -> cluster.disk(machine, Duration.ZERO, false));
  }

  /**
   * Returns a fault that shifts a machine's wall clock by the given amount. A negative amount sets
   * the clock back.
   */
  public static InjectedFault clockSkew(String machine, Duration skew) {
    return onMachine(
        machine,
        "has a clock that is off by " + skew,
        cluster -> cluster.skewClock(machine, skew),
        cluster -> cluster.skewClock(machine, Duration.ZERO));
  }

  /**
   * Returns a fault that adds a delay to every preparation, start and stop of a task on a machine.
   */
  public static InjectedFault slowRuntime(String machine, Duration extra) {
    return onMachine(
        machine,
        "has a runtime that is slower by " + extra,
        cluster -> cluster.runtime(machine).slowDown(extra),
        cluster -> cluster.runtime(machine).slowDown(Duration.ZERO));
  }

  /**
   * Returns a fault in which each preparation and start of a task on a machine fails with the given
   * probability, from 0 to 1.
   */
  public static InjectedFault failingRuntime(String machine, double probability) {
    return onMachine(
        machine,
        "has a runtime that fails " + Math.round(100 * probability) + " % of starts",
        cluster -> cluster.runtime(machine).failStarts(probability),
        cluster -> cluster.runtime(machine).failStarts(0));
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
    var found = cluster.view().serviceNamed(service);
    List<Task> running =
        found == null
            ? List.of()
            : cluster.view().tasksOf(found.id()).stream()
                .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
                .toList();
    return running.isEmpty() ? null : running.get(cluster.chance().nextInt(running.size()));
  }

  private static InjectedFault onMachine(
      String machine,
      String what,
      Consumer<SimulatedCluster> begin,
      Consumer<SimulatedCluster> end) {
    Predicate<SimulatedCluster> present = cluster -> cluster.machines().contains(machine);
    return new InjectedFault(
        machine + " " + what,
        cluster -> {
          if (present.test(cluster)) {
            begin.accept(cluster);
          }
        },
        cluster -> {
          if (present.test(cluster)) {
            end.accept(cluster);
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
