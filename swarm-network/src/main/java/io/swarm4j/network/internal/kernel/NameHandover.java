package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.store.State;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the nodes that answer the DNS queries of this node's containers during a restart.
 *
 * <p>The other node identifies a container by its address, and so applies the container's scope and
 * networks. That node must know all of those networks. A manager does, but a worker knows only the
 * networks of its own tasks. This class remembers its choices, so that an election does not change
 * them. It is not thread-safe.
 */
final class NameHandover {
  private final NodeId self;
  private final Map<TaskId, NodeId> chosen = new HashMap<>();

  NameHandover(NodeId self) {
    this.self = self;
  }

  /**
   * Returns the redirection for a task's container, or null if no other node can answer.
   *
   * @param reached the networks on which the task may open connections
   */
  @Nullable ToOtherNode detour(State state, Task task, List<Network> reached) {
    Node own = state.node(self);
    List<Ip> asked = own == null ? List.of() : addresses(own, reached).toList();
    // A query can reveal a name of any of the container's networks.
    boolean encrypts = reached.stream().anyMatch(network -> network.spec().encrypted());
    List<Network> routes =
        reached.stream().filter(network -> !encrypts || network.spec().encrypted()).toList();
    Node peer =
        state.nodes().stream()
            .filter(node -> isPresent(node) && knowsNamesOf(state, node, task, reached))
            .filter(node -> addresses(node, routes).findAny().isPresent())
            .min(
                Comparator.comparing((Node node) -> !node.id().equals(chosen.get(task.id())))
                    .thenComparing(node -> node.status().state() != NodeState.READY)
                    .thenComparingInt(node -> node.id().hashCode() ^ self.hashCode()))
            .orElse(null);
    if (peer == null || asked.isEmpty()) {
      return null;
    }
    chosen.put(task.id(), peer.id());
    return new ToOtherNode(asked, addresses(peer, routes).findFirst().orElseThrow());
  }

  private boolean isPresent(Node node) {
    NodeState state = node.status().state();
    return !node.id().equals(self)
        && !node.description().dataPathAddress().isEmpty()
        && (state == NodeState.READY || state == NodeState.UNKNOWN)
        && !RestartNotice.isAway(node)
        && !CrashNotice.isAwaited(node);
  }

  private static boolean knowsNamesOf(State state, Node node, Task task, List<Network> reached) {
    if (node.manager() != null) {
      return true;
    }
    return reached.stream().allMatch(each -> addresses(node, List.of(each)).findAny().isPresent())
        && (!isRouter(state, task)
            || state.tasksOn(node.id()).stream()
                .anyMatch(other -> Holdings.isHolder(other) && isRouter(state, other)));
  }

  private static boolean isRouter(State state, Task task) {
    Service service = state.service(task.serviceId());
    return service != null && NetworkLookup.isRouter(service);
  }

  private static Stream<Ip> addresses(Node node, List<Network> networks) {
    return networks.stream()
        .flatMap(network ->
            node.attachments().stream().filter(each -> each.network().equals(network.id())))
        .map(Attachment::address)
        .filter(Ip::isV4);
  }
}
