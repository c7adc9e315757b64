package io.swarm4j.internal.explain;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeAttribute;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Notice;
import io.swarm4j.model.Placement.SpreadPreference;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Confinement;
import io.swarm4j.store.State;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.FollowedData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Describes the services whose spread preference has no effect, because their tasks are readers or
 * jobs that follow the writer of a volume. Such tasks can all fail with the writer's node.
 */
public final class SpreadNotices {
  private SpreadNotices() {}

  /** Returns the notices of all scopes, from the state of the whole swarm. */
  public static List<Notice> all(State state, Eligibility eligibility) {
    return state.services().stream()
        .flatMap(service -> of(state, service, eligibility).stream())
        .toList();
  }

  /** Returns a notice for each writer's node on which more tasks run than the preferences ask. */
  static List<Notice> of(State seen, Service service, Eligibility eligibility) {
    if (service.spec().task().placement().preferences().isEmpty()
        || !DataPolicies.hasLocalData(service.spec())) {
      return List.of();
    }
    State state = Confinement.whole(seen); // A tenant's view hides the labels of nodes.
    List<Task> running =
        state.tasksOf(service.id()).stream()
            .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
            .toList();
    Map<NodeId, Integer> followers = new TreeMap<>();
    for (Task task : running) {
      NodeId followed = FollowedData.node(state, task);
      if (followed != null && followed.equals(task.nodeId())) {
        followers.merge(followed, 1, Integer::sum);
      }
    }
    List<Node> usable =
        state.nodes().stream()
            .filter(node -> node.isSchedulable() && eligibility.allows(service.spec(), node))
            .toList();
    List<Notice> notices = new ArrayList<>();
    followers.forEach((id, count) -> {
      Node node = state.node(id);
      if (node != null && count > 1) {
        missed(service, running, node, usable)
            .ifPresent(preference -> notices.add(notice(service, node, count, preference)));
      }
    });
    return notices;
  }

  /**
   * Returns the first preference by which a task of a node belongs elsewhere, because another value
   * of the label has at least two tasks fewer. Each preference divides the nodes that agree with
   * the given node in all earlier preferences.
   */
  private static Optional<SpreadPreference> missed(
      Service service, List<Task> running, Node node, List<Node> usable) {
    Map<NodeId, Long> tasks =
        running.stream().collect(Collectors.groupingBy(Task::nodeId, Collectors.counting()));
    List<Node> peers = new ArrayList<>(usable);
    if (!peers.contains(node)) {
      peers.add(node);
    }
    for (SpreadPreference preference : service.spec().task().placement().preferences()) {
      if (preference.hasEffect()) {
        NodeAttribute label = NodeAttribute.of(preference.descriptor());
        Map<String, Long> byValue = new TreeMap<>();
        peers.forEach(
            peer -> byValue.merge(label.on(peer), tasks.getOrDefault(peer.id(), 0L), Long::sum));
        long own = byValue.getOrDefault(label.on(node), 0L);
        if (byValue.values().stream().anyMatch(other -> other + 1 < own)) {
          return Optional.of(preference);
        }
        peers.removeIf(peer -> !label.on(peer).equals(label.on(node)));
      }
    }
    return Optional.empty();
  }

  private static Notice notice(Service service, Node node, int count, SpreadPreference preference) {
    return new Notice(
        Notice.Kind.GATHERED_AT_WRITER,
        "service " + service.qualifiedName(),
        count
            + " tasks run on node "
            + node.hostname()
            + " despite the preference to spread over "
            + preference.descriptor()
            + ", because another service writes to their volume there, so they can all fail with that node",
        "set max_replicas_per_node to spread them, although the tasks on other nodes then do not see the writer's data, or use shared storage");
  }
}
