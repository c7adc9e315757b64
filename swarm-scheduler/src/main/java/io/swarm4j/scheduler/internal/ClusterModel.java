package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Placement.SpreadPreference;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.scheduler.Strategy;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler's in-memory model of the swarm. It tracks the free resources of each node and the
 * tasks of each service, and is updated incrementally from the changes of the store.
 *
 * <p>Updates are idempotent, so a placement that the scheduler has already recorded is not counted
 * again when it arrives as a change. The model makes each placement cheap, but duplicates part of
 * the state, and a new leader must build it from all nodes and tasks. Nodes are identified by their
 * slot in the {@link NodeTable}.
 *
 * <p>This class is not thread-safe. The scheduler's instance is confined to the leader's loop.
 */
final class ClusterModel {
  private static final Comparator<Task> OLDEST_FIRST =
      Comparator.comparing((Task task) -> task.meta().createdAt())
          .thenComparing(Task::slot)
          .thenComparing(Task::id);

  private static final int EDITION_SHIFT = 44;

  final NodeTable nodes;
  final Checks checks;
  final RuleBook rules;
  private final Extensions extensions;
  private final Listener listener;
  private final Strategy strategy;
  private final boolean inLevels;
  private final LevelFill levelFill;
  private final Map<ServiceId, ServiceUsage> services = new HashMap<>();
  private final Map<String, Topology> topologies = new HashMap<>();
  private final GroupSets sets = new GroupSets();
  private final TaskIndex index = new TaskIndex();
  private List<GenericResource> chosen = List.of();

  /** Receives the model's changes that can create scheduling work. */
  interface Listener {

    /** A listener that ignores all events. */
    Listener NONE = new Listener() {};

    /** Called when a task starts to wait for a node. */
    default void waits(TaskGroup group, TaskId task) {}

    /**
     * Called when a task of the group stops waiting for a node for a reason other than being placed
     * by this model. For example, the task may have been deleted.
     */
    default void left(TaskGroup group) {}

    /**
     * Called when a task arrives with a preassigned node, so that the scheduler must check whether
     * the task fits on that node.
     */
    default void bound(Task task) {}

    /**
     * Called when a node has changed or gained capacity, and so may now accept tasks that did not
     * fit on it before.
     */
    default void eased(int slot) {}

    /**
     * Called when a task of a service is placed or ordered to stop. This is called only if the
     * swarm has affinity, topology or preference rules.
     */
    default void moved(ServiceUsage service) {}

    /**
     * Called when the placement rules for a group of tasks have changed. A group consists of the
     * tasks of one service and spec version.
     */
    default void rulesChanged(TaskGroup group) {}
  }

  private record Reservation(long cpu, long memory) {}

  ClusterModel(PlacementOptions options, long seed, Listener listener) {
    this.nodes = new NodeTable(seed);
    this.rules = new RuleBook(this, nodes, this::topology, listener);
    this.extensions = new Extensions(options);
    this.checks = new Checks(this, nodes, extensions, options.volumes());
    this.listener = listener;
    this.strategy = options.strategy();
    this.inLevels = strategy == Strategy.SPREAD && options.scorers().isEmpty();
    this.levelFill = new LevelFill(this);
  }

  /** Loads all nodes and tasks of {@code state}. The model must be empty. */
  void load(State state) {
    for (Node node : state.nodes()) {
      nodes.put(node);
      nodes.images.update(node.id(), node);
    }
    Map<TaskGroup, List<Task>> waiting = new LinkedHashMap<>();
    List<Task> bound = new ArrayList<>();
    List<Task> failed = new ArrayList<>();
    for (Task task : state.tasks()) {
      switch (SchedulingState.of(task)) {
        case SchedulingState.WAITING -> {
          TaskGroup group = groupOf(task, state);
          if (group != null) {
            waiting.computeIfAbsent(group, _ -> new ArrayList<>()).add(task);
          }
        }
        case SchedulingState.BOUND -> bound.add(task);
        case SchedulingState.NONE -> {
          if (isFailure(task)) {
            failed.add(task);
          }
        }
        default -> taskChanged(null, task, state);
      }
    }
    if (waiting.isEmpty() && bound.isEmpty() && failed.isEmpty()) {
      return;
    }
    bound.sort(OLDEST_FIRST.thenComparing(Task::serviceId));
    bound.forEach(task -> taskChanged(null, task, state));
    loadWaiting(waiting, state);
    failed.sort(Comparator.comparing(ClusterModel::writtenAt).thenComparing(Task::id));
    failed.forEach(task -> loadFailure(task, state));
  }

  /**
   * Adds the unscheduled tasks of a loaded state. Their original order of arrival is unknown, so
   * they are ordered by age, and then by service and slot.
   */
  private void loadWaiting(Map<TaskGroup, List<Task>> waiting, State state) {
    waiting.values().forEach(tasks -> tasks.sort(OLDEST_FIRST));
    List<List<Task>> groups = new ArrayList<>(waiting.values());
    groups.sort(
        Comparator.comparing((List<Task> tasks) -> tasks.getFirst().meta().createdAt())
            .thenComparing(tasks -> tasks.getFirst().serviceId())
            .thenComparingLong(tasks -> tasks.getFirst().specVersion()));
    groups.forEach(tasks -> tasks.forEach(task -> taskChanged(null, task, state)));
  }

  private void loadFailure(Task task, State state) {
    TaskGroup group = groupOf(task, state);
    if (group != null) {
      noteFailure(group, nodes.slotOf(nodeOf(task)), task);
      dropIfUnused(group);
    }
  }

  /** Updates the model for one change of a task, node or service. */
  void apply(Change change, State state) {
    StoreObject latest = change.latest();
    switch (latest) {
      case Task _ -> taskChanged((Task) change.before(), (Task) change.after(), state);
      case Node node -> {
        int slot = change.after() == null ? nodes.remove(node.id()) : nodes.put(node);
        if (slot >= 0) {
          listener.eased(slot);
          freeIfUnused(slot);
        }
        if (nodes.images.update(node.id(), (Node) change.after())) {
          reconsiderAll();
        }
      }
      case Service service when change.after() == null -> {
        ServiceUsage usage = services.get(service.id());
        if (usage != null) {
          for (TaskGroup group : List.copyOf(usage.groups)) {
            group.failures = null;
            dropIfUnused(group);
          }
        }
      }
      case Cluster _,
          Config _,
          Network _,
          Scope _,
          Secret _,
          Service _,
          StoredRecord _,
          UsageAccount _,
          Volume _ -> {}
    }
  }

  private void reconsiderAll() {
    nodes.arrange();
    for (int slot : nodes.slotAt) {
      nodes.propertyChanges.add(slot);
      listener.eased(slot);
    }
  }

  private void taskChanged(@Nullable Task before, @Nullable Task after, State state) {
    int now = after == null ? SchedulingState.NONE : SchedulingState.of(after);
    if (before != null && SchedulingState.of(before) == now) {
      // Ignores a task update that does not affect scheduling. This is the common case, for example
      // when a task that already has a node starts running.
      return;
    }
    Task task = after != null ? after : before;
    if (task == null) {
      return;
    }
    int code = index.get(task.id());
    int had = SchedulingState.kind(code);
    if (now == had || (now != SchedulingState.NONE && now < had)) {
      return; // Ignores the change, because the model already reflects it.
    }
    TaskGroup group = groupOf(task, state);
    if (group == null) {
      // Ignores the task, because its service or its spec version no longer exists. The task will
      // be deleted too.
      return;
    }
    int slot = SchedulingState.slot(code);
    if (had == SchedulingState.NONE) {
      group.users++;
    } else if (had == SchedulingState.WAITING) {
      listener.left(group);
    }
    if (now >= SchedulingState.ACTIVE && had < SchedulingState.ACTIVE) {
      slot = nodes.claimSlot(nodeOf(task));
      nodes.hold(slot, group, task.assigned());
    }
    if (now == SchedulingState.ACTIVE) {
      countUp(group, slot);
    } else if (had == SchedulingState.ACTIVE) {
      countDown(group, slot);
    }
    index.set(task.id(), now == SchedulingState.NONE ? 0 : SchedulingState.code(now, slot));
    if (had >= SchedulingState.ACTIVE) {
      listener.eased(slot);
    }
    if (now == SchedulingState.NONE) {
      group.users--;
      if (had >= SchedulingState.ACTIVE) {
        nodes.release(slot, group, task.assigned());
        if (after != null && isFailure(after)) {
          noteFailure(group, slot, after);
        }
        freeIfUnused(slot);
      }
      dropIfUnused(group);
    } else if (now == SchedulingState.WAITING) {
      listener.waits(group, task.id());
    } else if (now == SchedulingState.BOUND) {
      listener.bound(task);
    }
  }

  private void countUp(TaskGroup group, int slot) {
    nodes.countUp(slot);
    group.service.countUp(slot);
    moved(group.service);
  }

  private void countDown(TaskGroup group, int slot) {
    nodes.countDown(slot);
    group.service.countDown(slot);
    moved(group.service);
  }

  private void moved(ServiceUsage service) {
    service.moves++;
    if (!rules.isEmpty()) {
      listener.moved(service);
    }
  }

  /**
   * Returns a selector that chooses nodes for the tasks of a group, best node first. Selectors
   * share state, so only the most recently returned selector may be used.
   */
  NodeSelector fill(TaskGroup group, Instant now) {
    expireFailures(group, now);
    return group.needs.guard() ? fencedNodesLast(group, () -> fill(group)) : fill(group);
  }

  private NodeSelector fill(TaskGroup group) {
    Rules ofGroup = rulesFor(group);
    if (ofGroup != null) {
      return new RuledFill(this, group, strategy, ofGroup);
    }
    return inLevels && group.preferences.isEmpty() && !group.avoidsFencedNodes
        ? levelFill.begin(group)
        : new RankedFill(this, group, strategy).begin();
  }

  /**
   * Returns a selector that chooses a node for each of the group's tasks.
   *
   * @param slots the candidate nodes, as indexes into the {@link NodeTable}
   * @param count the number of leading elements of {@code slots} that are in use
   */
  NodeSelector fill(TaskGroup group, int[] slots, int count, Instant now) {
    expireFailures(group, now);
    return group.needs.guard()
        ? fencedNodesLast(group, () -> fill(group, slots, count))
        : fill(group, slots, count);
  }

  /**
   * Returns a selector for single writers, which chooses a fenced node only if no other node has
   * room.
   */
  private static NodeSelector fencedNodesLast(TaskGroup group, Supplier<NodeSelector> fill) {
    return () -> {
      group.avoidsFencedNodes = true;
      int slot = fill.get().next();
      group.avoidsFencedNodes = false;
      return slot >= 0 ? slot : fill.get().next();
    };
  }

  private NodeSelector fill(TaskGroup group, int[] slots, int count) {
    return inLevels && group.preferences.isEmpty() && !group.avoidsFencedNodes
        ? levelFill.begin(group, slots, count)
        : new RankedFill(this, group, strategy).begin(slots, count);
  }

  void expireFailures(TaskGroup group, Instant now) {
    if (group.failures != null) {
      group.failures.expire(now.toEpochMilli());
    }
  }

  Topology topology(SpreadPreference preference) {
    return topology(preference.descriptor());
  }

  private Topology topology(String attribute) {
    return topologies.computeIfAbsent(attribute, _ -> new Topology(nodes, attribute));
  }

  /**
   * Returns the up-to-date affinity, topology and preference rules of a group, or null if none
   * apply. The result is also cached in the group.
   */
  @Nullable Rules rulesFor(TaskGroup group) {
    if (rules.isEmpty()) {
      group.rules = null;
      return null;
    }
    if (group.rulesRead != group.rulesEdition) {
      group.rulesRead = group.rulesEdition;
      group.rules = rules.rulesFor(group);
    }
    if (group.rules != null) {
      nodes.arrange();
      group.rules.refresh();
    }
    return group.rules;
  }

  /**
   * Returns a number that changes whenever the placement rules of a task group may give a different
   * result. That is the case when the rules change, or the nodes or tasks on which they depend.
   * Returns 0 for a group without rules.
   */
  long situationOf(TaskGroup group) {
    Rules ofGroup = group.rules;
    return ofGroup == null
        ? 0
        : (group.rulesEdition << EDITION_SHIFT) + ofGroup.moves() + nodes.propertyChanges.end();
  }

  /**
   * Reserves capacity on a node for one more task of the group. The caller must then either give
   * the reservation to a task with {@link #settle}, or cancel it with {@link #giveUp}.
   */
  void take(TaskGroup group, int slot) {
    chosen = nodes.chooseGeneric(slot, group.generic);
    nodes.hold(slot, group, chosen);
    countUp(group, slot);
  }

  /**
   * Releases the node capacity that the last call of {@link #take} reserved. This method must not
   * be called after {@link #settle} has assigned that capacity to a task.
   */
  void giveUp(TaskGroup group, int slot) {
    nodes.release(slot, group, chosen);
    countDown(group, slot);
  }

  /**
   * Assigns the most recent reservation to a task. The reservation is the room on a node that the
   * last call of {@link #take} set aside.
   *
   * @return the generic resources that the task receives
   */
  List<GenericResource> settle(TaskGroup group, int slot, TaskId task) {
    if (SchedulingState.kind(index.get(task)) == SchedulingState.NONE) {
      group.users++;
    }
    index.set(task, SchedulingState.code(SchedulingState.ACTIVE, slot));
    return chosen;
  }

  /**
   * Temporarily removes a placed task from the resources and counts of its node, to evaluate a
   * placement as if the task had stopped.
   */
  void setAside(Task task, State state) {
    int slot = activeOn(task.id());
    TaskGroup group = slot < 0 ? null : groupOf(task, state);
    if (group != null) {
      nodes.release(slot, group, task.assigned());
      nodes.countDown(slot);
      group.service.countDown(slot);
    }
  }

  /** Undoes {@link #setAside}. */
  void putBack(Task task, State state) {
    int slot = activeOn(task.id());
    TaskGroup group = slot < 0 ? null : groupOf(task, state);
    if (group != null) {
      nodes.hold(slot, group, task.assigned());
      nodes.countUp(slot);
      // Restores the service's task count without notifying the listener. The task was removed only
      // to evaluate a placement, and never left its node.
      group.service.countUp(slot);
    }
  }

  /**
   * Returns the index of a task's node in the {@link NodeTable}. Returns -1 if the task has no node
   * or has been ordered to stop.
   */
  int activeOn(TaskId task) {
    int code = index.get(task);
    return SchedulingState.kind(code) == SchedulingState.ACTIVE ? SchedulingState.slot(code) : -1;
  }

  /** Checks whether the model lists a task as waiting for a node. */
  boolean isWaiting(TaskId task) {
    return SchedulingState.kind(index.get(task)) == SchedulingState.WAITING;
  }

  /** Returns the number of a service's tasks on a node that have not been ordered to stop. */
  int tasksOf(ServiceId service, int slot) {
    ServiceUsage usage = services.get(service);
    return usage == null ? 0 : usage.counts.get(slot);
  }

  /**
   * Returns the group of all tasks with the same service and spec version as the given task, and
   * creates the group if necessary. Returns null if the task's service or spec version no longer
   * exists.
   */
  @Nullable TaskGroup groupOf(Task task, State state) {
    return groupOf(task.serviceId(), task.specVersion(), state);
  }

  @Nullable TaskGroup groupOf(ServiceId id, long version, State state) {
    ServiceUsage usage = services.get(id);
    if (usage != null) {
      for (TaskGroup group : usage.groups) {
        if (group.version == version) {
          return group;
        }
      }
    }
    Service service = state.service(id);
    ServiceSpec spec = service == null ? null : service.specAt(version);
    if (service == null || spec == null) {
      return null;
    }
    if (usage == null) {
      usage = new ServiceUsage(id, nodes);
      services.put(id, usage);
    }
    return newGroup(usage, version, spec, state.in(service.scope()));
  }

  private TaskGroup newGroup(ServiceUsage usage, long version, ServiceSpec spec, State state) {
    Extensions.Choice filters = extensions.choose(spec);
    Object owner = filters.isEmpty() ? null : List.of(usage.id, version);
    Needs needs = Needs.of(spec, state, owner);
    TaskGroup group = new TaskGroup(usage, state.confinedTo(), version, spec, filters, needs, sets);
    List<TaskGroup> others = List.copyOf(usage.groups);
    usage.groups.add(group);
    rules.add(group);
    for (TaskGroup other : others) {
      // Drops the task group of an older spec version if it has no tasks left. Such a group was
      // kept only to remember on which nodes its tasks had failed.
      if (other.users == 0) {
        other.failures = null;
        dropIfUnused(other);
      }
    }
    return group;
  }

  void dropIfUnused(TaskGroup group) {
    boolean failing = group.failures != null && !group.failures.isEmpty() && isNewest(group);
    if (group.users > 0 || failing || !group.service.groups.remove(group)) {
      return;
    }
    sets.drop(group);
    rules.drop(group);
    if (group.service.groups.isEmpty()) {
      services.remove(group.service.id);
    }
  }

  /**
   * Checks whether a task group belongs to the newest spec version of its service.
   *
   * <p>The newest group is kept even when it has no tasks, so that the scheduler remembers the
   * nodes on which its tasks failed. An older group is discarded with its last task, because its
   * failures no longer matter and its placement rules must stop applying.
   */
  private static boolean isNewest(TaskGroup group) {
    return group.service.groups.stream().noneMatch(other -> other.version > group.version);
  }

  private void freeIfUnused(int slot) {
    if (nodes.freeIfUnused(slot)) {
      for (ServiceUsage usage : services.values()) {
        usage.groups.forEach(group -> group.forgetFailures(slot));
      }
    }
  }

  private void noteFailure(TaskGroup group, int slot, Task task) {
    if (slot >= 0) {
      FailureLog failures = group.failures;
      if (failures == null) {
        failures = new FailureLog();
        group.failures = failures;
      }
      long at = writtenAt(task).toEpochMilli();
      failures.expire(at);
      failures.add(slot, at);
    }
  }

  private static Instant writtenAt(Task task) {
    return task.meta().updatedAt();
  }

  private static boolean isFailure(Task task) {
    return TaskEnds.isOwnFailure(task)
        && task.nodeId() != null
        && !(task.slot() instanceof SlotKey.OnNode);
  }

  private static NodeId nodeOf(Task task) {
    return Objects.requireNonNull(task.nodeId());
  }

  /**
   * Caches node sets with reference counts, so that groups with the same requirements share one
   * set.
   */
  private final class GroupSets implements TaskGroup.Sets {
    private final Map<Needs, NodeSet.Shared> natures = new HashMap<>();
    private final Map<Reservation, NodeSet.Shared> rooms = new HashMap<>();

    @Override
    public NodeSet.Shared nature(TaskGroup group) {
      NodeSet.Shared shared =
          natures.computeIfAbsent(
              group.needs, _ -> share(nodes.propertyChanges, slot -> checks.suits(group, slot)));
      shared.users++;
      return shared;
    }

    @Override
    public NodeSet.Shared room(TaskGroup group) {
      long cpu = group.cpu == 0 ? Long.MIN_VALUE : group.cpu;
      long memory = group.memory == 0 ? Long.MIN_VALUE : group.memory;
      NodeSet.Shared shared =
          rooms.computeIfAbsent(
              new Reservation(group.cpu, group.memory),
              _ ->
                  share(
                      nodes.roomChanges,
                      slot -> nodes.freeCpu[slot] >= cpu && nodes.freeMemory[slot] >= memory));
      shared.users++;
      return shared;
    }

    private NodeSet.Shared share(Journal changes, NodeSet.Membership membership) {
      return new NodeSet.Shared(new NodeSet(nodes, changes, membership));
    }

    void drop(TaskGroup group) {
      if (--group.nature.users == 0) {
        natures.remove(group.needs);
        nodes.images.forget(group.needs);
      }
      if (group.room != null && --group.room.users == 0) {
        rooms.remove(new Reservation(group.cpu, group.memory));
      }
    }
  }
}
