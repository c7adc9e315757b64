package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover.Cause;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.LastSlots;
import io.swarm4j.volume.internal.VolumeClaims;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a replicated service at its desired number of tasks, and replaces tasks that terminate or
 * must leave their node.
 *
 * <p>Slots are numbered from 1, and persist when their tasks are replaced. A new slot takes the
 * lowest free number, unless the service resumes its {@link LastSlots}. On scale-down, the slots
 * with the youngest data of their own are removed first, then slots with a broken task, then slots
 * whose task has not started, and then slots on the nodes with the most tasks of the service.
 *
 * <p>A large change may not fit into one transaction, so this class keeps a plan of the remaining
 * work for each service. It runs on the leader's loop as part of {@link ServiceOrchestrator}.
 */
final class ReplicatedServices {
  private static final Reason ENDED = new Reason.Stopped("ended");
  private static final Reason ONE_TOO_MANY =
      new Reason.Stopped(
          "an unreachable task of the same slot has become reachable again, and only one task may"
              + " run in a slot");

  private final RestartSupervisor restarts;
  private final LostNodes lost;
  private final SlotLimits limits;
  private final Map<ServiceId, Plan> plans = new LinkedHashMap<>();

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  ReplicatedServices(RestartSupervisor restarts, LostNodes lost, SlotLimits limits) {
    this.limits = limits;
    this.restarts = restarts;
    this.lost = lost;
  }

  void begin(Control newControl) {
    control = newControl;
  }

  void end() {
    plans.clear();
  }

  /**
   * Discards the cached steps for scaling and repairing a service, because a change has made them
   * obsolete.
   */
  void replan(ServiceId service) {
    plans.remove(service);
  }

  /**
   * Scales a service to {@code replicas} slots, and repairs the tasks in these slots. Each slot
   * holds one replica. Returns false if work remains because the transaction has reached its size
   * limit.
   */
  boolean reconcile(Transaction tx, Service service, int replicas) {
    Plan plan = plans.get(service.id());
    if (plan == null || plan.specVersion != service.specVersion()) {
      plan = survey(tx, service, replicas);
    }
    boolean done = carryOut(tx, service, plan);
    if (done) {
      plans.remove(service.id());
    } else {
      plans.put(service.id(), plan);
    }
    return done;
  }

  /**
   * Creates the missing canary tasks of a service of any mode, and repairs the existing ones.
   * Canaries are extra tasks that try out a new spec before an update replaces the old tasks.
   * Returns false if the transaction became full before all canaries were handled.
   */
  boolean fillCanaries(Transaction tx, Service service) {
    for (int number : service.hold() == null ? List.<Integer>of() : service.canarySlots()) {
      if (tx.isFull()) {
        return false;
      }
      SlotKey slot = new SlotKey.Numbered(number);
      if (occupant(tx, service, tx.tasksIn(service.id(), slot)) == null) {
        restarts.fill(tx, service, slot);
      } else {
        repair(tx, service, slot);
      }
    }
    return true;
  }

  private boolean carryOut(Transaction tx, Service service, Plan plan) {
    while (!tx.isFull() && !plan.drops.isEmpty()) {
      Drop drop = plan.drops.remove();
      tx.tasksIn(service.id(), drop.slot).forEach(task -> TaskWrites.remove(tx, task, drop.cause));
    }
    while (!tx.isFull() && !plan.repairs.isEmpty()) {
      repair(tx, service, plan.repairs.remove());
    }
    while (!tx.isFull() && plan.created < plan.creations.length) {
      int number = plan.creations[plan.created++];
      restarts.fill(tx, service, new SlotKey.Numbered(number));
    }
    return plan.isDone();
  }

  private Plan survey(Transaction tx, Service service, int replicas) {
    Plan plan = new Plan(service.specVersion());
    List<UsedSlot> used = new ArrayList<>();
    List<SlotKey> unused = new ArrayList<>();
    for (SlotKey slot : tx.slotsOf(service.id())) {
      if (service.isCanary(slot)) {
        continue;
      }
      List<Task> tasks = tx.tasksIn(service.id(), slot);
      Task occupant = occupant(tx, service, tasks);
      if (occupant == null) {
        unused.add(slot);
      } else {
        boolean broken =
            isBeyondLimit(service, slot)
                || tasks.stream().anyMatch(task -> needsRepair(tx, task))
                || !StandIns.surplus(tx, service, tasks).isEmpty();
        used.add(new UsedSlot(((SlotKey.Numbered) slot).number(), occupant, broken));
      }
    }
    if (used.size() > replicas) {
      List<UsedSlot> surplus = surplus(tx, service, used, replicas);
      surplus.forEach(slot -> plan.drops.add(new Drop(slot.occupant.slot(), "scaled down")));
      surplus.clear();
    }
    used.stream()
        .filter(slot -> slot.broken)
        .forEach(slot -> plan.repairs.add(slot.occupant.slot()));
    plan.creations =
        missing(
            service,
            used,
            unused,
            used.isEmpty() ? LastSlots.toResume(tx, service) : List.of(),
            Math.min(replicas, limits.of(service)));

    unused.forEach(slot -> plan.drops.add(new Drop(slot, "slot no longer in use")));
    return plan;
  }

  /**
   * Returns the numbers of the slots that need a new task for the service to reach {@code
   * replicas}. The slots in {@code unused} have no active task but still have a task history. They
   * are chosen before new slot numbers, and are removed from that list.
   *
   * @param resumed the slots that come before all others, in ascending order
   */
  private static int[] missing(
      Service service,
      List<UsedSlot> used,
      List<SlotKey> unused,
      List<Integer> resumed,
      int replicas) {
    BitSet numbers = new BitSet();
    used.forEach(slot -> numbers.set(slot.number));
    service.canarySlots().forEach(numbers::set);
    int[] missing = new int[Math.max(0, replicas - used.size())];
    int free = 0;
    unused.sort(null);
    Iterator<Integer> first =
        resumed.stream().filter(number -> !service.canarySlots().contains(number)).iterator();
    for (int i = 0; i < missing.length; i++) {
      if (first.hasNext()) {
        missing[i] = first.next();
        unused.remove(new SlotKey.Numbered(missing[i]));
      } else if (unused.isEmpty()) {
        free = numbers.nextClearBit(free + 1);
        missing[i] = free;
      } else {
        missing[i] = ((SlotKey.Numbered) unused.removeFirst()).number();
      }
      numbers.set(missing[i]);
    }
    return missing;
  }

  /**
   * Returns the task that occupies a slot, or null if the slot is empty. A task occupies its slot
   * while it should be running. The slot's last task also keeps occupying the slot after it has
   * ended, if the restart policy allows no replacement.
   */
  private @Nullable Task occupant(Transaction tx, Service service, List<Task> tasks) {
    Task alive = null;
    for (Task task : tasks) {
      if (task.isDesiredAlive() && (alive == null || task.status().isReady())) {
        alive = task;
      }
    }
    if (alive != null || tasks.isEmpty()) {
      return alive;
    }
    Task last = Takeovers.last(tasks);
    return last.desiredState() == TaskState.SHUTDOWN && restarts.isFinal(tx, service, last)
        ? last
        : null;
  }

  /**
   * Sorts {@code used} so that the slots to remove come last, and returns a view of those slots.
   */
  private static List<UsedSlot> surplus(
      State state, Service service, List<UsedSlot> used, int replicas) {
    used.sort(
        Comparator.comparingInt((UsedSlot slot) -> health(slot.occupant))
            .thenComparingInt(slot -> slot.number));
    Map<NodeId, Integer> perNode = new LinkedHashMap<>();
    for (UsedSlot slot : used) {
      NodeId node = slot.occupant.nodeId();
      slot.copy = node == null ? Integer.MAX_VALUE : perNode.merge(node, 1, Integer::sum);
    }
    used.sort(
        Comparator.comparingInt((UsedSlot slot) -> health(slot.occupant))
            // The sort is stable, so ties keep the slot order.
            .thenComparingInt(slot -> slot.copy));
    if (DataPolicies.hasLocalData(service.spec())) {
      // A replica that was added while an older one waited for its node must not outlast that one.
      used.forEach(slot -> slot.dataSince = VolumeClaims.age(state, service, slot.occupant.slot()));
      used.sort(Comparator.comparing(slot -> slot.dataSince));
    }
    return used.subList(replicas, used.size());
  }

  /**
   * Ranks a task for scale-down. Returns 0 if the task is ready, 1 if it is starting, and 2 if it
   * has terminated, is waiting to be started, or runs without being ready.
   */
  private static int health(Task task) {
    if (task.status().isReady()) {
      return 0;
    }
    boolean broken = task.state().isTerminal() || task.desiredState() == TaskState.READY;
    return broken || task.state() == TaskState.RUNNING ? 2 : 1;
  }

  private static boolean needsRepair(Transaction tx, Task task) {
    return task.isDesiredAlive() && (task.state().isTerminal() || LostNodes.holds(tx, task));
  }

  private boolean isBeyondLimit(Service service, SlotKey slot) {
    return slot instanceof SlotKey.Numbered(int number)
        && number > limits.of(service)
        && !service.isCanary(slot);
  }

  /**
   * Replaces the tasks of a slot that have terminated or must leave their node, and stops duplicate
   * tasks in the slot. A slot beyond its service's {@linkplain SlotLimits limit} is given up once
   * none of its tasks is on a node.
   */
  void repair(Transaction tx, Service service, SlotKey slot) {
    if (isBeyondLimit(service, slot)
        && tx.tasksIn(service.id(), slot).stream().noneMatch(Task::holdsNode)) {
      tx.tasksIn(service.id(), slot)
          .forEach(
              task -> TaskWrites.remove(tx, task, "the manager's heap has no room for the slot"));
      return;
    }
    for (Task each : tx.tasksIn(service.id(), slot)) {
      // Read the task again, because moving an earlier task may have stopped this one.
      Task task = tx.task(each.id());
      if (task != null && task.isDesiredAlive()) {
        if (task.state().isTerminal()) {
          replaceEnded(tx, service, task);
        } else if (task.nodeId() != null && LostNodes.holds(tx, task)) {
          replaceLost(tx, service, task, task.nodeId());
        }
      }
    }
    StandIns.surplus(tx, service, tx.tasksIn(service.id(), slot))
        .forEach(task -> TaskWrites.shutDown(tx, task, ONE_TOO_MANY, ""));
  }

  private void replaceEnded(Transaction tx, Service service, Task task) {
    if (!restarts.waits(task) && !ServiceWrites.holds(tx, service, task)) {
      restarts.restart(tx, service, task, ENDED, "");
    }
  }

  private void replaceLost(Transaction tx, Service service, Task task, NodeId node) {
    Node from = tx.node(node);
    // Replaces the task immediately if the older task that it was meant to replace is still in the
    // slot. The task has not taken over any work yet, so it needs no gradual move to another node.
    if (!Takeovers.predecessors(tx, task).isEmpty()) {
      restarts.restart(tx, service, task, LostNodes.reason(from, node), "");
      return;
    }
    if (from != null && !LostTasks.includes(tx, task, from)) {
      restarts
          .moves()
          .leave(
              tx,
              service,
              task,
              new Moves.Departure(Cause.DRAIN, "node " + from.hostname() + " is drained"));
      return;
    }
    if (!lost.mustGo(tx, service, task, node)) {
      return;
    }
    if (!LostNodes.survives(tx, service, node)) {
      lost.moves(
          tx, node, restarts.restart(tx, service, task, LostNodes.reason(tx.node(node), node), ""));
    } else if (!StandIns.hasOne(tx, service, task)) {
      Task standIn = NewTasks.create(control, tx, service, task.slot());
      lost.standsIn(tx, task, node, standIn);
    }
  }

  /**
   * The remaining steps for scaling and repairing a service, which may take several transactions.
   */
  private static final class Plan {
    private final long specVersion;
    private final ArrayDeque<Drop> drops = new ArrayDeque<>();
    private final ArrayDeque<SlotKey> repairs = new ArrayDeque<>();
    private int[] creations = {};
    private int created;

    Plan(long specVersion) {
      this.specVersion = specVersion;
    }

    boolean isDone() {
      return drops.isEmpty() && repairs.isEmpty() && created == creations.length;
    }
  }

  private record Drop(SlotKey slot, String cause) {}

  private static final class UsedSlot {
    private final int number;
    private final Task occupant;
    private final boolean broken;
    private int copy;
    private Instant dataSince = Instant.MAX;

    UsedSlot(int number, Task occupant, boolean broken) {
      this.number = number;
      this.occupant = occupant;
      this.broken = broken;
    }
  }
}
