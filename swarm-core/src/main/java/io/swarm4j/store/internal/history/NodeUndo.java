package io.swarm4j.store.internal.history;

import io.swarm4j.model.Drain;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.ManagerStatus;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.StoreObject;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The previous values of a node's fields, which are needed to undo a change of the node.
 *
 * @param spec the previous spec, or null if the spec did not change
 */
record NodeUndo(
    NodeId id,
    NodeStatus status,
    @Nullable NodeSpec spec,
    NodeRole role,
    @Nullable ManagerStatus manager,
    @Nullable Drain drain)
    implements ObjectUndo {

  static boolean isOfNote(Node before, Node after) {
    return before.status().state() != after.status().state()
        || !before.status().message().equals(after.status().message())
        || before.role() != after.role()
        || !before.spec().equals(after.spec())
        || !Objects.equals(before.manager(), after.manager())
        || (before.drain() == null) != (after.drain() == null);
  }

  static NodeUndo of(Node before, Node after) {
    return new NodeUndo(
        before.id(),
        before.status(),
        before.spec().equals(after.spec()) ? null : before.spec(),
        before.role(),
        before.manager(),
        before.drain());
  }

  @Override
  public void takeBack(GoingBack state) {
    state.put(id, before(state.get(id)));
  }

  private Node before(@Nullable StoreObject after) {
    Node node =
        (Node)
            Objects.requireNonNull(
                after, "the history has a change of a node that is missing from the later state");
    return node.with()
        .status(status)
        .spec(spec == null ? node.spec() : spec)
        .role(role)
        .build()
        .withManager(manager)
        .withDrain(drain);
  }
}
