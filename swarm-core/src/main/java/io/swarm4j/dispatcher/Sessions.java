package io.swarm4j.dispatcher;

import io.swarm4j.agent.protocol.ToNode;
import io.swarm4j.model.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The sessions that are open or being opened, by node. For use on the manager's loop only. */
final class Sessions {
  private final Map<NodeId, Session> open = new LinkedHashMap<>();
  private final Map<NodeId, Session> registering = new LinkedHashMap<>();
  private final StreamSwitch streams;

  Sessions(StreamSwitch streams) {
    this.streams = streams;
  }

  /** The open session of a node; null if it has none. */
  @Nullable Session of(@Nullable NodeId node) {
    return open.get(node);
  }

  boolean isOpen(Session session) {
    return open.get(session.node) == session;
  }

  int size() {
    return open.size();
  }

  /** Whether a registration of the node waits for its commit. */
  boolean isRegistering(NodeId node) {
    return registering.containsKey(node);
  }

  /** Whether a node has a session, or is about to get one. */
  boolean isConnected(NodeId node) {
    return open.containsKey(node) || isRegistering(node);
  }

  void beginRegistration(Session session) {
    registering.put(session.node, session);
  }

  void endRegistration(Session session) {
    registering.remove(session.node, session);
  }

  /** Opens a session in the place of its node's earlier one. */
  void open(Session session) {
    Session earlier = open.put(session.node, session);
    if (earlier != null) {
      String why = "another session of this node was opened";
      closed(earlier, why);
      earlier.send(new ToNode.Refused(why));
    }
  }

  /** Ends a session without a word to its node; returns whether it was open. */
  boolean close(Session session, String why) {
    boolean wasOpen = open.remove(session.node, session);
    if (wasOpen) {
      closed(session, why);
    }
    return wasOpen;
  }

  /** Ends the session of a node, if it has one, and tells the node. */
  void refuse(NodeId node, String why, ToNode.Refused refusal) {
    Session session = open.get(node);
    if (session != null) {
      close(session, why);
      session.send(refusal);
    }
  }

  List<NodeId> nodes() {
    return List.copyOf(open.keySet());
  }

  void refuseAll(String why, ToNode.Refused refusal) {
    nodes().forEach(node -> refuse(node, why, refusal));
  }

  private void closed(Session session, String why) {
    session.expiry.cancel();
    streams.closed(session, why);
  }
}
