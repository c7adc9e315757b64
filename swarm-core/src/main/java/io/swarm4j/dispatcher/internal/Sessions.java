package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds the sessions that are open or being opened, by node. This class is confined to the
 * manager's loop.
 */
final class Sessions {
  private final Map<NodeId, Session> open = new LinkedHashMap<>();
  private final Map<NodeId, Session> registering = new LinkedHashMap<>();
  private final StreamSwitch streams;

  Sessions(StreamSwitch streams) {
    this.streams = streams;
  }

  /** Returns the open session of a node, or null if the node has no open session. */
  @Nullable Session of(@Nullable NodeId node) {
    return open.get(node);
  }

  boolean isOpen(Session session) {
    return open.get(session.node) == session;
  }

  int size() {
    return open.size();
  }

  /** Checks whether a registration of the node is waiting to be committed. */
  boolean isRegistering(NodeId node) {
    return registering.containsKey(node);
  }

  /** Checks whether a node has an open session or is registering. */
  boolean isConnected(NodeId node) {
    return open.containsKey(node) || isRegistering(node);
  }

  void beginRegistration(Session session) {
    registering.put(session.node, session);
  }

  void endRegistration(Session session) {
    registering.remove(session.node, session);
  }

  /**
   * Opens a session. If the node has an earlier session, closes that session and notifies its peer.
   */
  void open(Session session) {
    Session earlier = open.put(session.node, session);
    if (earlier != null) {
      String why = "another session of this node was opened";
      closed(earlier, why);
      earlier.send(new ToNode.Refused(why));
    }
  }

  /** Closes a session without notifying its node, and returns whether the session was open. */
  boolean close(Session session, String why) {
    boolean wasOpen = open.remove(session.node, session);
    if (wasOpen) {
      closed(session, why);
    }
    return wasOpen;
  }

  /** Closes the session of a node, if there is one, and sends the refusal to the node. */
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
