package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;

/**
 * Thrown when two processes claim the same node identity, which happens when one process runs on a
 * copy of the other's data directory.
 */
public final class DuplicateNodeException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  public DuplicateNodeException(NodeId node) {
    this(
        "another process holds a session as node "
            + node
            + "; if its data directory was copied, stop the copy, move its data directory aside, and let it join as a new node");
  }

  /** Creates the exception from the message that a manager has sent. */
  DuplicateNodeException(String message) {
    super(message);
  }
}
