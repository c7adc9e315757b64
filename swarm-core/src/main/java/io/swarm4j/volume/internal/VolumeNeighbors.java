package io.swarm4j.volume.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Quota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the slots of a stack that must run on one node. Two slots are <em>neighbors</em> if they
 * mount the same local volume, or if both are neighbors of a third slot, such as that of a backup
 * service.
 */
public final class VolumeNeighbors {
  /** Limits the search, which runs for each task that gets new volumes. */
  private static final int MAX_SLOTS = 16;

  /** The longest expected pause between two services of one {@code docker stack deploy}. */
  private static final Duration DEPLOYMENT_PAUSE = Duration.ofSeconds(3);

  private static final Duration MAX_DEPLOYMENT = Duration.ofMinutes(1);

  private record Slot(Service service, SlotKey key, List<VolumeName> volumes) {
    /**
     * Returns a key for each volume. Replicas that mount the same name have different volumes,
     * unless they {@linkplain FollowedData follow} the same slot of a writer.
     *
     * @param writers the numbers of the slots that write to each volume
     */
    List<String> data(Map<String, NavigableSet<Integer>> writers) {
      return volumes.stream()
          .map(name -> name.source() + "#" + number(name, writers.get(name.source())))
          .toList();
    }

    private int number(VolumeName name, @Nullable NavigableSet<Integer> writers) {
      int own = name.written().contains(".Task.Slot") ? 1 : VolumeCopies.number(key);
      return writers != null && name.follows() ? FollowedData.slot(writers, own) : own;
    }
  }

  private VolumeNeighbors() {}

  /** Returns the services of the stack to which a service belongs, or none if there is no stack. */
  private static List<Service> stackOf(State state, Service service) {
    String stack = service.spec().labels().get(Quota.NAMESPACE);
    return stack == null
        ? List.of()
        : state.in(service.scope()).services().stream()
            .filter(other ->
                !other.isRemoved() && stack.equals(other.spec().labels().get(Quota.NAMESPACE)))
            .sorted(Comparator.comparing(Service::name))
            .toList();
  }

  private static Slot slot(State state, Service service, SlotKey key) {
    return new Slot(
        service,
        key,
        VolumeName.of(service.id(), service.spec(), key).stream()
            .filter(name -> name.isPlain() && name.outlivesTask() && name.hasHome(state, false))
            .toList());
  }

  /** Returns the slots that a service has, or that it is about to get. */
  private static Stream<Slot> slots(State state, Service service) {
    ServiceMode mode = service.spec().mode();
    Stream<Integer> numbers = Stream.of(0);
    if (mode instanceof ServiceMode.Replicated replicated) {
      NavigableSet<Integer> slots = LastSlots.current(state, service);
      slots.addAll(LastSlots.toResume(state, service));
      for (int free = 1;
          slots.size() < Math.max(1, Math.min(MAX_SLOTS, replicated.replicas()));
          free++) {
        slots.add(free);
      }
      numbers = slots.stream().limit(MAX_SLOTS);
    }
    return mode.isGlobal()
        ? Stream.empty()
        : numbers.map(number -> slot(state, service, new SlotKey.Numbered(number)));
  }

  /** Returns a slot, followed by its neighbors. */
  private static List<Slot> group(State state, Slot first) {
    List<Slot> group = new ArrayList<>(List.of(first));
    List<Slot> rest =
        new ArrayList<>(
            stackOf(state, first.service).stream()
                .flatMap(service -> slots(state, service))
                .filter(slot ->
                    !(slot.service.id().equals(first.service.id()) && slot.key.equals(first.key)))
                .toList());
    // Once a followed copy exists, FollowedData alone decides whether the slot joins it.
    boolean follows = first.volumes.stream().anyMatch(name -> FollowedData.of(state, name) != null);
    Map<String, NavigableSet<Integer>> writers =
        follows ? Map.of() : writers(Stream.concat(group.stream(), rest.stream()));
    for (int i = 0; i < group.size(); i++) {
      List<String> data = group.get(i).data(writers);
      List<Slot> next =
          rest.stream().filter(slot -> !Collections.disjoint(data, slot.data(writers))).toList();
      group.addAll(next);
      rest.removeAll(next);
    }
    return group;
  }

  /** Returns the numbers of the slots that write to each volume. */
  private static Map<String, NavigableSet<Integer>> writers(Stream<Slot> slots) {
    Map<String, NavigableSet<Integer>> writers = new HashMap<>();
    slots.forEach(slot ->
        slot.volumes.stream()
            .filter(name -> !name.follows())
            .forEach(name ->
                writers
                    .computeIfAbsent(name.source(), any -> new TreeSet<>())
                    .add(slot.number(name, null))));
    return writers;
  }

  private static List<NodeId> allowed(State state, List<Slot> group) {
    return state.nodes().stream()
        .map(node -> DataPolicies.node(state, node.id()))
        .filter(Objects::nonNull)
        .filter(
            node -> group.stream().allMatch(slot -> DataPolicies.allows(slot.service.spec(), node)))
        .map(Node::id)
        .toList();
  }

  private static List<Volume> existing(State state, List<Slot> group) {
    return group.stream()
        .flatMap(slot -> slot.volumes.stream())
        .flatMap(name -> Stream.ofNullable(SlotData.of(state, name, false).best()))
        .distinct()
        .toList();
  }

  /**
   * Returns the nodes to try first for a task that has no data yet, so that its neighbors can join
   * it. The list is empty if the neighbors do not narrow the choice.
   */
  public static List<NodeId> nodesFor(State state, Task task) {
    Service service = state.service(task.serviceId());
    List<Slot> group =
        service == null || VolumeCopies.number(task.slot()) > MAX_SLOTS
            ? List.of()
            : group(state, slot(state, service, task.slot()));
    if (group.size() < 2) {
      return List.of();
    }
    return candidates(state, group).stream()
        .filter(node -> !VolumeHomes.sharesFilesNeedlessly(state, task, node))
        .toList();
  }

  private static List<NodeId> candidates(State state, List<Slot> group) {
    List<NodeId> allowed = allowed(state, group);
    List<Volume> existing = existing(state, group);
    if (!existing.isEmpty()) {
      return existing.stream().map(Volume::home).filter(allowed::contains).toList();
    }
    return allowed.equals(allowed(state, group.subList(0, 1)))
        ? List.of()
        : allowed.stream()
            .sorted(
                Comparator.comparingLong((NodeId node) ->
                        state.tasksOn(node).stream().filter(Task::holdsNode).count())
                    .thenComparing(node -> node))
            .toList();
  }

  /**
   * Returns a warning if the first task of a stored service cannot have all its volumes on one
   * node.
   */
  public static Optional<String> warning(State state, Service service) {
    Slot first = slots(state, service).findFirst().orElse(null);
    if (first == null || first.volumes.isEmpty() || ComposeProject.includes(service.spec())) {
      return Optional.empty();
    }
    String outcome =
        DataPolicies.isRequired(state, service.id(), service.spec())
            ? ", so a task may wait for its data"
            : ", so a task may start without its data";
    List<Slot> group = group(state, first);
    if (group.size() > 1
        && allowed(state, group).isEmpty()
        && group.stream().noneMatch(slot -> allowed(state, List.of(slot)).isEmpty())) {
      return Optional.of(
          "the services "
              + group.stream()
                  .map(slot -> slot.service.name())
                  .distinct()
                  .sorted()
                  .collect(Collectors.joining(", "))
              + " share local volumes, but no node satisfies all their constraints"
              + outcome
              + "; change the constraints, or use shared storage");
    }
    List<Volume> existing = existing(state, List.of(first));
    return existing.stream().map(Volume::home).distinct().count() < 2
        ? Optional.empty()
        : Optional.of(
            "the volumes "
                + existing.stream().map(Volume::qualifiedName).collect(Collectors.joining(", "))
                + " are on different nodes"
                + outcome
                + "; move them to one node, or use one service for each volume");
  }

  /**
   * Checks whether a task without data should wait for the rest of its stack. The docker CLI
   * creates the services one by one, and a later service may need the task's volume beside another
   * one.
   */
  public static boolean awaitsStack(Transaction tx, Task task) {
    Service service = tx.service(task.serviceId());
    if (service == null
        || !isWithin(tx, service, MAX_DEPLOYMENT)
        || !DataPolicies.isRequired(tx, task)
        || VolumeName.checked(tx, task).isEmpty()) {
      return false;
    }
    List<Service> stack = stackOf(tx, service);
    boolean atOnce =
        stack.stream()
                .filter(other -> other.meta().createdAt().equals(service.meta().createdAt()))
                .count()
            > 1;
    return !atOnce
        && stack.stream().anyMatch(other -> isWithin(tx, other, DEPLOYMENT_PAUSE))
        && tx.nodes().size() > 1
        && VolumeHomes.preferred(tx, task) == null
        && FollowedData.node(tx, task) == null;
  }

  private static boolean isWithin(Transaction tx, Service service, Duration age) {
    return Duration.between(service.meta().createdAt(), tx.now()).abs().compareTo(age) < 0;
  }
}
