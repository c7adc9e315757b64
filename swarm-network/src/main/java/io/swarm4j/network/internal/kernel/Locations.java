package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks on which node each address of each network is located, as the state changes. This class is
 * not thread-safe.
 */
final class Locations {
  private final Map<NetworkId, SortedMap<Ip, Place>> byNetwork = new HashMap<>();

  /**
   * The location of an address.
   *
   * @param link the IPv4 address from which the endpoint's MAC address is derived; the address
   *     itself if the endpoint has no IPv4 address
   */
  record Place(NodeId node, Ip link) {}

  private record Entry(NetworkId network, Ip address, Place place) {
    static Entry of(NodeId node, Attachment attachment, List<Attachment> all) {
      Ip own = attachment.address();
      Ip link =
          all.stream()
              .filter(each -> each.network().equals(attachment.network()))
              .map(Attachment::address)
              .filter(each -> !own.isV4() && each.isV4())
              .findFirst()
              .orElse(own);
      return new Entry(attachment.network(), own, new Place(node, link));
    }
  }

  void reset(State state) {
    byNetwork.clear();
    state.tasks().forEach(this::put);
    state.nodes().forEach(this::put);
  }

  /**
   * Applies changes of the swarm's state to the record of which node has which address. Returns the
   * networks on which an address was added, removed or moved to another node.
   */
  Set<NetworkId> apply(List<Change> changes) {
    Set<NetworkId> touched = new TreeSet<>();
    for (Change change : changes) {
      if (!same(change.before(), change.after())) {
        remove(change.before(), touched);
      }
    }
    for (Change change : changes) {
      if (!same(change.before(), change.after())) {
        put(change.after());
        attachments(change.after()).forEach(attachment -> touched.add(attachment.network()));
      }
    }
    return touched;
  }

  private static boolean same(@Nullable StoreObject before, @Nullable StoreObject after) {
    return attachments(before).equals(attachments(after))
        && Objects.equals(node(before), node(after));
  }

  private static List<Attachment> attachments(@Nullable StoreObject object) {
    if (object instanceof Task task) {
      return Holdings.isHolder(task) ? task.attachments() : List.of();
    }
    return object instanceof Node node ? node.attachments() : List.of();
  }

  private static @Nullable NodeId node(@Nullable StoreObject object) {
    if (object instanceof Task task) {
      return task.nodeId();
    }
    return object instanceof Node node ? node.id() : null;
  }

  private static List<Entry> entries(@Nullable StoreObject object) {
    NodeId node = node(object);
    if (node == null) {
      return List.of();
    }
    List<Attachment> all = attachments(object);
    return all.stream().map(each -> Entry.of(node, each, all)).toList();
  }

  private void remove(@Nullable StoreObject object, Set<NetworkId> touched) {
    for (Entry entry : entries(object)) {
      SortedMap<Ip, Place> present = byNetwork.get(entry.network());
      if (present != null && present.remove(entry.address(), entry.place())) {
        touched.add(entry.network());
      }
    }
  }

  private void put(@Nullable StoreObject object) {
    for (Entry entry : entries(object)) {
      byNetwork
          .computeIfAbsent(entry.network(), _ -> new TreeMap<>())
          .put(entry.address(), entry.place());
    }
  }

  /** Returns the IP addresses of a network, each mapped to the node on which it is located. */
  SortedMap<Ip, Place> of(NetworkId network) {
    return byNetwork.getOrDefault(network, new TreeMap<>());
  }
}
