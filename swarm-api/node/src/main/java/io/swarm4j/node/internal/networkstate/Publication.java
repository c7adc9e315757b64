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

/**
 * Builds the messages that send one batch of network state updates to the worker nodes. The updates
 * come from the {@link NetworkStateTable}. Workers that need the same updates share the same
 * message objects. This class is not thread-safe.
 */
final class Publication {
  private final NetworkStateTable table;
  private final TopicIndex<Update> updates = new TopicIndex<>();
  private final Map<NetworkMessages, List<FromManager>> made = new HashMap<>();

  /**
   * The topics of all updated objects. A topic is a key to which worker nodes subscribe, usually a
   * network id. Only subscriptions to these topics affect which messages a worker receives for this
   * update.
   */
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

  /**
   * Returns the topics of the objects that this update changes. A topic is a key to which worker
   * nodes subscribe, usually a network id. The update can affect only the nodes that subscribe to
   * one of these topics.
   */
  Set<NetworkId> audience() {
    return updates.topics();
  }

  List<FromManager> messagesFor(NetworkInterest interest, boolean resumable) {
    return made.computeIfAbsent(
        new NetworkMessages(table, resumable ? narrowed(interest) : interest, resumable),
        messages -> messages.follow(updates.find(messages.interest().topics())));
  }

  /**
   * Returns the updates that may be relevant to a worker node whose subscription is changing. These
   * are the updates for all networks in either subscription.
   *
   * @param former the part of the network state that the worker needed before
   * @param next the part of the network state that the worker needs now
   */
  List<Update> updatesFor(NetworkInterest former, NetworkInterest next) {
    Set<NetworkId> topics = new HashSet<>(former.topics());
    topics.addAll(next.topics());
    return updates.find(topics);
  }

  /**
   * Returns a copy of a worker node's subscription without the topics and subnets that these
   * updates do not affect. Workers whose reduced subscriptions are equal can share the same
   * messages.
   */
  private NetworkInterest narrowed(NetworkInterest interest) {
    Set<NetworkId> topics = new HashSet<>(interest.topics());
    topics.retainAll(deciding);
    return new NetworkInterest(
        topics, hasNetworks ? interest.hostSubnets() : List.of(), interest.encrypted());
  }
}
