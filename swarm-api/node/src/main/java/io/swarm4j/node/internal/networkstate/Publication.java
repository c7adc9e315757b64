package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.node.internal.networkstate.NetworkStateTable.Update;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One step of the table. Workers that see it alike share its messages. Not thread-safe. */
final class Publication {
  private final NetworkStateTable table;
  private final TopicIndex<Update> updates = new TopicIndex<>();
  private final Map<NetworkMessages, List<FromManager>> made = new HashMap<>();

  /** The topics that decide how a worker sees the updated objects. */
  private final Set<NetworkId> deciding = new HashSet<>();

  private final boolean hasNetworks;

  Publication(NetworkStateTable table, Collection<Update> all) {
    this.table = table;
    this.hasNetworks = all.stream().anyMatch(update -> update.latest() instanceof Network);
    for (Update update : all) {
      updates.add(update, update.audience());
      deciding.addAll(update.topics());
    }
  }

  /** The topics whose subscribers it may concern. */
  Set<NetworkId> audience() {
    return updates.topics();
  }

  List<FromManager> messagesFor(NetworkInterest interest, boolean resumable) {
    return made.computeIfAbsent(
        new NetworkMessages(table, resumable ? narrowed(interest) : interest, resumable),
        messages -> messages.follow(updates.find(messages.interest().topics())));
  }

  /** The updates that may concern a worker whose interest changes. */
  List<Update> updatesFor(NetworkInterest former, NetworkInterest next) {
    Set<NetworkId> topics = new HashSet<>(former.topics());
    topics.addAll(next.topics());
    return updates.find(topics);
  }

  /** An interest without what makes no difference here. */
  private NetworkInterest narrowed(NetworkInterest interest) {
    Set<NetworkId> topics = new HashSet<>(interest.topics());
    topics.retainAll(deciding);
    return new NetworkInterest(
        topics, hasNetworks ? interest.hostSubnets() : List.of(), interest.encrypted());
  }
}
