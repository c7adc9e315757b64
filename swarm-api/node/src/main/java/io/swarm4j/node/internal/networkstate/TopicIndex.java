package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.NetworkId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An index that finds objects, updates or subscriptions by their {@linkplain NetworkInterest
 * topics}. This class is not thread-safe.
 */
final class TopicIndex<T> {
  private final Map<NetworkId, Set<T>> byTopic = new HashMap<>();

  void add(T member, Set<NetworkId> topics) {
    topics.forEach(topic -> byTopic.computeIfAbsent(topic, _ -> new LinkedHashSet<>()).add(member));
  }

  void remove(T member, Set<NetworkId> topics) {
    for (NetworkId topic : topics) {
      Set<T> members = byTopic.get(topic);
      if (members != null && members.remove(member) && members.isEmpty()) {
        byTopic.remove(topic);
      }
    }
  }

  /**
   * Returns the topics under which at least one item is indexed. A topic is a key to which worker
   * nodes subscribe in order to receive objects, and is usually the id of a network.
   */
  Set<NetworkId> topics() {
    return byTopic.keySet();
  }

  /**
   * Returns the items that are indexed under any of the given topics, without duplicates. A topic
   * is a key to which worker nodes subscribe, usually a network id.
   */
  List<T> find(Set<NetworkId> topics) {
    Set<T> found = new LinkedHashSet<>();
    topics.forEach(topic -> found.addAll(byTopic.getOrDefault(topic, Set.of())));
    return new ArrayList<>(found);
  }
}
