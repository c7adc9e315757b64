package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.NetworkId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds objects, changes or workers by their {@linkplain NetworkInterest topics}. Not thread-safe.
 */
final class TopicIndex<T> {
  private final Map<NetworkId, Set<T>> byTopic = new HashMap<>();

  void add(T member, Set<NetworkId> topics) {
    topics.forEach(
        topic -> byTopic.computeIfAbsent(topic, first -> new LinkedHashSet<>()).add(member));
  }

  void remove(T member, Set<NetworkId> topics) {
    for (NetworkId topic : topics) {
      Set<T> members = byTopic.get(topic);
      if (members != null && members.remove(member) && members.isEmpty()) {
        byTopic.remove(topic);
      }
    }
  }

  /** The topics that have members. */
  Set<NetworkId> topics() {
    return byTopic.keySet();
  }

  /** Each member of any of the topics, once. */
  List<T> find(Set<NetworkId> topics) {
    Set<T> found = new LinkedHashSet<>();
    topics.forEach(topic -> found.addAll(byTopic.getOrDefault(topic, Set.of())));
    return new ArrayList<>(found);
  }
}
