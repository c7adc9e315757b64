package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.model.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes the streams of all open sessions to their listeners, without involving the manager's loop.
 *
 * <p>This class is thread-safe, except that {@link #opened} and {@link #closed} must be called on
 * the manager's loop.
 */
final class StreamSwitch implements NodeStreams {
  private final Map<NodeId, Session> sessions = new ConcurrentHashMap<>();
  private final AtomicLong lastStream = new AtomicLong();

  /**
   * Registers a node's newly opened session, so that streams to the node's tasks, such as logs and
   * commands, can use it.
   */
  void opened(Session session) {
    sessions.put(session.node, session);
  }

  /** Removes a closed session, and fails all its streams with the given reason. */
  void closed(Session session, String why) {
    sessions.remove(session.node, session);
    session.streams.keySet().forEach(id -> cutOff(session, id, why));
  }

  private static void cutOff(Session session, long id, String why) {
    Listener listener = session.streams.remove(id);
    if (listener != null) {
      listener.handle(end("node " + session.node + " is not available: " + why));
    }
  }

  static FromTask.End end(String text) {
    return new FromTask.End(new Outcome.Failed(Cause.NODE_UNREACHABLE, text));
  }

  @Override
  public Stream open(NodeId node, TaskRequest request, long credit, Consumer<FromTask> receiver) {
    Listener listener = new Listener(receiver);
    Session session = sessions.get(node);
    if (session == null) {
      listener.handle(end("node " + node + " is not available: it is not connected to the leader"));
      return _ -> {};
    }
    long id = lastStream.incrementAndGet();
    session.streams.put(id, listener);
    send(session, id, new ToTask.Open(request, credit));
    if (sessions.get(node) != session) {
      cutOff(session, id, "its connection to the leader was closed");
    }
    return part -> {
      if (part instanceof ToTask.Cancel ? cancel(session, id) : session.streams.containsKey(id)) {
        send(session, id, part);
      }
    };
  }

  private static boolean cancel(Session session, long id) {
    Listener listener = session.streams.remove(id);
    if (listener != null) {
      listener.close();
    }
    return listener != null;
  }

  private static void send(Session session, long id, ToTask part) {
    session.send(new ToNode.StreamPart(session.id, id, part));
  }

  /**
   * Passes a stream message from a node to the stream's listener. The message is dropped if the
   * stream has ended or belongs to another session.
   */
  void handle(@Nullable Session session, ToManager.StreamPart message) {
    if (session == null || session.id != message.session()) {
      return;
    }
    Listener listener =
        message.part() instanceof FromTask.End
            ? session.streams.remove(message.stream())
            : session.streams.get(message.stream());
    if (listener != null) {
      listener.handle(message.part());
    }
  }

  /**
   * Serializes the calls to a stream's receiver, and suppresses all calls after the stream has
   * ended.
   */
  static final class Listener {
    private final Consumer<FromTask> receiver;
    private boolean over;

    Listener(Consumer<FromTask> receiver) {
      this.receiver = receiver;
    }

    synchronized void handle(FromTask part) {
      if (!over) {
        over = part instanceof FromTask.End;
        receiver.accept(part);
      }
    }

    /** Stops passing messages to the receiver. */
    synchronized void close() {
      over = true;
    }
  }
}
