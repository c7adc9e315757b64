package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;

/** Two processes claim the same node identity: one of them runs on a copy of the other's data. */
public final class DuplicateNodeException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  DuplicateNodeException(NodeId node) {
    this(
        "another process holds a session as node "
            + node
            + "; if its data directory was copied, let one of the two leave and join again");
  }

  /** The same, as a manager said it. */
  DuplicateNodeException(String message) {
    super(message);
  }
}
