package io.swarm4j.internal.faults;

import io.swarm4j.Faults.Active;
import io.swarm4j.internal.faults.ActiveFaults.ActiveFault;
import io.swarm4j.internal.faults.ActiveFaults.Target;
import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.internal.faults.TrafficRule.Effect;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Freezes and kills tasks, erases their disks, and stops and starts nodes. {@link FaultsApi} calls
 * one method at a time.
 */
final class ProcessFaults {
  static final Active NOTHING_TO_END = () -> {};

  private final Supplier<View> views;
  private final ActiveFaults active;
  private final NetworkFaults network;
  private final FaultEffectWaiter settling;
  private final TaskSignals signals;
  private final Outages outages;
  private final Rules rules;
  private final LocalTasks tasks;
  private final NodePower power;

  ProcessFaults(
      Supplier<View> views,
      ActiveFaults active,
      NetworkFaults network,
      FaultEffectWaiter settling,
      TaskSignals signals,
      Outages outages) {
    this.views = views;
    this.active = active;
    this.network = network;
    this.settling = settling;
    this.signals = signals;
    this.outages = outages;
    this.rules = settling.rules();
    this.tasks = settling.tasks();
    this.power = settling.power();
  }

  Active freeze(String name) {
    FaultTarget side = FaultTarget.checked(views.get(), name);
    String text = "freeze of " + side;
    List<LocalTask> frozen = started(side, text);
    signals.freeze(text, frozen);
    List<TrafficRule> added = new ArrayList<>();
    if (side.kind() == FaultTarget.Kind.NODE) {
      added.add(withoutAgent(side));
      added.addAll(network.bothWays(side, side.negate(), Effect.SILENCE, 0));
    }
    try {
      rules.add(added);
    } catch (RuntimeException refused) {
      signals.thaw(frozen);
      throw refused;
    }
    ActiveFault fault =
        active.create(text, added, Target.PROCESSES, null, () -> signals.thaw(frozen));
    frozen.forEach(task -> fault.affected.add(task.id()));
    Set<TaskId> paused = Set.copyOf(fault.affected);
    fault.escapesFreeze =
        task ->
            side.test(task.peer()) && !paused.contains(task.id()) && hasStarted(views.get(), task);
    return fault.begun();
  }

  private void killTasks(String fault, List<LocalTask> victims) {
    View view = views.get();
    for (LocalTask victim : victims) {
      Task task = view.task(victim.id());
      if (task != null && ComposeProject.lacksRestartPolicy(view.specOf(task))) {
        outages.markKilled(victim.id(), TaskEnds.KILLED);
      } else {
        outages.markKilled(victim.id(), TaskEnds.KILLED_UNDER_POLICY);
      }
    }
    try {
      signals.kill(fault, victims);
    } catch (RuntimeException refused) {
      victims.forEach(victim -> outages.markKilled(victim.id(), null));
      throw refused;
    }
    victims.forEach(victim -> tasks.markKilled(victim.id()));
    active.release(victims);
  }

  /**
   * Returns the started tasks of the given node, service or slot.
   *
   * @throws ConflictException if a service or slot has no started task; a node may have none
   */
  private List<LocalTask> started(FaultTarget side, String fault) {
    if (side.kind() == FaultTarget.Kind.APPLICATION) {
      throw new ConflictException(
          fault + " is refused, because only network faults reach the application");
    }
    View view = views.get();
    List<LocalTask> found = new ArrayList<>();
    for (LocalTask task : tasks.live()) {
      if (side.test(task.peer()) && hasStarted(view, task)) {
        found.add(task);
      }
    }
    if (found.isEmpty() && side.kind() != FaultTarget.Kind.NODE) {
      throw new ConflictException(
          fault + " is refused, because " + side + " has no running task; await the service first");
    }
    return found;
  }

  private static boolean hasStarted(View view, LocalTask task) {
    Task known = view.task(task.id());
    return known != null && known.status().container() != null;
  }

  /**
   * Returns a fault rule that blocks the traffic of the node's agent and manager. The rule does not
   * block traffic from or to tasks, because the node's load balancer runs independently of the
   * agent.
   */
  private static TrafficRule withoutAgent(FaultTarget node) {
    return TrafficRule.silence(
        (from, to) -> !from.isTask() && !to.isTask() && (node.test(from) || node.test(to)));
  }

  Active kill(String name) {
    FaultTarget side = FaultTarget.checked(views.get(), name);
    String text = "kill of " + side;
    if (side.kind() == FaultTarget.Kind.NODE) {
      return stopNode(text, side, withoutAgent(side), power::killAgent);
    }
    List<LocalTask> victims = started(side, text);
    killTasks(text, victims);
    active.recordEvent(text);
    victims.forEach(task -> settling.awaitEnd(task.id(), task.peer().node()));
    return NOTHING_TO_END;
  }

  Active beginOutage(String name) {
    FaultTarget side = FaultTarget.checked(views.get(), name);
    Check.of("Faults.outage")
        .that(
            side.kind() != FaultTarget.Kind.NODE,
            "name",
            name,
            "a service or a slot; to stop a node, use powerOff")
        .orThrow();
    String text = "outage of " + side;
    started(side, text).forEach(task -> requireLastingFiles(text, task));
    Outages.Outage outage = outages.begin(side);
    List<LocalTask> victims = outage.victims();
    try {
      killTasks(text, victims);
    } catch (RuntimeException refused) {
      outage.cancel();
      throw refused;
    }
    victims.forEach(task -> settling.awaitEnd(task.id(), task.peer().node()));
    return active.create(text, List.of(), Target.SERVICE, null, outage::end).begun();
  }

  private void requireLastingFiles(String fault, LocalTask task) {
    View view = views.get();
    Task known = view.task(task.id());
    if (known == null) {
      return;
    }
    ServiceSpec spec = view.specOf(known);
    if (spec.mode().isJob()) {
      throw new ConflictException(fault + " is refused, because it is a job; use kill or freeze");
    } else if (!tasks.isJavaCode(task)
        && (tasks.disk(task) == null || !ComposeProject.includes(spec))) {
      throw new ConflictException(
          fault
              + " is refused, because task "
              + task.peer().slot()
              + " would lose its files; run it as a program or container from a file with"
              + " Compose's meaning, or scale the service to 0 and back");
    }
  }

  void loseDisk(String name) {
    FaultTarget side = FaultTarget.checked(views.get(), name);
    Check.of("Faults.loseDisk")
        .that(side.kind() != FaultTarget.Kind.NODE, "name", name, "a service or a slot")
        .orThrow();
    String text = "disk loss of " + side;
    List<LocalTask> victims = started(side, text);
    List<String> spared = slotsWithout(side, victims);
    List<Consumer<Boolean>> disks = new ArrayList<>();
    for (LocalTask task : victims) {
      Consumer<Boolean> disk = tasks.disk(task);
      if (disk == null) {
        throw new ConflictException(
            text
                + " is refused, because task "
                + task.peer().slot()
                + " is not a program or a container of the test, so its files cannot be erased");
      }
      disks.add(disk);
    }
    disks.forEach(disk -> disk.accept(true));
    try {
      killTasks(text, victims);
    } catch (ConflictException refused) {
      disks.forEach(disk -> disk.accept(false));
      throw refused;
    }
    active.recordEvent(text);
    if (!spared.isEmpty()) {
      active.warn(
          text + " has skipped " + spared + ", where no task runs; await the service first");
    }
    victims.forEach(task -> settling.awaitEnd(task.id(), task.peer().node()));
  }

  /** Returns the slots of the target that should have a task, but have none of the given tasks. */
  private List<String> slotsWithout(FaultTarget side, List<LocalTask> running) {
    if (side.kind() != FaultTarget.Kind.SERVICE) {
      return List.of();
    }
    View view = views.get();
    return FaultTarget.services(view, side.name()).stream()
        .flatMap(service -> view.tasksOf(service.id()).stream())
        .filter(Task::isDesiredAlive)
        .map(view::qualifiedNameOf)
        .filter(slot -> running.stream().noneMatch(task -> task.peer().slot().equals(slot)))
        .distinct()
        .sorted()
        .toList();
  }

  Active powerOff(String node) {
    FaultTarget side =
        FaultTarget.checked(
            views.get(),
            node,
            FaultTarget.Kind.NODE,
            "the name of a node; to stop tasks, use kill");
    TrafficRule dark = TrafficRule.silence((from, to) -> side.test(from) || side.test(to));
    List<LocalTask> victims = tasks.live().stream().filter(task -> side.test(task.peer())).toList();
    Active fault = stopNode("power-off of " + side, side, dark, power::powerOff);
    active.release(victims);
    return fault;
  }

  /**
   * Stops a node and returns the active fault. The node's traffic is blocked first, so that its
   * peers see silence, as after a crash, instead of closed connections.
   */
  private Active stopNode(
      String text, FaultTarget node, TrafficRule silence, Predicate<String> stop) {
    List<TrafficRule> added = List.of(silence);
    rules.add(added);
    boolean stopped = false;
    try {
      stopped = stop.test(node.name());
    } finally {
      if (!stopped) {
        rules.remove(added);
      }
    }
    if (!stopped) {
      throw new ConflictException(
          text + " is refused, because the node is not running; start it with powerOn");
    }
    return active.create(text, added, Target.PROCESSES, node, () -> {}).begun();
  }

  void powerOn(String node) {
    FaultTarget side =
        FaultTarget.checked(views.get(), node, FaultTarget.Kind.NODE, "the name of a node");
    List<ActiveFault> stops =
        active.all().stream().filter(fault -> side.equals(fault.stopped)).toList();
    stops.forEach(ActiveFault::end);
    active.restart(side);
  }

  Active powerOffLeader() {
    return views.get().nodes().stream()
        .filter(node -> node.manager() != null && node.manager().leader())
        .map(Node::hostname)
        .filter(leader -> rules.canCommunicate(leader, leader))
        .findFirst()
        .map(leader -> powerOff("node:" + leader))
        .orElseThrow(() -> new UnavailableException("no manager leads the swarm at the moment"));
  }
}
